import { MEANINGS } from "../../../core/checks/cluster/index.js";
import { daemonStepOf } from "../../../core/view/index.js";
import {
  factAt,
  factsBack,
  inLogOrder,
  type LoggedFact,
  type Timeline,
} from "../timeline/index.js";
import { violationAt } from "./story.js";

/** Facts of plugins that a story shows. */
const SHOWN_MAX = 6;

/** Steps of daemons that it shows in addition, if the mistake is in a plugin. */
const STEPS_MAX = 6;

/** Facts of plugins among which those are chosen. */
const SEARCHED_MAX = 10_000;

/** The fact after which an invariant was found violated; null if the record at `index` is no violation, or no fact caused it. */
export function breakingFact(timeline: Timeline, index: number): LoggedFact | null {
  if (violationAt(timeline, index) === null) return null;
  const { store } = timeline;
  const cause = store.cause(index);
  const found = cause === null ? -1 : store.indexOfSeq(cause);
  return found >= 0 && store.type(found) === "fact" ? factAt(timeline, found) : null;
}

/**
 * What a failure at a record shows of a user's plugins, in the order of the log: the last facts of their daemons, and the
 * fact of any kind that broke a plugin's invariant, with the last steps before it.
 */
export function ownFacts(timeline: Timeline, index: number): LoggedFact[] {
  if (!timeline.plugins.isAny) return [];
  const violation = violationAt(timeline, index);
  const isOwn = violation !== null && !MEANINGS.has(violation.invariant);
  const breaking = isOwn ? breakingFact(timeline, index) : null;
  const recent: LoggedFact[] = breaking === null ? [] : [breaking];
  const from = breaking === null ? index : breaking.index - 1;
  for (const fact of factsBack(timeline, ["host.daemon-said", ...timeline.plugins.kinds], from)) {
    if (recent.push(fact) === SEARCHED_MAX) break;
  }
  // The last fact of each host and kind comes first, or else a frequent fact would hide that another host took the lock.
  const seen = new Set<string>();
  const latest = recent.filter((fact) => {
    const key = `${fact.host} ${kindOf(fact)}`;
    const isNew = !seen.has(key);
    seen.add(key);
    return isNew;
  });
  const counts = new Map<string, number>();
  for (const kind of recent.map(kindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  // For the same reason, rare kinds come before those that every host writes all the time.
  const rank = (fact: LoggedFact): number =>
    breaking !== null && kindOf(fact) === kindOf(breaking) ? 0 : (counts.get(kindOf(fact)) ?? 0);
  latest.sort((a, b) => rank(a) - rank(b));
  const claims = [...new Set([...latest, ...recent])].slice(0, SHOWN_MAX);
  const isInPlugin =
    isOwn || ["plugin-no-error", "no-event-storm"].includes(violation?.invariant ?? "");
  return inLogOrder([...claims, ...(isInPlugin ? lastSteps(timeline, index, STEPS_MAX) : [])]);
}

/** The kind that the user has given a fact. */
const kindOf = ({ kind, data }: LoggedFact): string =>
  kind === "host.daemon-said" ? String(data.what) : kind;

/** Whether a step has done more than to set timers. */
export function isTelling({ data }: LoggedFact): boolean {
  const { stimulus, changes, effects } = daemonStepOf(data);
  const hasActed = effects.some(({ kind }) => kind !== "arm-timer" && kind !== "cancel-timer");
  return stimulus.kind === "request" || changes.length > 0 || hasActed;
}

/** The first of some facts that are wanted, at most `count`. */
export function firstOf(
  among: Iterable<LoggedFact>,
  count: number,
  isWanted: (fact: LoggedFact) => boolean = () => true,
): LoggedFact[] {
  const found: LoggedFact[] = [];
  for (const fact of among) if (isWanted(fact) && found.push(fact) === count) break;
  return found;
}

/** The last steps up to a record that did something, the latest first. */
export function lastSteps(timeline: Timeline, index: number, count: number): LoggedFact[] {
  return firstOf(factsBack(timeline, ["host.daemon-stepped"], index), count, isTelling);
}
