import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Cluster, PropertyViolation } from "../check/cluster/index.js";
import { saying, small, withProgram } from "../check/cluster/testing.js";
import { writeFaultPlan } from "../sim/faults/index.js";
import { parseFaultPlan } from "../sim/scenario/index.js";
import { checkClusters, faultPlans } from "./index.js";

const sizes = fc.integer({ min: 1, max: 4 });
const budget = { from: "1s", until: "3s", keep: "nothing", partition: { count: 3, for: "100ms" } };
const uncut = (hosts: number): Cluster =>
  small({ hosts, duration: "4s", faults: { budget } }).never("cut", (now) =>
    now.faults.includes("partition"),
  );

async function violationOf(check: Promise<unknown>): Promise<PropertyViolation> {
  const error = await check.catch((thrown: unknown) => thrown);
  if (error instanceof PropertyViolation) return error;
  throw new Error(`expected a violation, found ${error}`);
}

test.each([
  ["the cluster's budget", {}],
  ["fast-check", { faults: faultPlans }],
])(
  "a failure under faults of %s shrinks to the smallest cluster and one fault, and repeats",
  async (_, options) => {
    const values = fc.noBias(
      fc.tuple(fc.integer({ min: 1, max: 9 }), fc.array(fc.constant("mark it"))),
    );
    const build = ([hosts, operations]: [number, string[]]) =>
      operations.reduce((each, operation) => each.at("1s", operation), uncut(hosts));
    const { message, report } = await violationOf(checkClusters(values, build, options));
    expect(message).toMatch(/^Counterexample: \[2,\[\]\]\n.*shrunk [1-9]/);
    expect(report.failure?.plan.faults).toMatchObject([{ kind: "partition" }]);
    const [, seed, faults = ""] = /check\(\{ seed: (\d+), faults: "(.*)"/.exec(message) ?? [];
    const again = await violationOf(uncut(2).check({ seed: Number(seed), faults }));
    expect(again.report.failure?.broken).toEqual(report.failure?.broken);
  },
);

test("a smaller value that is invalid does not hide the violation", async () => {
  const build = (hosts: number) => uncut(hosts).at("3s", "reboot host-3");
  const values = fc.noBias(fc.nat()).map((n) => (n === 0 ? 1 : 4));
  expect((await violationOf(checkClusters(values, build))).message).toMatch(/^Counterexample: 4/);
});

test("properties count by name over all clusters, also if only some have them", async () => {
  const build = (wanted: number) => (hosts: number) => {
    const base = small({ hosts });
    const some = hosts === 1 ? base : base.eventually("quorum", (now) => now.quorum());
    return some.sometimes("size", (now) => now.hosts.length === wanted);
  };
  const { runs, properties } = await checkClusters(fc.constantFrom(1, 2), build(1), {
    numRuns: 10,
  });
  expect([runs, properties.reduce((sum, { satisfied }) => sum + satisfied, 0)]).toEqual([10, 10]);
  await expect(checkClusters(sizes, build(5), { numRuns: 2 })).rejects.toThrow(
    '"size" was never true in any of 2 runs',
  );
});

test("a misspelt word is no pass", async () => {
  const shop = withProgram(saying("sold")).always("once", (now) => now.said("slod").length <= 1);
  await expect(checkClusters(sizes, () => shop, { numRuns: 2 })).rejects.toThrow(
    "had nothing to judge",
  );
});

test("generated kills of a misspelt unit are no pass", async () => {
  const check = checkClusters(sizes, () => small({ faults: "default" }), {
    numRuns: 40,
    faults: (scenario) => faultPlans(scenario, { units: ["wbe.service"] }),
  });
  await expect(check).rejects.toThrow("no kill-process fault struck");
});

test("check takes a generated plan, but not one for other hosts", async () => {
  const { scenario } = uncut(3);
  const plans = faultPlans(scenario, { fromMs: 2_000, units: [] });
  const [faults = ""] = await fc.sample(
    plans.filter((plan) => plan.faults.some(({ kind }) => kind === "partition")),
    { numRuns: 1 },
  );
  const { report } = await violationOf(uncut(3).check({ seed: 1, faults }));
  expect(report.failure?.broken.at).toBeGreaterThanOrEqual(2_000_000);
  await expect(uncut(1).check({ seed: 1, faults })).rejects.toThrow(/^faults: found/);
});

test("every generated plan can be repeated from its text", async () => {
  const { scenario } = small({ hosts: 3, containers: {} });
  await fc.assert(
    fc.property(faultPlans(scenario, { loseDisks: true }), (plan) => {
      expect(parseFaultPlan(writeFaultPlan(scenario, plan), "faults", scenario)).toMatchObject({
        value: plan,
      });
    }),
  );
});

test.each<[unknown, object, RegExp]>([
  [uncut, { numRuns: 0 }, /numRuns is 0/],
  [uncut, { seeds: 3 }, /no option seeds/],
  [uncut, { faults: "none" }, /must be a function/],
  [uncut, { faults: () => [] }, /must return an arbitrary/],
  [async () => small(), {}, /must return a cluster/],
  [() => small().at("1s", "reboot host-9"), {}, /^Counterexample: 1\n.*host-9/s],
  [() => fc.pre(false), { numRuns: 1 }, /too many pre-condition failures/],
])("wrong call %# is refused", async (build, options, message) => {
  await expect(checkClusters(sizes, build as () => Cluster, options)).rejects.toThrow(message);
});
