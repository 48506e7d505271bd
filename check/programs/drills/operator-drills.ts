/**
 * An operator can lose its node or its memory between any two writes, and random faults hardly ever strike there. Each of these drills
 * repeats a seed that has passed, with its rollout, and kills the operator after one kind of write.
 */
import { MILLISECOND, type Micros, SECOND } from "../../../core/kernel/index.js";
import { drawFaultPlan } from "../../../sim/faults/index.js";
import type { Tested, TestedOperators } from "../../../sim/runs/index.js";
import { API_HOST, type Fault, faultPlan, type Scenario } from "../../../sim/scenario/index.js";
import type { NotRun } from "../limits.js";
import type { Drill } from "./drills.js";

/** Each is a whole rollout, which takes minutes with a real database. */
const DRILLS_MAX = 5;
/** The run is that of the seed until the kill, so the write comes at its known time. This only lets the command survive small edits. */
const MARGIN: Micros = 10 * SECOND;

const VERBS: Readonly<Record<string, string>> = {
  create: "creates",
  update: "updates",
  patch: "patches",
  delete: "deletes",
  deletecollection: "deletes a collection of",
};

type Write = TestedOperators["writes"][number];

/** It has no pod, node or time in it, so that `accept` survives a change of the cluster. */
function nameOf({ workload, write }: Write): string {
  const operator = workload.includes("operator") ? workload : `the operator ${workload}`;
  return `${operator} is killed after it ${write.replace(/^\w+/, (verb) => VERBS[verb] ?? verb)}`;
}

/** @param tested - by the seeds, which have all passed */
export function operatorDrillsOf(scenario: Scenario, { pods }: Tested): Drill[] {
  const api = scenario.hosts.find(({ name }) => name === API_HOST);
  if (pods?.operators === undefined || api === undefined) return [];
  const { seed, since, writes } = pods.operators;
  // Without the seed's own faults, the operator might not make the same writes.
  const { faults } = drawFaultPlan(scenario, seed);
  const at = Math.floor(since / MILLISECOND) * MILLISECOND;
  return writes.slice(0, DRILLS_MAX).map((each): Drill => {
    const kill: Fault = {
      id: Math.max(-1, ...faults.map(({ id }) => id)) + 1,
      at,
      duration: Math.ceil((each.at - at) / SECOND) * SECOND + MARGIN,
      kind: "kill-operator",
      host: api.index,
      workload: each.workload,
      write: each.write,
    };
    const name = nameOf(each);
    const event = { name, kind: "operator-kill", strikes: [] } as const;
    return { name, event, plan: faultPlan([...faults, kill]), calmFrom: each.at, seed };
  });
}

/** The drills for which {@link operatorDrillsOf} has no room. */
export const untriedKills = ({ pods }: Tested): NotRun[] =>
  (pods?.operators?.writes ?? []).slice(DRILLS_MAX).map((each) => ({
    phase: `the drill "${nameOf(each)}"`,
    reason: `a check tries at most ${DRILLS_MAX} kinds of writes`,
  }));

/** Whether one seed is the default, because an operator runs what a custom resource describes. Such a seed takes minutes. */
export const hasSlowSeeds = (scenario: Scenario): boolean =>
  scenario.pods?.next === undefined &&
  (scenario.pods?.api?.objects.some(({ isCustom }) => isCustom) ?? false);
