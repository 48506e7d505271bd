import { countWhile, MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { type LoggedKind, printable, textOf } from "../../../../core/view/index.js";
import { cached, facts, isFact, type LoggedFact, type Timeline } from "../../timeline/index.js";

/** What the logs have of a host. */
export interface HostLog {
  readonly from: Micros;
  readonly to: Micros;
  /** The programs whose tables know some of the lines. */
  readonly programs: readonly string[];
}

const hostLogs = cached((timeline: Timeline) => {
  const logs = new Map<string, HostLog>();
  const marks = [...facts(timeline, ["log.began", "log.ended"])];
  const ends = new Map(
    marks.map(({ kind, host, at, fields }) => {
      // A timeline that is read up to a time lacks the later ends.
      return [`${host}\n${fields.file}`, kind === "log.ended" ? at : timeline.duration];
    }),
  );
  for (const { kind, host, at, fields } of marks) {
    if (kind !== "log.began") continue;
    const end = ends.get(`${host}\n${fields.file}`) ?? at;
    for (const key of [`${host}\n${fields.file}`, `${host}\n`, `\n${fields.file}`]) {
      const { from = at, to = end, programs = [] } = logs.get(key) ?? {};
      const all = [...new Set([...programs, ...fields.programs])];
      logs.set(key, { from, to: Math.max(to, end), programs: all });
    }
  }
  return logs;
});

/** What one file has of a host, or all files. The host "" stands for all hosts of a file. */
export const logOf = (timeline: Timeline, host: string, file = ""): HostLog =>
  hostLogs(timeline).get(`${host}\n${file}`) ?? { from: 0, to: timeline.duration, programs: [] };

/** People collect logs when something is wrong, so what happened this near their end may be what they ask about. */
export const RECENT_MAX = 10 * MINUTE;

/** Whether the log of a host ends too soon after a fact to show that it did no harm. */
export const isRecent = (timeline: Timeline, { host, at }: LoggedFact): boolean =>
  logOf(timeline, host).to - at <= RECENT_MAX;

/** A test for the facts of some kinds. */
export const isOneOf =
  (...kinds: readonly string[]) =>
  ({ kind }: LoggedFact): boolean =>
    kinds.includes(kind);

/** A field of a fact as text for a sentence. */
export const said = (fact: LoggedFact | null | undefined, field: string): string =>
  printable(textOf(fact?.data ?? {}, field));

/** The facts of one host and some kinds, read once. Each fact of a burst asks for its neighbours. */
const listsOf = cached(() => new Map<string, LoggedFact[]>());

/** Most neighbours on each side of a fact. */
const AROUND_MAX = 500;

/** The facts of some kinds on the host of a fact, from `before` it to `after` it. The nearest earlier one is first. */
export function around<Kind extends LoggedKind>(
  timeline: Timeline,
  { host, at, index }: LoggedFact,
  kinds: readonly Kind[],
  before: Micros,
  after: Micros = 0,
): LoggedFact<Kind>[] {
  const lists = listsOf(timeline);
  const key = [host, ...kinds].join(" ");
  const all = lists.getOrInsertComputed(key, () => [...facts(timeline, kinds, 0, { host })]);
  const count = (holds: (fact: LoggedFact) => boolean): number =>
    countWhile(all.length, (i) => holds(all[i] as LoggedFact));
  const next = count((fact) => fact.index <= index);
  const first = Math.max(
    count((fact) => fact.at < at - before),
    next - AROUND_MAX,
  );
  const end = Math.min(
    count((fact) => fact.at <= at + after),
    next + AROUND_MAX,
  );
  const near = all.slice(first, next).reverse().concat(all.slice(next, end));
  return near.filter((fact) => isFact(fact, kinds));
}
