/** Shortens the runs of the built-in client in a search. Their cost grows with the writes, which often go on long after the fault that matters. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { Runner, Subject } from "../../sim/runs/index.js";
import { isOfAudit, type RunVerdict, type Strike, sameFailure } from "../../sim/runs/index.js";
import {
  type Fault,
  type FaultPlan,
  faultPlan,
  NO_FAULTS,
  type Scenario,
  withNextOnly,
} from "../../sim/scenario/index.js";
import type { ShortFailure, ShrinkShortcuts } from "../search/index.js";

/** The most harmful first. */
const SUSPECTS: readonly Fault["kind"][] = [
  "crash-at-call",
  "crash-after-call",
  "fail-at-call",
  "kill-at-call",
];
const SUSPECTS_MAX = 2;
/** Without the other faults a strike may come later, and some kinds then wait for the next confirmed write. */
const AFTER_STRIKE: Micros = SECOND;

/** Whether the client can stop early. Upgrades and rollouts have times of their own. */
export const mayAuditEarly = ({ workload, faults, timeline, rehearsal }: Scenario): boolean =>
  workload !== undefined &&
  faults.kind === "budget" &&
  timeline.length === 0 &&
  rehearsal === undefined;

type Rehearsal = NonNullable<Scenario["rehearsal"]>;

function withoutLimits(rehearsal: Rehearsal): Rehearsal {
  const { outageMax: _outage, failuresMax: _failures, ...rest } = rehearsal;
  return rest;
}

/** Lifts the limits of `--require` if the plan kills an operator, because even a correct one needs time to start again. */
export function withLimitsFor({ faults }: FaultPlan, scenario: Scenario): Scenario {
  const { rehearsal } = scenario;
  const killsOperator = faults.some(({ kind }) => kind === "kill-operator");
  return rehearsal && killsOperator
    ? { ...scenario, rehearsal: withoutLimits(rehearsal) }
    : scenario;
}

/** The client stops writing at this time. The servers keep all their time to recover, so a failure proves as much as in a whole run. */
export function withAuditAt(given: Scenario, auditAt: Micros | undefined): Scenario {
  if (auditAt === undefined) return given;
  // Such a run has no time for an upgrade. It is a drill, and those test the next version.
  const scenario = withNextOnly(given);
  const { workload, faults, duration, pods, rehearsal } = scenario;
  if (workload === undefined) return scenario;
  if (pods !== undefined && rehearsal !== undefined) {
    // A drill of pods has no rollout, and no limits, because a correct Deployment also fails requests while a node is lost.
    const rest = withoutLimits(rehearsal);
    return { ...scenario, rehearsal: { ...rest, hosts: [] }, workload: { ...workload, auditAt } };
  }
  if (faults.kind !== "budget") return scenario;
  const calm = duration - (workload.auditAt ?? faults.budget.until);
  return { ...scenario, duration: auditAt + calm, workload: { ...workload, auditAt } };
}

/** Lets runs end once all writes are read back, unless something else is judged. A run that fails stays the same. */
export function endingWhenKept(subject: Subject): Subject {
  const { scenario, properties } = subject;
  const { workload, expect } = scenario;
  if (!workload || !mayAuditEarly(scenario) || expect.length > 0 || properties?.list.length)
    return subject;
  return { ...subject, scenario: { ...scenario, workload: { ...workload, endsWhenKept: true } } };
}

/** Runners know a scenario by its identity. */
const ofSeeds = new WeakMap<Scenario, Scenario>();

/** The same for the seeds of a search. */
export function asSeed<Task extends Subject>(task: Task): Task {
  const { scenario } = task;
  if (scenario.workload === undefined || endingWhenKept(task) === task) return task;
  const workload = { ...scenario.workload, endsWhenKept: "as-seed" } as const;
  const known = ofSeeds.getOrInsert(scenario, { ...scenario, workload });
  return { ...task, scenario: known };
}

/**
 * Short versions of a fault. Most bugs show at the same call at the earliest time for faults, although it takes several tries if chance
 * decides what a disk keeps. The others need the state that the fault found at its own time.
 */
function guessesFor(fault: Fault, strike: Strike | undefined, earliest: Micros): Fault[] {
  if (strike === undefined || !("visit" in fault)) return [];
  const end = Math.ceil((strike.at + AFTER_STRIKE) / SECOND) * SECOND;
  const cut = { ...fault, times: 1, duration: end - fault.at };
  const moved = (seconds: number): Fault => ({
    ...cut,
    at: earliest + seconds * SECOND,
    duration: 2 * AFTER_STRIKE,
    call: strike.point,
    visit: 1,
    restart: false,
    draw: 0,
  });
  return [moved(0), { ...cut, restart: false }, ...(cut.restart ? [cut] : []), moved(1), moved(2)];
}

/** Tries the faults that have struck a call, each alone and with an audit soon after. That mostly saves a search of twenty whole runs. */
async function findShortFailure(
  run: Runner["run"],
  subject: Subject,
  original: RunVerdict,
  { faults }: FaultPlan,
  isSpent: () => boolean,
): Promise<ShortFailure | null> {
  const { scenario } = subject;
  const { seed, strikes = [], broken: ends } = original;
  // What a property expects by the end may need the whole run.
  const isOwn = subject.properties?.list.some(({ name }) => name === original.first?.name);
  if (isOwn || !mayAuditEarly(scenario) || original.first?.kind !== "eventually") return null;
  const earliest = scenario.faults.kind === "budget" ? scenario.faults.budget.from : 0;
  const suspects = SUSPECTS.flatMap((kind) => faults.filter((fault) => fault.kind === kind))
    .map((fault) =>
      guessesFor(
        fault,
        strikes.find((each) => each.fault === fault.id),
        earliest,
      ),
    )
    .filter((guesses) => guesses.length > 0);
  for (const fault of suspects.slice(0, SUSPECTS_MAX).flat()) {
    if (isSpent()) break;
    const [plan, auditAt] = [faultPlan([fault]), fault.at + fault.duration];
    const task = {
      ...endingWhenKept({ ...subject, scenario: withAuditAt(scenario, auditAt) }),
      seed,
      ends,
    };
    const verdict = await run({ ...task, plan });
    if (!sameFailure(verdict, original)) continue;
    return (await run({ ...task, plan: NO_FAULTS })).failed ? null : { plan, auditAt, verdict };
  }
  return null;
}

export const EARLY_AUDITS: ShrinkShortcuts = {
  // Any other failure may come after the writes were read back.
  cheaper: (subject, { first }) => (first && isOfAudit(first) ? endingWhenKept(subject) : subject),
  guess: findShortFailure,
  // Ten more runs of real servers would tell nothing new.
  durationMin: ({ workload }) => workload && SECOND,
};
