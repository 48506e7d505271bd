/** How a run travels through the queue. */
import type { RunEnd, RunTask } from "../../sim/runs/index.js";
import type { FaultPlan, PluginSpec, Workload } from "../../sim/scenario/index.js";
import { buildsOf } from "./builds.js";

/** The keys of a workload that only a search sets. A stored scenario may not have them. */
const SEARCH_KEYS = ["endsWhenKept", "purpose", "suppliablePorts", "findsNodeLines"] as const;

/** What workers need for every seed of a campaign. */
export interface QueueTask extends Pick<RunTask, "until" | "tracedWord"> {
  /** A scenario as JSON. */
  readonly scenario: unknown;
  readonly search?: Pick<Workload, (typeof SEARCH_KEYS)[number]>;
  readonly ends: RunEnd;
  /** In place of the faults that a seed draws. */
  readonly plan?: FaultPlan | null;
  /** Names the modules of properties. Like programs, they do not travel through the queue. */
  readonly properties?: readonly PluginSpec[] | undefined;
  /** The builds of its Go programs, which a worker must have too. */
  readonly builds?: readonly string[];
}

/** All of a run but its seed. */
export async function queueTaskOf(task: RunTask): Promise<QueueTask> {
  const { scenario, ends, plan, until, tracedWord, properties } = task;
  const entries = Object.entries(scenario.workload ?? {});
  const isOfSearch = ([key]: [string, unknown]): boolean =>
    SEARCH_KEYS.some((each) => each === key);
  const workload =
    scenario.workload && Object.fromEntries(entries.filter((each) => !isOfSearch(each)));
  return {
    scenario: { ...scenario, workload },
    search: Object.fromEntries(entries.filter(isOfSearch)),
    ends,
    plan,
    until: until ?? null,
    tracedWord,
    properties: properties?.modules ?? undefined,
    builds: await buildsOf(scenario),
  };
}
