import { expect, test, vi } from "vitest";
import type { LogRecord } from "../../core/kernel/index.js";
import { fieldsOf } from "../../core/view/index.js";
import { drawFaultPlan, outageOf } from "../../sim/faults/index.js";
import { WatchedRun } from "../../sim/runs/index.js";
import { type Fault, faultPlan, type Scenario } from "../../sim/scenario/index.js";
import type { Simulation } from "../../sim/simulation/index.js";
import { type ClusterOptions, cluster } from "./index.js";

const updated = (options: ClusterOptions = {}) => cluster(options).at("20s", "publish 1010.0.0");

/** The facts of a run, and the faults that its nemesis has made. */
function runOf(scenario: Scenario, seed: number, plan = drawFaultPlan(scenario, seed)) {
  const facts: LogRecord[] = [];
  const record = (each: LogRecord) => void (each.type === "fact" && facts.push(each));
  const run = new WatchedRun({ scenario, seed, plan }, [], { record });
  const until =
    scenario.faults.kind === "budget" ? scenario.faults.budget.until : scenario.duration;
  run.advance(until);
  const begun = facts
    .filter(({ kind }) => kind === "fault.begin")
    .map(({ data }) => fieldsOf(data).fault as Fault);
  const made = [...(run.simulation as Simulation).stepFaults.made.values()];
  return { facts, begun, made, until };
}

test("a fault with `when` begins after that step of its host, and lasts its time from then", () => {
  const fault = { at: "0s", for: "3s", kind: "crash", host: "host-2" };
  const plan = [{ ...fault, when: "lock.acquired", wait: "2ms" }];
  const { facts } = runOf(updated({ faults: { plan } }).scenario, 1);
  const timeOf = (kind: string, host = "") =>
    facts.find((f) => f.kind === kind && f.host === host)?.at ?? Number.NaN;
  expect(timeOf("fault.begin")).toBe(timeOf("lock.acquired", "host-2") + 2_000);
  expect(timeOf("fault.end")).toBe(timeOf("fault.begin") + 3_000_000);
});

test.each([
  [{ when: "lock.aquired" }, /lock\.acquired/],
  [{ wait: "1s" }, /wait without when/],
  [{ when: "lock.acquired", aim: "leader" }, /both aim and when/],
])("a fault with %j is refused", (keys, message) => {
  const plan = [{ at: "0s", for: "3s", kind: "crash", host: "host-2", ...keys }];
  expect(() => cluster({ faults: { plan } }).scenario).toThrow(message);
});

test.each([1, 2, 3])(
  "the faults of a nemesis repeat seed %i without it, and keep the quorum",
  (seed) => {
    const { scenario } = updated();
    const { facts, made, begun, until } = runOf(scenario, seed);
    const blind = drawFaultPlan(scenario, seed).faults.filter(({ kind }) => kind !== "nemesis");
    expect(made.length).toBeGreaterThan(0);
    expect(runOf(scenario, seed, faultPlan([...blind, ...made])).facts).toEqual(facts);
    const outages = begun.flatMap((fault) => outageOf(scenario, fault) ?? []);
    for (const { from } of outages) {
      const away = outages.filter((each) => each.from <= from && from < each.until);
      expect(new Set(away.flatMap(({ hosts }) => hosts)).size).toBe(1);
    }
    for (const { at, duration } of begun) expect(at + duration).toBeLessThanOrEqual(until);
  },
);

test("a failure that needs a fault at a step is shrunk to that fault", async () => {
  const failure = updated({ hosts: 5, faults: { budget: { nemesis: { count: 1, for: "4m" } } } })
    .never(
      "a host fails with the lock",
      (now) => now.lockHolders.length > 0 && now.faults.includes("crash"),
    )
    .check({ seeds: 5 });
  await expect(failure).rejects.toThrow(
    /Faults \(1 of the seed's \d+ is needed\):\n.* after host-\d's [a-z]+\.(?:.|\n)*kind: crash, host: host-\d, when: /,
  );
});

test("`except` leaves a kind out of the default faults and their nemesis, and a pass says what it has tested", async () => {
  const info = vi.spyOn(console, "info").mockImplementation(() => {});
  const tested = await updated({ faults: { except: ["crash"] } }).check({ seeds: 2, tested: true });
  expect(tested.faults.map(({ kind }) => kind)).not.toContain("crash");
  expect(tested.steps?.some(({ struck }) => struck > 0)).toBe(true);
  const fact = tested.steps?.find(({ struck }) => struck === 0)?.fact;
  expect(info.mock.lastCall?.[0]).toMatch(
    /^orrery: passed 2 seeds with etcd 3.4 and fleet without its known bugs/,
  );
  expect(info.mock.lastCall?.[0].split("never after")[1]).toContain(fact);
});

test("`except` refuses a kind that does not exist, and a cluster without random faults", () => {
  expect(() => cluster({ faults: { except: ["pauses" as "pause"] } }).scenario).toThrow(/pause/);
  const scenario = String(cluster({ faults: "none" }));
  expect(() => cluster({ scenario, faults: { except: ["pause"] } }).scenario).toThrow(
    /needs random faults/,
  );
});

test("`for` ends the seeds, and a long search prints its progress", async () => {
  const info = vi.spyOn(console, "info").mockImplementation(() => {});
  let nowMs = Date.now();
  const clock = vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  const slow = cluster({ duration: "10s", faults: "none" }).eventually("time passes", (now) => {
    if (now.seconds === 10) nowMs += 6_000;
    return now.quorum();
  });
  const { runs } = await slow.check({ for: "1m", tested: true }).finally(() => clock.mockRestore());
  expect(runs).toBeLessThanOrEqual(10);
  expect(info.mock.calls[0]?.[0]).toMatch(/^orrery: \d seeds? in .*; none has failed$/);
  await expect(slow.check({ for: "30" })).rejects.toThrow(
    'for: found 30, expected a time such as "30s"',
  );
});

test("`except` also holds for the nemesis of daemons alone", async () => {
  const kindsOf = async (faults: ClusterOptions["faults"]) => {
    const seen = new Set<string>();
    await cluster({ etcd: false, faults })
      .daemon({
        program: "beat",
        create: () => ({ beats: 0 }),
        step(state, _stimulus, _now, out) {
          state.beats++;
          out.effects.push({ kind: "arm-timer", timer: "beat", delay: 500_000 });
        },
      })
      .always("it looks", (now) => now.faults.every((kind) => seen.add(kind)))
      .check({ seeds: 40 });
    return [...seen];
  };
  expect(await kindsOf("default")).toContain("pause");
  expect(await kindsOf({ except: ["pause"] })).not.toContain("pause");
});
