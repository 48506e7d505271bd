import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../kernel/testing/sample.js";
import { FLEET_FIXES } from "../profile.js";
import { NOTHING } from "../testing/requirements.js";
import type { Requirements } from "../unit/index.js";
import { listedOrder, orderCounts, orderMatters, passOrder, reconcilePass } from "./engine.js";
import type { ClusterState, EngineJob, EngineTask } from "./engine-task.js";
import { passOutcomes, reachableSchedules } from "./testing/outcomes.js";

function job(name: string, machine: string | null, demands: Partial<Requirements> = {}): EngineJob {
  return { name, machine, targetState: "launched", requirements: { ...NOTHING, ...demands } };
}

function machines(...ids: string[]) {
  return ids.map((id) => ({ id, metadata: {} }));
}

function outcomes(cluster: ClusterState): string[] {
  return passOutcomes(cluster)
    .map((tasks) =>
      tasks
        .map(
          ({ type, unit, machine }) => `${type === "UnscheduleUnit" ? "-" : "+"}${unit}@${machine}`,
        )
        .join(" "),
    )
    .filter((text, index, all) => all.indexOf(text) === index)
    .sort();
}

test("a follower that is visited before its peer waits for the next pass", () => {
  const cluster = {
    jobs: [job("leader", null), job("follower", null, { peers: ["leader"] })],
    globals: [],
    machines: machines("A"),
  };
  expect(outcomes(cluster)).toEqual(["+leader@A", "+leader@A +follower@A"]);
});

test("of a replacing and a replaced unit either one may be moved", () => {
  const cluster = {
    jobs: [job("new", "A", { replaces: ["old"] }), job("old", "A")],
    globals: [],
    machines: machines("A", "B"),
  };
  expect(outcomes(cluster)).toEqual(["-new@A +new@B", "-old@A +old@B"]);
});

test("with one machine a replacing and a replaced unit are torn down and rebuilt for ever", () => {
  const cluster = {
    jobs: [job("new", "A", { replaces: ["old"] }), job("old", "A")],
    globals: [],
    machines: machines("A"),
  };
  const reach = reachableSchedules(cluster, { new: "A", old: "A" }, 40);
  expect(reach?.fixed).toEqual([]);
  expect(reach?.cycles).toHaveLength(1);
});

test("two units that replace each other are both scheduled", () => {
  const cluster = {
    jobs: [job("a", null, { replaces: ["b"] }), job("b", null, { replaces: ["a"] })],
    globals: [],
    machines: machines("A"),
  };
  expect(outcomes(cluster)).toEqual(["+a@A +b@A", "+b@A +a@A"]);
});

test("of two units that conflict on one machine one is evicted, either", () => {
  const cluster = {
    jobs: [job("a", "A", { conflicts: ["b"] }), job("b", "A")],
    globals: [],
    machines: machines("A"),
  };
  expect(outcomes(cluster)).toEqual(["-a@A", "-b@A"]);
});

test("a global unit that is only submitted already excludes the units that it conflicts with", () => {
  const global = { name: "g", requirements: { ...NOTHING, global: true, conflicts: ["foo"] } };
  const cluster = { jobs: [job("foo", null)], globals: [global], machines: machines("A") };
  expect(outcomes(cluster)).toEqual([""]);
});

test("a unit that conflicts with everything is placed alone, and repels everything after", () => {
  const cluster = {
    jobs: [job("all", null, { conflicts: ["*"] }), job("web", null)],
    globals: [],
    machines: machines("A"),
  };
  expect(outcomes(cluster)).toEqual(["+all@A", "+web@A"]);
});

test("a machine ID may be given by its first eight characters", () => {
  const cluster = {
    jobs: [job("pin", null, { requiredTarget: "bbbbbbbb" })],
    globals: [],
    machines: machines("aaaaaaaa1", "bbbbbbbb2"),
  };
  expect(outcomes(cluster)).toEqual(["+pin@bbbbbbbb2"]);
});

test("circular peers are never scheduled", () => {
  const cluster = {
    jobs: [job("a", null, { peers: ["b"] }), job("b", null, { peers: ["a"] })],
    globals: [],
    machines: machines("A"),
  };
  expect(outcomes(cluster)).toEqual([""]);
});

test("a new machine attracts nothing that is scheduled already", () => {
  const cluster = {
    jobs: [job("a", "A"), job("b", "A"), job("c", "A")],
    globals: [],
    machines: machines("A", "B"),
  };
  expect(outcomes(cluster)).toEqual([""]);
  expect(orderMatters(cluster, reconcilePass(cluster, listedOrder(cluster)))).toBe(false);
});

const NAMES = ["a", "b", "c", "d", "e"];
const globs = fc.array(fc.constantFrom(...NAMES, "*", "[ab]", "?", "["), { maxLength: 2 });
const demands: fc.Arbitrary<Partial<Requirements>> = fc.record(
  {
    requiredTarget: fc.constantFrom("A", "B", "none"),
    metadata: fc.constant([{ key: "disk", values: ["ssd"] }]),
    peers: fc.array(fc.constantFrom(...NAMES), { maxLength: 2 }),
    conflicts: globs,
    replaces: globs,
  },
  { requiredKeys: [] },
);
const clusters: fc.Arbitrary<ClusterState> = fc
  .record({
    units: fc.array(
      fc.record({
        demands,
        global: fc.integer({ min: 0, max: 3 }).map((n) => n === 0),
        state: fc.constantFrom("launched", "loaded", "inactive", ""),
        machine: fc.constantFrom(null, "A", "B", "gone"),
      }),
      { maxLength: 5 },
    ),
    count: fc.integer({ min: 0, max: 3 }),
  })
  .map(({ units, count }) => {
    const named = units.map(({ demands: own, global, state, machine }, index) => ({
      ...job(NAMES[index] ?? "", machine, { ...own, global }),
      targetState: state,
    }));
    return {
      jobs: named.filter(({ requirements }) => !requirements.global),
      globals: named.filter(({ requirements }) => requirements.global),
      machines: ["A", "B", "C"]
        .slice(0, count)
        .map((id) => ({ id, metadata: id === "B" ? {} : { disk: "ssd" } })),
    };
  });

/** Permutations with the counts a pass asks for. */
function orders(cluster: ClusterState): fc.Arbitrary<number[][]> {
  return fc.tuple(
    ...orderCounts(cluster).map((count) =>
      fc.shuffledSubarray(
        Array.from({ length: count }, (_, i) => i),
        { minLength: count },
      ),
    ),
  );
}

// Would catch an index of units per machine that kept a unit after it was moved away.
test("the fast pass gives one of the outcomes of the plain one, whatever the order", async () => {
  await fc.assert(
    fc.property(
      clusters.chain((cluster) => fc.tuple(fc.constant(cluster), orders(cluster))),
      ([cluster, order]) => {
        const all = passOutcomes(cluster).map((tasks) => JSON.stringify(tasks));
        expect(all).toContain(JSON.stringify(reconcilePass(cluster, passOrder(order))));
      },
    ),
    { numRuns: runs(1_500) },
  );
});

// Would catch a claim that a single task leaves no choice, while its unit has a follower.
test("if a pass does not depend on the order, every order has the same outcome", async () => {
  await fc.assert(
    fc.property(clusters, (cluster) => {
      const listed = reconcilePass(cluster, listedOrder(cluster));
      if (orderMatters(cluster, listed)) return;
      const all = passOutcomes(cluster);
      expect(
        all.map((tasks) => tasks.map(({ type, unit, machine }) => [type, unit, machine])),
      ).toEqual([listed.map(({ type, unit, machine }) => [type, unit, machine])]);
    }),
    { numRuns: runs(1_500) },
  );
});

/** The registry's schedule after a pass; what still runs elsewhere is placed only in a later one. */
function afterPass(cluster: ClusterState, tasks: readonly EngineTask[]): ClusterState {
  const left = new Set<string>();
  const targets = new Map(cluster.jobs.map(({ name, machine }) => [name, machine]));
  for (const { type, unit, machine } of tasks) {
    if (type === "UnscheduleUnit") {
      left.add(unit);
      targets.set(unit, null);
    } else if (!left.has(unit)) targets.set(unit, machine);
  }
  const jobs = cluster.jobs.map((each) => ({ ...each, machine: targets.get(each.name) ?? null }));
  return { ...cluster, jobs };
}

// Caught a replaced unit that was placed again, one pass later, on the machine it had just left.
test("profile fixed: passes come to rest, whatever the cluster and however long units take to stop", async () => {
  await fc.assert(
    fc.property(clusters, (start) => {
      let cluster = start;
      let tasks: readonly EngineTask[] = [];
      for (let pass = 0; pass < 40; pass++) {
        tasks = reconcilePass(cluster, listedOrder(cluster), FLEET_FIXES.fixed);
        if (tasks.length === 0) return;
        cluster = afterPass(cluster, tasks);
      }
      expect(tasks).toEqual([]);
    }),
    { numRuns: runs(3_000) },
  );
});

test("ten thousand units are placed on a thousand machines evenly", () => {
  const cluster = {
    machines: machines(...Array.from({ length: 1_000 }, (_, i) => `m${i}`)),
    globals: [],
    jobs: Array.from({ length: 10_000 }, (_, i) => job(`web@${i}.service`, null)),
  };
  const loads = new Map<string, number>();
  for (const { machine } of reconcilePass(cluster, listedOrder(cluster))) {
    loads.set(machine, (loads.get(machine) ?? 0) + 1);
  }
  expect(new Set(loads.values())).toEqual(new Set([10]));
});
