import { copyOf, formatTime, printable, textOf } from "../../../../core/view/index.js";
import { factOfKind, type State, type Timeline } from "../../timeline/index.js";
import { verdictIn } from "./violation.js";

/** The claims that a violated property blames, each under the name of its copy. Only ready-made properties name any. */
export function conflictsOf(timeline: Timeline): (State & { readonly index: number })[] {
  return (verdictIn(timeline.header)?.claims ?? []).flatMap((seq) => {
    const index = timeline.store.indexOfSeq(seq);
    const fact = index < 0 ? null : factOfKind(timeline, index, "program.said");
    if (fact === null) return [];
    const { host, data, at } = fact;
    const text = printable(
      `said ${textOf(data, "what")} ${textOf(data, "value")} at ${formatTime(at)}`,
    );
    return { name: printable(copyOf(host, data)), text, severity: "bad", at, index };
  });
}
