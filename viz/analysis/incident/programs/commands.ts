import type { Micros } from "../../../../core/kernel/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";

const AT_EACH_END = 2;

/** What the operator did in a time, and last before it. Of many commands, those at both ends are nearest to the write and to the harm. */
export function commandsBetween(timeline: Timeline, from: Micros, until: Micros): LoggedFact[] {
  const all = [...factsOf(timeline, ["program.operated", "program.member"])].filter(
    // A call has its fact when it ends, which may be after its effect.
    ({ at, data }) => (typeof data.sent === "number" ? data.sent : at) <= until,
  );
  const told = all.slice(
    Math.max(
      0,
      all.findLastIndex(({ at }) => at < from),
    ),
  );
  return told.filter((_, i) => i < AT_EACH_END || i >= told.length - AT_EACH_END);
}
