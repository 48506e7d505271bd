import type { Micros } from "../../../core/kernel/index.js";
import { downtimeAt, isTerminated } from "../../../core/view/index.js";
import {
  leaderOutages,
  NOTABLE,
  problemsIn,
  quorumOutages,
  requestOutages,
  storyOf,
} from "../incident/index.js";
import { facts, type LoggedFact, phraseOf, type Span, type Timeline } from "../timeline/index.js";

/** What happened in one log where another one has something else. */
export interface Branch {
  readonly seq: number;
  readonly at: Micros;
  readonly text: string;
}

/** A quantity of both logs: a total time in µs, or a number. */
export interface Measure {
  readonly name: string;
  readonly unit: "time" | "number";
  readonly left: number;
  readonly right: number;
}

/** Two logs side by side. */
export interface Comparison {
  /**
   * The first fact about hosts, units, locks or requests that the other log doesn't have there; null for logs with the same
   * facts, and for one that ends there.
   */
  readonly left: Branch | null;
  readonly right: Branch | null;
  /** Quantities that are not 0 in both. */
  readonly measures: readonly Measure[];
  /** The worst problem of each log, in one sentence; null if it has none. */
  readonly stories: readonly [left: string | null, right: string | null];
}

/** Compares two logs: where they begin to differ, and what each of them lost. */
export function compareLogs(left: Timeline, right: Timeline): Comparison {
  const [one, other] = firstDifference(left, right);
  const [before, after] = [quantities(left), quantities(right)];
  const measures = before.map(({ name, unit, value }, i) => {
    return { name, unit, left: value, right: after[i]?.value ?? 0 };
  });
  return {
    left: one,
    right: other,
    measures: measures.filter((measure) => measure.left !== 0 || measure.right !== 0),
    stories: [worst(left), worst(right)],
  };
}

/** Facts in which logs may differ. Times of other records differ sooner, but mean nothing. */
const COMPARED = [...NOTABLE, "lock.waiting", "cluster.quorum", "cluster.leader", "users.error"];

/** The first notable facts that differ, whenever they happened. */
function firstDifference(left: Timeline, right: Timeline): [Branch | null, Branch | null] {
  const [ours, theirs] = [facts(left, COMPARED), facts(right, COMPARED)];
  for (;;) {
    const [one, other] = [ours.next(), theirs.next()];
    const a = one.done === true ? null : branch(left, one.value);
    const b = other.done === true ? null : branch(right, other.value);
    if (a === null || b === null || a.text !== b.text) return [a, b];
  }
}

function branch(timeline: Timeline, fact: LoggedFact): Branch {
  return { seq: fact.seq, at: fact.at, text: phraseOf(timeline, fact) };
}

function worst(timeline: Timeline): string | null {
  const [problem] = problemsIn(timeline);
  return problem === undefined ? null : storyOf(timeline, problem).sentence;
}

function quantities(timeline: Timeline) {
  const { chronicle, duration, latest } = timeline;
  const total = (spans: readonly Span[]) =>
    spans.reduce((sum, { from, to }) => sum + (to ?? duration) - from, 0);
  const time = (name: string, value: number) => ({ name, unit: "time" as const, value });
  const number = (name: string, value: number) => ({ name, unit: "number" as const, value });
  const gone = new Set(latest.hosts.filter(isTerminated).map(({ name }) => name));
  const away = chronicle.hosts
    .filter(({ name }) => !gone.has(name))
    .flatMap(({ powers }) => powers.filter(({ power }) => power !== "up"));
  const down = [...latest.units.values()].map((unit) => downtimeAt(unit, duration));
  return [
    time("requests of users fail", total(requestOutages(timeline))),
    time("etcd without a quorum", total(quorumOutages(timeline).flatMap(({ spans }) => spans))),
    time("etcd without a leader", total(leaderOutages(timeline) ?? [])),
    time(
      "units down, in total",
      down.reduce((sum, length) => sum + length, 0),
    ),
    time("hosts down, in total", total(away)),
    number("elections", latest.elections),
    number("reboots", latest.reboots),
    number("crashes of hosts", latest.crashes),
    number("violated invariants", latest.violations),
  ];
}
