import { formatDuration, listNames } from "../../core/view/index.js";
import { facts, type Span, type Timeline } from "../timeline/index.js";
import { leaderOutages, quorumOutages } from "./outages.js";
import type { Problem } from "./problem.js";
import { spanned } from "./spanned.js";

const SECOND = 1_000_000;

/** Elections are a problem if this many follow each other quickly: each few within some seconds. */
const ELECTIONS_MIN = 20;

const BUSY_MIN = 3;

const BUSY_MAX = 20 * SECOND;

export function quorumProblems(timeline: Timeline): Problem[] {
  const clusters = quorumOutages(timeline);
  return clusters.flatMap(({ cluster, members, spans }) => {
    // The etcd of a single host is down whenever its host is.
    if (clusters.length > 1 && members.length < 2) return [];
    const name = clusters.length > 1 ? `etcd of ${listNames(members)}` : "etcd";
    return spanned(timeline, "quorum", members, `${name} had no quorum`, spans, {
      why: "quorum",
      name: cluster,
    });
  });
}

/** Times without a leader, but with a quorum. */
export function leaderProblems(timeline: Timeline): Problem[] {
  const outages = leaderOutages(timeline);
  if (outages === null) {
    const index = timeline.ofKind(-1, "etcd.started", 1);
    const from = timeline.store.at(index);
    const spans = [{ from, to: null }];
    return [
      { kind: "leader", names: [], from, to: null, index, spans, text: "etcd never had a leader" },
    ];
  }
  const lost = quorumOutages(timeline).flatMap(({ spans }) => spans);
  const others = outages.filter((span) => !lost.some((other) => overlap(span, other)));
  // Elections are quick when nothing is wrong.
  const total = others.reduce((sum, { from, to }) => sum + (to ?? timeline.duration) - from, 0);
  if (total < SECOND) return [];
  return spanned(timeline, "leader", [], "etcd had no leader", others, { why: "leader" });
}

function overlap(a: Span, b: Span): boolean {
  const end = ({ to }: Span) => to ?? Number.POSITIVE_INFINITY;
  return a.from <= end(b) && b.from <= end(a);
}

export function electionProblems(timeline: Timeline): Problem[] {
  const begun = [...facts(timeline, ["raft.election-started"])];
  const times = begun.map(({ at }) => at);
  const isBusy = (_: unknown, i: number) =>
    (times[i + BUSY_MIN] ?? Number.POSITIVE_INFINITY) - (times[i] ?? 0) < BUSY_MAX;
  const start = begun.findIndex(isBusy);
  const end = begun.findLastIndex(isBusy) + BUSY_MIN;
  const [first, last] = [begun[start], begun[end]];
  if (first === undefined || last === undefined || end - start < ELECTIONS_MIN) return [];
  const span = { from: first.at, to: last.at };
  const text = `etcd held ${end - start + 1} elections within ${formatDuration(last.at - first.at)}`;
  return [{ kind: "elections", names: [], ...span, index: first.index, spans: [span], text }];
}
