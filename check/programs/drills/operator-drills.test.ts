import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import { drawFaultPlan, writeFaultPlan } from "../../../sim/faults/index.js";
import { NOTHING_TESTED, type Runner, type Tested } from "../../../sim/runs/index.js";
import { API_HOST, NO_FAULTS, parseFaultPlan, type Scenario } from "../../../sim/scenario/index.js";
import { PASSED, violating } from "../../search/testing/runner.js";
import type { CheckLimits } from "../../subjects/row.js";
import { runCheck } from "../../subjects/table.js";
import { withLimitsFor } from "../early-audit.js";
import { scenarioWith } from "../testing/servers.js";
import { taskOf } from "./drills.js";
import { hasSlowSeeds, operatorDrillsOf, untriedKills } from "./operator-drills.js";

const withFaults = scenarioWith(["web", API_HOST]);
const scenario = {
  ...withFaults,
  faults: { kind: "plan", plan: NO_FAULTS },
  rehearsal: { hosts: ["web"], outageMax: SECOND, failuresMax: 0 },
} as unknown as Scenario;

function testedWith(writes: readonly string[], workload = "boss"): Tested {
  const all = writes.map((write, i) => ({ workload, write, at: (31 + i) * SECOND }));
  const operators = { seed: 3, since: 30 * SECOND + 7, writes: all };
  return { ...NOTHING_TESTED, pods: { harms: [], fixes: [], operators } };
}

test("without a write of an operator there is no such drill", () => {
  expect(operatorDrillsOf(scenario, NOTHING_TESTED)).toEqual([]);
});

test("a drill repeats its seed with the whole rollout, and without the limits of --require", () => {
  const drills = operatorDrillsOf(scenario, testedWith(["patch pods"]));
  const [task] = drills.map((drill) => taskOf({ scenario }, drill));
  expect([task?.seed, task?.scenario.rehearsal]).toEqual([3, { hosts: ["web"] }]);
  expect(task?.scenario.workload?.auditAt).toBeUndefined();
  expect(withLimitsFor(NO_FAULTS, scenario)).toBe(scenario);
});

test("its fault lasts from the drain until after the write, and a command can name it", () => {
  const [{ plan } = { plan: NO_FAULTS }] = operatorDrillsOf(scenario, testedWith(["patch pods"]));
  const text = writeFaultPlan(scenario, plan);
  expect(text).toContain(
    'at: 30s, for: 11s, kind: kill-operator, host: kube-api, workload: "boss", write: "patch pods"',
  );
  expect(parseFaultPlan(text, "plan", scenario)).toMatchObject({ value: plan });
  expect(parseFaultPlan(text.replace("patch", "get"), "plan", scenario).ok).toBe(false);
});

test("a drill keeps the faults of its seed", () => {
  const [drill] = operatorDrillsOf(withFaults, testedWith(["patch pods"]));
  const { faults } = drawFaultPlan(withFaults, 3);
  expect(faults).not.toEqual([]);
  expect(drill?.plan.faults.filter(({ kind }) => kind !== "kill-operator")).toEqual(faults);
  expect(new Set(drill?.plan.faults.map(({ id }) => id)).size).toBe(faults.length + 1);
});

test.each([
  ["boss", "the operator boss is killed after it updates clusters/status"],
  ["db-operator", "db-operator is killed after it updates clusters/status"],
])("the drill of %s is named %j", (workload, name) => {
  const tested = testedWith(["update clusters/status"], workload);
  expect(operatorDrillsOf(scenario, tested)).toMatchObject([{ name }]);
});

test("five kinds of writes get a drill, and the others are named", () => {
  const tested = testedWith([..."abcdef"].map((resource) => `create ${resource}`));
  const drills = operatorDrillsOf(scenario, tested);
  expect(drills.map(({ name }) => name.at(-1)).join("")).toBe("abcde");
  expect(untriedKills(tested).map(({ phase }) => phase)).toEqual([
    'the drill "the operator boss is killed after it creates f"',
  ]);
});

const CUSTOM = { api: { objects: [{}, { isCustom: true }] } };

test.each([
  ["custom resources", CUSTOM, true],
  ["an upgrade", { ...CUSTOM, next: {} }, false],
  ["only built-in kinds", { api: { objects: [{}] } }, false],
  ["no API", {}, false],
])("whether one seed is the default with %s ", (_, pods, isSlow) => {
  expect(hasSlowSeeds({ pods } as never)).toBe(isSlow);
});

/** A check with one seed, in which an operator makes six kinds of writes. Only a run that kills it after `fatal` fails. */
async function checked(limits: CheckLimits, fatal?: string) {
  const tested = testedWith([..."abcdef"].map((resource) => `create ${resource}`));
  const runner: Runner = {
    size: 1,
    async run({ plan, scenario: { workload, rehearsal } }) {
      if (workload?.purpose) return { ...PASSED, audit: { outcome: "ready" } as never };
      const isFatal = plan?.faults.some((each) => "write" in each && each.write === fatal);
      const exceedsLimit = plan?.faults.length && rehearsal?.failuresMax !== undefined;
      return isFatal || exceedsLimit ? violating("the service works") : { ...PASSED, tested };
    },
  };
  const ofPods = { ...scenario, pods: { workloads: [] } } as unknown as Scenario;
  const all = { seeds: 1, sweeps: true, hasOneSubject: true, ...limits };
  const { rows } = await runCheck({ seeds: runner, again: runner }, [{ scenario: ofPods }], all);
  return rows[0];
}

test("the drills follow one seed only if that number is the default", async () => {
  expect((await checked({}))?.drills).toBeUndefined();
  const row = await checked({ hasSlowSeeds: true });
  expect(row?.findings).toEqual([]);
  expect(row?.notRun?.map(({ phase }) => phase).slice(-2)).toEqual([
    'the drill "the operator boss is killed after it creates f"',
    "further seeds",
  ]);
});

test("a failed drill is a finding, whose command has the whole rollout", async () => {
  const { findings = [] } = (await checked({ hasSlowSeeds: true }, "create b")) ?? {};
  expect(findings.map(({ name, failure }) => [name, failure?.auditAt])).toEqual([
    ["the operator boss is killed after it creates b", undefined],
  ]);
});
