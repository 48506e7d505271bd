import { expect, test } from "vitest";
import { after, type Fact } from "../testing/facts.js";
import { Audits, isOfAudit } from "./audits.js";

const WRITES = ["a", "b", "c"].map(
  (request): Fact => [0, "client", "program.confirmed", { request }],
);
const audited = (outcome: string, fields = {}, onlyReads = false) =>
  after(new Audits(onlyReads), [
    ...WRITES,
    [1, "client", "program.audited", { outcome, detail: "why", servers: ["web"], ...fields }],
  ]);

test.each([
  ["lost", "no confirmed write is lost"],
  ["unavailable", "the service takes writes again"],
  ["unserved", "the service serves requests again"],
  ["stale", "each replica catches up"],
  ["wrong", "each request ends as it does without faults"],
  ["unfit", "the service works without faults"],
])("the outcome %s violates %j", (outcome, name) => {
  const broken = { kind: "eventually", name, detail: "why", at: 9, claims: [3] } as const;
  expect(audited(outcome).brokenAt(9, true)).toEqual(broken);
  expect([broken, { ...broken, name: "another" }].map(isOfAudit)).toEqual([true, false]);
});

test.each(["kept", "unknown", "ready", "served", "right", "unready"])(
  "the outcome %s violates nothing here",
  (outcome) => {
    expect(audited(outcome).brokenAt(9, true)).toBeNull();
  },
);

test("only an unfit service and a failed trial fail a run before its end", () => {
  expect(audited("lost").brokenAt(9, false)).toBeNull();
  expect(audited("unfit").brokenAt(9, false)).not.toBeNull();
  expect(
    audited("wrong", { trials: { failures: ["first", "second"] } }).brokenAt(9, false)?.trial,
  ).toBe("first");
});

test("a loss has its write and its cause", () => {
  expect(audited("lost", { request: "b", cause: "no volume" }).brokenAt(9, true)).toMatchObject({
    claims: [1, 3],
    cause: "no volume",
  });
});

test("a run is done after a good first run or a final audit", () => {
  const judges = [
    audited("ready"),
    audited("kept", { isFinal: true }),
    audited("kept"),
    new Audits(false),
  ];
  expect(judges.map(({ isDone }) => isDone)).toEqual([true, true, false, false]);
});

test.each([
  ["kept", {}, { confirmed: 3, audited: 1, silent: ["web"] }],
  ["lost", {}, { audited: 0, silent: [] }],
  [
    "unknown",
    { unconfirmed: 2, unclear: "x", limit: "y" },
    { confirmed: 1, audited: 0, unclear: "x", limit: "y" },
  ],
  ["kept", { idle: [{}] }, { idle: [{ runs: 1, inFirstRun: false }] }],
  ["ready", { idle: [{}] }, { audited: 0, idle: [{ runs: 0, inFirstRun: true }] }],
])("the outcome %s with %j counts as %j", (outcome, fields, workload) => {
  expect(audited(outcome, fields).tested).toMatchObject({ workload });
});

test("reads count as no writes", () => {
  expect(audited("served", {}, true).tested.workload).toEqual({
    onlyReads: true,
    confirmed: 0,
    audited: 0,
    silent: [],
  });
});

test("the operator's commands are counted without the restores", () => {
  const commands = [
    { command: "operate", isOk: true, text: "done" },
    { command: "operate", text: "refused" },
    { command: "restore", isOk: true },
  ];
  const { tested } = after(
    new Audits(false),
    commands.map((data) => [0, "client", "program.operated", data]),
  );
  expect(tested.workload?.commands).toEqual({ calls: 2, succeeded: 1, error: "refused" });
});

test("a failed drill of an upgrade violates a property of its own", () => {
  const trials = { failures: [{ row: "old comes back" }] };
  expect(audited("wrong", { trials }).brokenAt(9, false)?.name).toBe(
    "the upgrade works, and has a way back",
  );
});
