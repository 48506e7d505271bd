import { expect, test } from "vitest";
import { type LogRecord, SECOND } from "../../core/kernel/index.js";
import { drawFaultPlan, simpleFaults, writeFaultPlan } from "../../sim/faults/index.js";
import { simulateHosts } from "../../sim/runs/index.js";
import { StoredKeys } from "../../sim/runs/judges/stored-keys.js";
import { parseFaultPlan, type Traffic } from "../../sim/scenario/index.js";
import { cluster } from "./cluster.js";

/** Runs three members until just after a fault of host-1 has begun, which lasts from 5 s to 11 s. */
function struck(fault: object) {
  const plan = [{ at: "5s", for: "6s", host: "host-1", ...fault }];
  const { scenario } = cluster({ duration: "20s", etcd: { version: "3.4" }, faults: { plan } });
  const records: LogRecord[] = [];
  const run = simulateHosts({ scenario, seed: 1 }, { record: (one) => void records.push(one) });
  run.advance(6 * SECOND);
  const decide = (phase: Traffic["phase"], method: string, client = 0) =>
    run.connections.decide({ phase, method, isWrite: method === "Put", client, server: 1 });
  return { run, records, decide };
}

test("a reply is held back until the fault ends, but only that of a write of its host", () => {
  const { run, decide } = struck({ kind: "lose-replies" });
  expect(decide("reply", "Put")).toBe(5 * SECOND);
  const others = [decide("request", "Put"), decide("reply", "Range"), decide("reply", "Put", 2)];
  expect(others).toEqual(["pass", "pass", "pass"]);
  run.advance(12 * SECOND);
  expect(decide("reply", "Put")).toBe("pass");
});

test("after a reset between a write and its reply, the retry gets through", () => {
  const { decide } = struck({ kind: "lose-replies", reset: true });
  expect([decide("reply", "Put"), decide("reply", "Put")]).toEqual(["reset", "pass"]);
});

test("a watch returns after the compaction, and is reset once more", () => {
  const { run, records, decide } = struck({ kind: "break-watches", compact: true, again: true });
  run.advance(run.at + Number(decide("request", "Watch")));
  expect(records.map(({ data }) => data)).toContainEqual({
    what: "compact",
    result: "compacted at 1",
  });
  const next = [
    decide("request", "Watch"),
    decide("watching", "Watch"),
    decide("watching", "Watch"),
  ];
  expect(next).toEqual(["pass", "reset", "pass"]);
});

test("an isolated member lacks a write of the others, which properties see", () => {
  const { run } = struck({ kind: "isolate-member" });
  run.advance(9 * SECOND);
  const key = Buffer.from("é/1").toString("latin1");
  const request = { op: "kv-put", key, value: "v" } as const;
  run.intervene({ kind: "packet", host: 1, packet: { kind: "etcd-request", call: 1, request } });
  run.advance(10.9 * SECOND);
  expect(run.hosts.map(({ member }) => member?.run?.stores.mvcc.revision)).toEqual([1, 2, 2]);
  const keys = new StoredKeys(run.hosts);
  const stored = { key: "é/1", value: "v", created: 2, modified: 2, version: 1, lease: null };
  expect([keys.under("é"), keys.under(""), keys.under("e")]).toEqual([[stored], [stored], []]);
});

test("a unit is killed at the very write that the fault names, until the fault ends", () => {
  const unit = "fleet.service";
  const { run } = struck({ kind: "kill-after-write", unit, writes: 2 });
  const heldAfter = (host: string) => {
    run.record(host, "program.wrote", { unit }, null);
    run.advance(run.at + 1);
    return [...(run.hosts[0]?.held ?? [])];
  };
  expect(["host-1", "host-2", "host-1"].map(heldAfter)).toEqual([[], [], [unit]]);
  run.advance(12 * SECOND);
  expect(heldAfter("host-1")).toEqual([]);
});

/** The simple faults for a claim of app-2. */
function aimedAt(second: number, options: Parameters<typeof cluster>[0] = {}) {
  const { scenario } = cluster(options).program("app.service", new URL(import.meta.url));
  const claim = { at: second * SECOND, host: "app-2", unit: "app.service" };
  return { scenario, faults: simpleFaults(scenario, [claim]) };
}

test.each([3, 10, 38])(
  "simple faults for a claim at %i s keep to the budget's times, and can be read back",
  (second) => {
    const { scenario, faults } = aimedAt(second);
    expect(new Set(faults.map(({ kind }) => kind)).size).toBe(3);
    for (const fault of faults) {
      expect(fault.at).toBeGreaterThanOrEqual(8 * SECOND);
      expect(fault.at + fault.duration).toBeLessThanOrEqual(40 * SECOND);
      const plan = { faults: [fault] };
      expect(parseFaultPlan(writeFaultPlan(scenario, plan), "plan", scenario)).toMatchObject({
        value: plan,
      });
    }
  },
);

test("a simple fault is one that the scenario allows", () => {
  const budget = {
    from: "8s",
    until: "40s",
    partition: { count: 2, for: "1s..2s" },
    pause: { count: 1, for: "5s", hosts: ["app-1"] },
  };
  expect(aimedAt(10, { faults: { budget } }).faults).toMatchObject([
    { kind: "partition", duration: 2 * SECOND },
  ]);
  const plan = [{ at: "9s", for: "5s", kind: "pause", host: "app-2" }];
  expect(aimedAt(10, { faults: { plan } }).faults).toEqual([]);
});

test("the default plans of programs have all kinds, end in calm, and can be written and read", () => {
  const { scenario } = cluster().program("app.service", new URL(import.meta.url));
  const plans = Array.from({ length: 20 }, (_, seed) => drawFaultPlan(scenario, seed));
  const faults = plans.flatMap((plan) => plan.faults);
  expect(new Set(faults.map(({ kind }) => kind)).size).toBe(17);
  expect(Math.max(...faults.map(({ at, duration }) => at + duration))).toBeLessThanOrEqual(
    40 * SECOND,
  );
  for (const plan of plans) {
    const read = parseFaultPlan(writeFaultPlan(scenario, plan), "plan", scenario);
    expect(read).toMatchObject({ ok: true, value: plan });
  }
});
