/** Whether a search may choose faults of its own. Each function returns null, or a reason that follows "because". */
import type { Scenario } from "./scenario.js";

/** A user's own budget names all faults that must be survived, and a rollout takes the hosts away at times of its own. */
export function whyNoFurtherFaults({ faults, pods, rehearsal, workload }: Scenario): string | null {
  if (pods !== undefined) return "pods are only tested in drains and drills";
  if (rehearsal !== undefined) return "the check has a rollout";
  if (workload?.trial !== undefined) return "the check has only trials";
  if (faults.kind === "plan") return "the faults are fixed";
  return faults.budget.optional && faults.budget.swarm ? null : "you have chosen the faults";
}

/** The same for faults that need the built-in client, and a run in which nothing else happens. */
export function whyNoStagedFaults(scenario: Scenario): string | null {
  const { timeline, workload } = scenario;
  const reason = whyNoFurtherFaults(scenario);
  if (reason !== null) return reason;
  if (timeline.some(({ action }) => action.kind === "upgrade-program"))
    return "the check has an upgrade";
  if (timeline.length > 0) return "the scenario has a timeline";
  return workload === undefined ? "the check has no client" : null;
}
