/** Tells the stalls of native threads. Only a trace has them, and only for the last half second before the violation. */
import { MILLISECOND, type Micros } from "../../../../core/kernel/index.js";
import type { TraceNote } from "../../../../core/view/index.js";
import type { LoggedFact, Timeline } from "../../timeline/index.js";
import type { StoryStep } from "../problems/problem.js";
import { noteText, type Row } from "./trace.js";

/** A busy server has dozens in a tenth of a second. */
const STALLS_MAX = 3;
/** A thread that aborts may itself stall a few times between its message and its end. */
const ABORT_MAX: Micros = 50 * MILLISECOND;

/** Which stalls a story asks for. */
export interface StallQuery {
  readonly from: Micros;
  readonly until: Micros;
  /** Default: all. */
  readonly hosts?: readonly string[];
}

const endOf = (stall: TraceNote): Micros => stall.until ?? stall.at;

/** The stalls that cover most of a span of time, those with the largest part first. Of equals, the one that has lasted longer by then. */
function stallsIn(
  { trace }: Pick<Timeline, "trace">,
  { from, until, hosts }: StallQuery,
): TraceNote[] {
  const overlapOf = (stall: TraceNote): Micros =>
    Math.min(endOf(stall), until) - Math.max(stall.at, from);
  return trace
    .filter(({ kind, host }) => kind === "stall" && hosts?.includes(host) !== false)
    .filter((stall) => stall.at <= until && endOf(stall) > from)
    .sort((a, b) => overlapOf(b) - overlapOf(a) || a.at - b.at)
    .slice(0, STALLS_MAX);
}

/** A request, as its server has seen it. */
interface Served {
  readonly host: string;
  /** Absent if the trace does not show it. */
  readonly arrivedAt: Micros | undefined;
  readonly answeredAt: Micros;
}

/**
 * The stalls that a request has overtaken, the likeliest cause first. The thread that serves the request may stall too, but not
 * until after its reply. So shorter stalls are named only if none has lasted from the arrival to the reply.
 */
export function overtakenStalls(
  timeline: Pick<Timeline, "trace">,
  { host, answeredAt, arrivedAt = answeredAt }: Served,
): TraceNote[] {
  const trace = timeline.trace.filter(({ at }) => at < arrivedAt);
  const stalls = stallsIn({ trace }, { from: arrivedAt, until: answeredAt, hosts: [host] });
  const throughout = stalls.filter((stall) => endOf(stall) > answeredAt);
  return throughout.length > 0 ? throughout : stalls;
}

export const stallRow = (stall: TraceNote): Row => ({
  at: stall.at,
  host: stall.host,
  text: noteText(stall, Infinity),
});

/** The rows of the few stalls that cover most of a span, in the order of time. */
export const stallRows = (timeline: Pick<Timeline, "trace">, query: StallQuery): Row[] =>
  stallsIn(timeline, query)
    .map(stallRow)
    .sort((a, b) => a.at - b.at);

/**
 * A crash or a violated assertion may come from a race. So its story gets the threads of that host that were stalled when it printed
 * its last words, or else when it failed. The thread that failed was running then, and is not among them.
 *
 * @param steps - the last one ends the story, whatever its time
 */
export function withStalls(
  timeline: Pick<Timeline, "trace">,
  steps: readonly StoryStep[],
  claim: Pick<LoggedFact, "at" | "host" | "index" | "seq"> | undefined,
): readonly StoryStep[] {
  if (claim === undefined) return steps;
  const { host, index, seq } = claim;
  const lastWords = timeline.trace.findLast(
    ({ kind, at, ...note }) =>
      kind === "printed" && note.host === host && at <= claim.at && claim.at - at <= ABORT_MAX,
  );
  const { at } = lastWords ?? claim;
  // The thread that has printed may stall at the same time, just afterwards.
  const trace = timeline.trace.filter(({ id }) => id < (lastWords?.id ?? Infinity));
  const stalls = stallRows({ trace }, { from: at, until: at, hosts: [host] }).map(
    (row): StoryStep => ({ ...row, host, index, seq, role: "step", basis: "seen" }),
  );
  if (stalls.length === 0) return steps;
  return [...[...stalls, ...steps.slice(0, -1)].sort((a, b) => a.at - b.at), ...steps.slice(-1)];
}
