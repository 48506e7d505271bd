import type { Micros } from "../../../../core/kernel/index.js";
import {
  compareNames,
  formatDuration,
  groupBy,
  listNames,
  ofMany,
  ofOne,
  type Predicate,
} from "../../../../core/view/index.js";
import type { Span, Timeline } from "../../timeline/index.js";
import { askedTime } from "../real/asked-time.js";
import type { Question } from "../rules/question.js";
import { merged } from "./outages.js";
import type { Problem, ProblemKind } from "./problem.js";

/** The last record of a moment that says what happened, and not what the run expected. */
function beginningAt(timeline: Timeline, at: Micros): number {
  const { store } = timeline;
  const last = timeline.seekTime(at);
  let index = last;
  while (index > 0 && /^(?:expectation\.|checkpoint)/.test(store.kind(index))) index--;
  return store.at(index) === store.at(last) ? index : last;
}

/** How long a problem lasted in all, in a log that ends at `end`. */
export function lengthOf({ spans }: Pick<Problem, "spans">, end: Micros): Micros {
  return spans.reduce((sum, { from, to }) => sum + (to ?? end) - from, 0);
}

/** Units or hosts of one problem that are asked about. */
export const ASKS_MAX = 50;

/** Times of a problem, beside the main one, whose cause is looked for. */
export const OTHER_TIMES_MAX = 7;

/** How much longer than the first a time has to be to be the one that matters. */
const LONGER = 1.2;

/** ` for 28.4 s`; "" if the times together are too short to name. */
export function forHowLong({ duration }: Timeline, spans: readonly Span[]): string {
  const total = lengthOf({ spans }, duration);
  return total < 1_000 ? "" : ` for ${formatDuration(total)}`;
}

/** ` for 28.4 s in total (3 times)`. */
export function extentOf(timeline: Timeline, spans: readonly Span[]): string {
  const length = forHowLong(timeline, spans);
  if (spans.length === 1) return length;
  return length === "" ? ` ${spans.length} times` : `${length} in total (${spans.length} times)`;
}

/** One problem for all times in which something was lost. Its questions are about the longest, or the last before an asked time, and by default about `names`. */
export function spanned(
  timeline: Timeline,
  kind: ProblemKind,
  names: readonly string[],
  text: string,
  spans: readonly Span[],
  ...asks: readonly (Pick<Question, "why"> & Partial<Pick<Question, "hosts" | "name">>)[]
): Problem[] {
  const [first] = spans;
  const last = spans.at(-1);
  if (first === undefined || last === undefined) return [];
  const length = ({ from, to }: Span) => (to ?? timeline.duration) - from;
  const longest = spans.reduce((best, span) => (length(span) > length(best) ? span : best));
  // Of many short ones that are alike, the first says most.
  const typical = length(longest) > LONGER * length(first) ? longest : first;
  const main = askedTime(timeline) === null ? typical : last;
  const index = beginningAt(timeline, main.from);
  return [
    {
      kind,
      names,
      from: first.from,
      to: last.to,
      index,
      spans,
      text: `${text}${extentOf(timeline, spans)}`,
      asks: asks.map((ask) => ({
        hosts: names,
        name: "",
        index,
        from: main.from,
        to: main.to,
        ...ask,
      })),
      otherTimes: spans
        .filter((span) => span !== main)
        .sort((a, b) => length(b) - length(a))
        .slice(0, OTHER_TIMES_MAX)
        .map((span) =>
          asks.map((ask) => ({
            hosts: names,
            name: "",
            index: beginningAt(timeline, span.from),
            from: span.from,
            to: span.to,
            ...ask,
          })),
        ),
    },
  ];
}

/**
 * The problems of hosts that had the same, such as `was down`. Hosts share one if it lasts for all of them, or took each about as
 * long.
 */
export function spannedByHost(
  timeline: Timeline,
  kind: ProblemKind,
  what: Predicate,
  times: Iterable<readonly [host: string, spans: readonly Span[]]>,
  why: Question["why"],
): Problem[] {
  const length = (problem: Problem) => lengthOf(problem, timeline.duration);
  const isEqual = (a: Problem, b: Problem) =>
    a.to === null || b.to === null ? a.to === b.to : length(a) <= LONGER * length(b);
  const groups: [Problem, ...Problem[]][] = [];
  const all = [...times].flatMap(([host, spans]) =>
    spanned(timeline, kind, [host], `${host} ${ofOne(what)}`, spans, { why }),
  );
  for (const problem of all.sort((a, b) => length(b) - length(a))) {
    const group = groups.find(([longest]) => isEqual(longest, problem));
    if (group === undefined) groups.push([{ ...problem, what: ofOne(what) }]);
    else group.push(problem);
  }
  return groups.map((group) => {
    const [longest] = group;
    if (group.length === 1) return longest;
    const lengths = [group.at(-1) ?? longest, longest].map((one) => formatDuration(length(one)));
    return together(group, ` ${ofMany(what)} for ${[...new Set(lengths)].join(" to ")} each`);
  });
}

/** Joins the problems that are alike but for their names. `rest` is the text after several names. */
export function joinEqual(all: readonly (readonly [problem: Problem, rest: string])[]): Problem[] {
  const groups = groupBy(all, ([{ to }, rest]) => `${to === null} ${rest}`);
  return [...groups.values()].map(([[first, rest], ...others]) =>
    others.length === 0 ? first : together([first, ...others.map(([one]) => one)], rest),
  );
}

/** One problem for several. `rest` is its text after their names. */
function together(group: readonly [Problem, ...Problem[]], rest: string): Problem {
  const [first] = group;
  const names = group.flatMap((one) => one.names).sort(compareNames);
  const parts = group.flatMap((one) => one.spans);
  const spans = merged(parts);
  return {
    ...first,
    names,
    from: spans[0]?.from ?? first.from,
    to: spans.at(-1)?.to ?? null,
    spans,
    parts,
    text: `${listNames(names)}${rest}`,
    asks: group.flatMap(({ asks = [] }) => asks).slice(0, ASKS_MAX),
    otherTimes: group.flatMap(({ otherTimes = [] }) => otherTimes).slice(0, OTHER_TIMES_MAX),
  };
}
