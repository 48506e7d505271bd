import { capitalised, counted, formatDuration, printable } from "../../core/view/index.js";
import { type Tested, whenRebooted } from "../../sim/runs/index.js";
import type { Sweep } from "../programs/index.js";
import { failedShare } from "./rollouts.js";

/**
 * Says in one sentence what held under how many faults, for runs in which nothing has failed.
 */
export function passSentence(tested: Tested, sweeps: readonly Sweep[] = []): string {
  const { runs, faults, moves, workload, properties, rollouts, tests } = tested;
  if (tests !== undefined) return `No test failed in ${counted(runs, "run")}.`;
  const otherRuns = sweeps.reduce((sum, each) => sum + each.runs, 0);
  const swept = sweeps.reduce((sum, each) => sum + each.faults, 0);
  const struck = faults.reduce((sum, each) => sum + each.struck, swept);
  const judged = properties.some(({ kind }) => kind !== "sometimes") ? "property" : "invariant";
  const isolated = workload?.transactions ? "no transaction showed an anomaly and " : "";
  const held = capitalised(
    workload ? `${isolated}no confirmed write was lost` : `no ${judged} was violated`,
  );
  const moved = moves
    ? ` In ${counted(moves.runs, "run")} an outage made ${counted(moves.count, "move")} between the servers.`
    : "";
  if (rollouts === undefined)
    return `${held} in ${counted(runs + otherRuns, "run")} with ${counted(struck, "fault")}.${moved}`;
  const { done, outage, requests } = rollouts;
  if (workload?.onlyReads && requests)
    return `${failedShare(requests)} in ${counted(done, "rollout")}.`;
  const gap = outage
    ? ` Writes failed for at ${outage.isOpen ? "least" : "most"} ${formatDuration(outage.time)}, ${whenRebooted(outage.hosts)} (seed ${outage.seed}).`
    : "";
  const failed = requests?.failed ? ` ${failedShare(requests)}.` : "";
  const kept = workload ? held : "No property was violated";
  return printable(`${kept} in ${counted(workload?.audited ?? done, "rollout")}.${gap}${failed}`);
}
