import { type Broken, impurityText, type RunOrigin } from "../../sim/runs/index.js";
import { facts, subjectsOf, type Timeline } from "../../viz/analysis/timeline/index.js";
import { Replay } from "./replay.js";

/**
 * Says so if a daemon is no pure reducer. A failure is told from a repetition of its run, which then is another run, and may
 * have no violation at all. Null if a second repetition has the same steps.
 */
export function impurityIn(timeline: Timeline, origin: RunOrigin, first: Broken): string | null {
  // A storm takes seconds to log, and has just been seen to repeat.
  const isStorm =
    first.name === "no-event-storm" && timeline.store.kinds.includes("invariant.violated");
  if (isStorm || !subjectsOf(timeline).has("daemons")) return null;
  const again = facts(Replay.of(origin, first).timeline, ["host.daemon-stepped"]);
  const others = [...again].map(({ at, host, data }) => JSON.stringify([at, host, data]));
  const steps = [...facts(timeline, ["host.daemon-stepped"])];
  const odd = steps.find(({ at, host, data }, i) => JSON.stringify([at, host, data]) !== others[i]);
  return odd === undefined ? null : impurityText(odd);
}
