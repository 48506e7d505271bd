import { expect, test } from "vitest";
import type { LogRecord } from "../../core/kernel/index.js";
import { runHeader } from "../../sim/runs/index.js";
import { NO_FAULTS } from "../../sim/scenario/index.js";
import { storyOf, withVerdict } from "../../viz/analysis/incident/index.js";
import { Timeline } from "../../viz/analysis/timeline/index.js";
import { cluster } from "./cluster.js";

const { scenario } = cluster().program("app.service", new URL(import.meta.url));
const header = runHeader({ scenario, seed: 1, plan: NO_FAULTS });

type Fact = readonly [second: number, host: string, kind: string, data: object];

/** The sentence about a property that broke with the last of these facts. */
function told(facts: readonly Fact[], verdict: object = {}): string {
  const records = facts.map(([second, host, kind, data], seq) => {
    return { seq, at: second * 1e6, host, type: "fact", kind, data, cause: null } as LogRecord;
  });
  const violated = { kind: "always", name: "it", detail: "", at: records.at(-1)?.at ?? 0 };
  return storyOf(Timeline.of(withVerdict(header, { ...violated, ...verdict }), records)).sentence;
}

const fault = (second: number, fields: object): Fact => {
  const data = { id: 0, fault: { at: second * 1e6, duration: 5e6, ...fields } };
  return [second, "", "fault.begin", data];
};
const put = (second: number, who: string, key: string, more: object = {}): Fact => {
  return [second, who, "program.wrote", { op: "put", key, sent: second * 1e6, ...more }];
};
const issued = (second: number, who: string): Fact => {
  return [second, who, "program.said", { what: "issued", value: "9" }];
};

const LOCK: readonly Fact[] = [
  put(1, "app-2", "lock", { lease: "a" }),
  fault(2, { kind: "partition", from: [4], to: [0, 1, 2, 3, 5] }),
  [4, "host-1", "etcd.lease-expired", { lease: "a", keys: ["lock"] }],
  put(5, "app-1", "lock", { lease: "b" }),
  issued(6, "app-1"),
  put(7, "app-2", "invoice", { sent: 3e6 }),
  issued(7, "app-2"),
];

test("a lock without fencing reads like an incident", () => {
  expect(told(LOCK, { detail: "9 was issued twice", claims: [4, 6] })).toBe(
    `9 was issued twice: app-2 was cut off for 5.0 s, its lease ran out, app-1 took "lock", and app-2's put of "invoice" arrived anyway`,
  );
});

test("a write that was sent after the lease ran out is the program's own deed", () => {
  const facts = [...LOCK.slice(0, 5), put(7, "app-2", "invoice"), issued(7, "app-2")];
  expect(told(facts, { claims: [4, 6] })).toMatch(/, and app-2 wrote "invoice" anyway$/);
});

test("a property of one's own gets the claim that broke it", () => {
  expect(told(LOCK)).toMatch(
    /^"it" was false: .*, and it said issued 9, as app-1 had 1.0 s before$/,
  );
});

test("a lease is not blamed if no fact shows that it ran out", () => {
  expect(told(LOCK.filter(([, , kind]) => kind !== "etcd.lease-expired"))).not.toMatch(
    /lease|took/,
  );
});

test("a write that is repeated after a timeout is told", () => {
  const facts: Fact[] = [
    fault(1, { kind: "lose-replies", host: 3 }),
    put(2, "app-1", "sum"),
    [4, "app-1", "program.call-failed", { method: "Put", code: 4, sent: 2e6 }],
    put(7, "app-1", "sum"),
    issued(7, "app-1"),
  ];
  expect(told(facts)).toContain(
    `its put of "sum" timed out but was applied, it wrote that key again`,
  );
});

test.each([
  [{ kind: "disk-full" }, "program.file-failed", `app-1's write of "state" failed with ENOSPC`],
  [
    { kind: "stop-unit", unit: "app.service" },
    "program.file-emptied",
    `app-1's app.service got SIGTERM, it had emptied "state" and not yet written it`,
  ],
])("what %j did to a file is told with the error that follows", (fields, kind, words) => {
  const sentence = told([
    fault(1, { ...fields, host: 3 }),
    [2, "app-1", kind, { file: "state", call: "write", code: "ENOSPC" }],
    [7, "app-1", "program.ended", { reason: "error", error: "SyntaxError" }],
  ]);
  expect(sentence).toContain(`${words}, and it ended with SyntaxError`);
});

test.each([
  [0, "host-1 was cut off from the other members"],
  [3, "app-1 was cut off from etcd"],
])("the isolation of host %i says whether it is a member", (host, words) => {
  expect(told([fault(1, { kind: "isolate-member", host }), issued(2, "app-1")])).toContain(words);
});

test.each([
  ["app-1", "app-1 said issued 9 twice"],
  ["app-2", "app-1 said issued 9, as did app-2 at the same time"],
])("the same claim of %s at the same time has no distance", (who, words) => {
  expect(told([issued(2, who), issued(2, "app-1")])).toBe(`"it" was false: ${words}`);
});

test("a copy that was not upgraded is told with the upgrade of its peer", () => {
  const started = (second: number, who: string, module: string): Fact => {
    return [second, who, "program.started", { unit: "app.service", module }];
  };
  const first = [started(1, "app-1", "v1.js"), started(1, "app-2", "v1.js")];
  expect(told([...first, started(9, "app-2", "v2.js"), issued(10, "app-1")])).toBe(
    `"it" was false: app-2 was upgraded from v1.js to v2.js, and app-1 said issued 9; by then app-1 had v1.js, and app-2 had v2.js`,
  );
});

test("a program that dies of SIGTERM without a stop is an incident, although systemd reports a success", () => {
  const unit = "app.service";
  const state = (second: number, active: string, sub: string): Fact => [
    second,
    "app-1",
    "systemd.unit",
    { unit, active, sub, result: "success" },
  ];
  const sentenceAfter = (end: object): string => {
    const facts: Fact[] = [
      [0, "app-1", "host.up", {}],
      state(1, "active", "running"),
      [20, "app-1", "program.ended", { unit, ...end }],
      state(20, "inactive", "dead"),
      state(21, "active", "running"),
    ];
    const records = facts.map(([second, host, kind, data], seq) => {
      return { seq, at: second * 1e6, host, type: "fact", kind, data, cause: null } as LogRecord;
    });
    return storyOf(Timeline.of(header, records)).sentence;
  };
  expect(sentenceAfter({ reason: "signal", signal: "SIGTERM" })).toMatch(
    /app.service was down.*got SIGTERM/,
  );
  expect(sentenceAfter({ reason: "exit", code: 0 })).not.toContain("app.service");
});
