/** A run of trials has no random faults. Its client executes the steps again and again, and strikes one of their statements each time. */

import type { Scenario, Workload } from "./scenario.js";
import { NO_FAULTS } from "./spec/fault-plan.js";
import { isWholeTrial, parseTrial } from "./trial-choice.js";

/** Whether something sends requests that are recorded, and then tried. */
export const hasRoutes = ({ workload }: Pick<Scenario, "workload">): boolean =>
  (workload?.tests ?? workload?.openapi) !== undefined;

/** The most kills of the first start in one run. */
export const START_KILLS_MAX = 40;

/** The requests of the trials. */
export interface TrialRequests {
  readonly steps: readonly string[];
  readonly views: readonly string[];
  readonly ignore: readonly string[];
  /** The views of which only the status counts. */
  readonly uncompared: readonly number[];
  /** False if the write and the read stand in for steps and views. A difference is then only a warning. */
  readonly areChosen: boolean;
}

export function trialRequestsOf({
  steps,
  views = [],
  ignore = [],
  write,
  read,
}: Workload): TrialRequests {
  if (steps !== undefined) return { steps, views, ignore, uncompared: [], areChosen: true };
  // One damaged entry often breaks the list of all. That list may have pages, so its content is not compared.
  const list = /^POST (\/[^\s{]*)(?: |$)/.exec(write)?.[1];
  const hasList = list !== undefined && read !== `GET ${list}`;
  return {
    steps: [write],
    views: hasList ? [read, `GET ${list}`] : [read],
    ignore,
    uncompared: hasList ? [1] : [],
    areChosen: false,
  };
}

export const hasTrials = ({ workload }: Pick<Scenario, "workload">): boolean =>
  workload?.trial !== undefined;

/** Makes each run of a scenario a run of these trials, if it has the built-in client. */
export function withTrial(scenario: Scenario, trial: string | undefined): Scenario {
  const { workload, timeline, rehearsal } = scenario;
  if (trial === undefined || workload === undefined) return scenario;
  // Beside a write the seeds test the rest, and a single trial only repeats a failure.
  const dropped =
    isWholeTrial(parseTrial(trial)) && workload.trial === trial ? droppedFrom(scenario) : [];
  const { dropped: _, ...requests } = workload;
  const { outageMax, failuresMax } = rehearsal ?? {};
  const limits =
    (outageMax ?? failuresMax) === undefined ? {} : { limits: { outageMax, failuresMax } };
  return {
    ...scenario,
    workload: { ...requests, trial, ...(dropped.length > 0 && { dropped }), ...limits },
    faults: { kind: "plan", plan: NO_FAULTS },
    timeline: timeline.filter(({ action }) => action.kind !== "upgrade-program"),
    rehearsal: undefined,
  };
}

/** What trials leave out of a scenario. Nobody has asked for the default faults, whose budget is optional. */
function droppedFrom({
  workload,
  timeline,
  faults,
  rehearsal,
  procfile,
}: Scenario): NonNullable<Workload["dropped"]> {
  const dropped = new Set(workload?.dropped);
  if (procfile?.next || timeline.some(({ action }) => action.kind === "upgrade-program"))
    dropped.add("upgrades");
  if (faults.kind === "plan" ? faults.plan.faults.length > 0 : !faults.budget.optional)
    dropped.add("faults");
  if (rehearsal !== undefined) dropped.add("rollout");
  return [...dropped];
}
