/** What the recording of `orrery observe` shows of etcd itself: the times in which its watch was lost. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { printable, shortened, textOf } from "../../../../core/view/index.js";
import { facts, type Span, type Timeline } from "../../timeline/index.js";
import type { Problem } from "./problem.js";
import { lengthOf, spanned } from "./spanned.js";

/** The observer goes on at another member within this time, as after an election or the restart of one member. */
const RECONNECT_MAX: Micros = 5 * SECOND;

const MESSAGE_MAX = 120;

export function observerProblems(timeline: Timeline): Problem[] {
  const losses: (Span & { readonly message: string })[] = [];
  for (const { at, data } of facts(timeline, ["observe.lost", "observe.connected"])) {
    const last = losses.at(-1);
    if (last?.to !== null && data.failure !== undefined)
      losses.push({ from: at, to: null, message: textOf(data, "message") });
    else if (last?.to === null && data.failure === undefined) last.to = at;
  }
  const long = losses.filter(
    (span) => lengthOf({ spans: [span] }, timeline.duration) > RECONNECT_MAX,
  );
  const spans = long.map(({ from, to }) => ({ from, to }));
  const message = printable(shortened(long[0]?.message ?? "", MESSAGE_MAX));
  return spanned(timeline, "error", [], "the observer had no connection to etcd", spans).map(
    (problem) => ({ ...problem, text: `${problem.text}, after "${message}"` }),
  );
}
