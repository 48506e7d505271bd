import { daemonStepOf, formatTime } from "../../core/view/index.js";
import type { Broken, RunOrigin } from "../../sim/runs/index.js";
import { facts, subjectsOf, type Timeline } from "../../viz/analysis/timeline/index.js";
import { Replay } from "./replay.js";

/**
 * Says so if a daemon is no pure reducer. A failure is told from a repetition of its run, which then is another run, and may
 * have no violation at all. Null if a second repetition has the same steps.
 */
export function impurityIn(timeline: Timeline, origin: RunOrigin, first: Broken): string | null {
  if (!subjectsOf(timeline).has("daemons")) return null;
  const again = facts(Replay.of(origin, first).timeline, ["host.daemon-stepped"]);
  const others = [...again].map(({ at, host, data }) => JSON.stringify([at, host, data]));
  const steps = [...facts(timeline, ["host.daemon-stepped"])];
  const odd = steps.find(({ at, host, data }, i) => JSON.stringify([at, host, data]) !== others[i]);
  if (odd === undefined) return null;
  return (
    `The daemon ${daemonStepOf(odd.data).program} is not deterministic: two runs of this seed differ at ${formatTime(odd.at).trim()} on ${odd.host}. ` +
    "So the run that failed cannot be shown or repeated. Replace Math.random() by the seed that create gets, " +
    "Date.now() by the argument now, and variables of the module by the state."
  );
}
