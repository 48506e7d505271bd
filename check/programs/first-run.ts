import { MINUTE, type Micros } from "../../core/kernel/index.js";
import type { Broken, Runner, RunOrigin, RunTask } from "../../sim/runs/index.js";
import {
  ANSWERS_AGAIN,
  addWorkloads,
  GATES_PASS,
  judge,
  NONE_STAYS_DOWN,
  type RunVerdict,
  SERVES_AGAIN,
  type Tested,
  verdictOf,
  WORKS_WITHOUT_FAULTS,
} from "../../sim/runs/index.js";
import {
  type Discovery,
  type Entrance,
  NO_FAULTS,
  type Scenario,
  type Workload,
} from "../../sim/scenario/index.js";
import { unlessLimited } from "../search/index.js";

/**
 * Lets a short run without faults precede the seeds of a workload. Otherwise a wrong port or path would be shrunk for minutes,
 * and then be blamed on a fault.
 *
 * @param local - executes that run
 * @param firstRuns - those that have been made already
 */
export function withFirstRun(
  seeds: Runner,
  local: Runner,
  firstRuns = new Map<Scenario, Promise<RunVerdict>>(),
): Runner["run"] {
  const begun = new Set<Scenario>();
  return async (task, signal) => {
    const runSeed = async (): Promise<RunVerdict> =>
      unlessGateIsClosed(unlessLimited(await seeds.run(task, signal), task.scenario));
    if (task.scenario.workload === undefined) return runSeed();
    const isFirstSeed = !begun.has(task.scenario);
    begun.add(task.scenario);
    const pending = firstRuns.getOrInsertComputed(task.scenario, () =>
      local.run(firstRunOf(task), signal),
    );
    const { first, tested, events } = await pending;
    // Each further run with an endless loop would take many seconds.
    if (
      first?.name === WORKS_WITHOUT_FAULTS ||
      first?.name === "program-loop" ||
      first?.name === "program-limit"
    ) {
      const doubts = { difference: null, untested: first.detail.split("\n") };
      return { ...verdictOf(task.seed, null), events, ...(tested && { tested }), doubts };
    }
    // A seed shows any other failure better, because a command can repeat it.
    const verdict = withIdleServers(await runSeed(), tested);
    if (first === undefined || verdict.failed || !isFirstSeed) return verdict;
    if (first.kind === "crash") return unlessLimited(await pending, task.scenario);
    return {
      ...verdict,
      doubts: { difference: null, untested: [`Even without faults, ${first.detail}`] },
    };
  };
}

/** A gate that fails before the rollout is a mistake of the policy. Further seeds, or a search for a cause, would only blame the update. */
function unlessGateIsClosed(verdict: RunVerdict): RunVerdict {
  const { seed, first, events, tested } = verdict;
  if (first?.name !== GATES_PASS) return verdict;
  const doubts = { difference: null, untested: first.detail.split("\n"), gatedSeed: seed };
  return { ...verdictOf(seed, null), events, ...(tested && { tested }), doubts };
}

/** A fault may restart a server that had failed to join, so the seeds alone would not show it. */
function withIdleServers(verdict: RunVerdict, firstRun: Tested | undefined): RunVerdict {
  const { tested } = verdict;
  if (firstRun?.workload?.idle === undefined || tested?.workload === undefined) return verdict;
  const workload = addWorkloads(firstRun.workload, tested.workload);
  return { ...verdict, tested: { ...tested, workload } };
}

/**
 * The same for a single run, after it has failed. Servers that are down at its end may never have worked, and then no fault is to blame.
 * Returns the violation to report.
 *
 * @param hasServed - whether a write was confirmed in that run
 */
export function afterFirstRun(origin: RunOrigin, broken: Broken, hasServed: boolean): Broken {
  const isDown = hasServed
    ? [SERVES_AGAIN, ANSWERS_AGAIN, NONE_STAYS_DOWN].includes(broken.name)
    : broken.kind === "eventually";
  if (origin.scenario.workload === undefined || !isDown || broken.trial) return broken;
  const { first } = judge({ ...firstRunOf(origin), plan: NO_FAULTS }, false, { ends: "failure" });
  if (first?.name !== WORKS_WITHOUT_FAULTS) return broken;
  const { kind, name, detail } = first;
  return { kind, name, detail, at: broken.at, needsNoFault: true };
}

/** Lets the first run find what the caller lacks. */
export interface Exploration extends Pick<Workload, "suppliablePorts"> {
  readonly discovery?: Discovery | undefined;
  readonly entrances?: readonly Entrance[] | undefined;
  /** Whether the caller will begin again with another subject. The check then ends without rows. */
  beginsAgain(firstRun: RunVerdict, scenario: Scenario): boolean;
}

/** Most guesses take milliseconds, but one that gets no reply takes seconds. */
const DISCOVERY_TIME: Micros = 10 * MINUTE;
/** A user may leave `orrery record` open for a whole day. */
const VISIT_TIME: Micros = 24 * 60 * MINUTE;

/** The first run of a check, which also looks for what the caller lacks. */
export function exploringTask(origin: RunOrigin, exploration: Exploration | undefined): RunTask {
  const task = firstRunOf(origin);
  const { workload, duration } = task.scenario;
  const { discovery, entrances, suppliablePorts } = exploration ?? {};
  const scenario = {
    ...task.scenario,
    duration:
      duration + (discovery?.door ? VISIT_TIME : discovery || entrances ? DISCOVERY_TIME : 0),
    workload: workload && {
      ...workload,
      purpose: { kind: "first-run", discovery, entrances } as const,
      suppliablePorts,
    },
  };
  return { ...task, scenario };
}

/** Makes the first run of a check. One that looks for requests always fails, because its own are placeholders. */
export async function explore(
  runner: Runner,
  origin: RunOrigin,
  {
    exploration,
    signal,
  }: { readonly exploration?: Exploration | undefined; readonly signal?: AbortSignal | undefined },
): Promise<RunVerdict> {
  const { discovery } = exploration ?? {};
  const verdict = await runner.run(exploringTask(origin, exploration), signal);
  if (discovery === undefined || verdict.first?.name === WORKS_WITHOUT_FAULTS) return verdict;
  const detail = `Even without faults, ${verdict.first?.detail ?? "the search for requests did not end"}`;
  return {
    ...verdict,
    failed: true,
    first: { kind: "eventually", name: WORKS_WITHOUT_FAULTS, detail, at: verdict.at },
  };
}

function firstRunOf({ scenario, seed }: RunTask | RunOrigin): RunTask {
  const workload = scenario.workload && {
    ...scenario.workload,
    purpose: { kind: "first-run" } as const,
  };
  const timeline = scenario.timeline.filter(({ action }) => action.kind !== "upgrade-program");
  return {
    scenario: { ...scenario, workload, timeline, rehearsal: undefined, expect: [] },
    seed,
    plan: NO_FAULTS,
    ends: "failure",
  };
}
