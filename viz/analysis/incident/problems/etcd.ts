import { SECOND } from "../../../../core/kernel/index.js";
import { formatDuration, listNames } from "../../../../core/view/index.js";
import { facts, type Span, type Timeline } from "../../timeline/index.js";
import { isImported } from "../real/imported.js";
import { electionTimeout } from "../settings.js";
import { leaderOutages, overlap, quorumOutages } from "./outages.js";
import type { Problem } from "./problem.js";
import { spanned, spannedByHost } from "./spanned.js";

/** Elections are a problem if this many follow each other quickly: each few within some seconds. */
const ELECTIONS_MIN = 20;

const BUSY_MIN = 3;

const BUSY_MAX = 20 * SECOND;

export function quorumProblems(timeline: Timeline): Problem[] {
  const clusters = quorumOutages(timeline);
  // A restored cluster has a new ID, but takes the place of the old one.
  const isOneOfSeveral = clusters.length - [...facts(timeline, ["operator.restored"])].length > 1;
  return clusters.flatMap(({ cluster, members, spans }) => {
    // The etcd of a single host is down whenever its host is.
    if (isOneOfSeveral && members.length < 2) return [];
    const name = isOneOfSeveral ? `etcd of ${listNames(members)}` : "etcd";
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
    const asks = [{ why: "leader" as const, hosts: [], name: "", index, from, to: null }];
    return [
      {
        kind: "leader",
        names: [],
        from,
        to: null,
        index,
        spans,
        text: "etcd never had a leader",
        asks,
      },
    ];
  }
  const lost = quorumOutages(timeline).flatMap(({ spans }) => spans);
  const others = outages.filter(
    (span) => !lost.some((other) => overlap(span, other)) && !isFormation(timeline, span),
  );
  // Elections are quick when nothing is wrong.
  const total = others.reduce((sum, { from, to }) => sum + (to ?? timeline.duration) - from, 0);
  if (total < SECOND) return [];
  return spanned(timeline, "leader", [], "etcd had no leader", others, { why: "leader" });
}

/** Members that start early campaign alone, and depose the first leader with their higher terms. That is part of the start. */
function isFormation(timeline: Timeline, { from, to }: Span): boolean {
  const first = timeline.chronicle.reigns[0]?.from ?? 0;
  const timeout = electionTimeout(timeline);
  if (isImported(timeline) || to === null || from > first + 2 * timeout || to > from + 5 * timeout)
    return false;
  const kinds = ["fault.begin", "operator.action", "etcd.stopped"] as const;
  return facts(timeline, kinds, 0, { until: timeline.seekTime(from) }).next().done === true;
}

/** Elections that follow each other quickly, or else members that had no leader while the others had one. */
export function electionProblems(timeline: Timeline): Problem[] {
  if (leaderOutages(timeline) === null) return [];
  const lost = quorumOutages(timeline).flatMap(({ spans }) => spans);
  // Without a quorum, elections are only an effect.
  const begun = [...facts(timeline, ["raft.election-started"])].filter(
    ({ at }) => !lost.some((span) => overlap(span, { from: at, to: at })),
  );
  const times = begun.map(({ at }) => at);
  const isBusy = (_: unknown, i: number) =>
    (times[i + BUSY_MIN] ?? Number.POSITIVE_INFINITY) - (times[i] ?? 0) < BUSY_MAX;
  const start = begun.findIndex(isBusy);
  const end = begun.findLastIndex(isBusy) + BUSY_MIN;
  const [first, last] = [begun[start], begun[end]];
  const outsiders = isImported(timeline) ? [] : outsiderProblems(timeline);
  if (first === undefined || last === undefined || end - start < ELECTIONS_MIN) return outsiders;
  const span = { from: first.at, to: last.at };
  const isOfOutsiders = begun
    .slice(start, end)
    .filter(({ host, at }) =>
      outsiders.some(
        ({ names, spans }) =>
          names.includes(host) && spans.some((one) => overlap(one, { from: at, to: at })),
      ),
    );
  if (end - start - isOfOutsiders.length < ELECTIONS_MIN) return outsiders;
  const text = `etcd held ${end - start + 1} elections within ${formatDuration(last.at - first.at)}`;
  const hosts = isImported(timeline)
    ? []
    : [...new Set(begun.slice(start, end).map(({ host }) => host))];
  const asks = [{ why: "leader" as const, hosts, name: "", index: first.index, ...span }];
  return [
    { kind: "elections", names: [], ...span, index: first.index, spans: [span], text, asks },
    ...outsiders,
  ];
}

/** Members that ran without a leader for several election timeouts, while the others had one. */
function outsiderProblems(timeline: Timeline): Problem[] {
  const times = new Map<string, Span[]>();
  for (const { kind, host, fields, at } of facts(timeline, ["etcd.role", "etcd.stopped"])) {
    const spans = times.getOrInsert(host, []);
    const last = spans.at(-1);
    const isLeaderless = kind === "etcd.role" && fields.role !== "leader" && fields.lead === "";
    if (last?.to === null && !isLeaderless) last.to = at;
    else if (last?.to !== null && isLeaderless) spans.push({ from: at, to: null });
  }
  const { chronicle, duration } = timeline;
  const isLed = (host: string, { from, to }: Span) =>
    chronicle.reigns.some((reign) => {
      return (
        reign.host !== host &&
        Math.min(reign.to ?? duration, to ?? duration) - Math.max(reign.from, from) >=
          3 * electionTimeout(timeline)
      );
    });
  const apart = [...times].map(
    ([host, spans]) => [host, spans.filter((span) => isLed(host, span))] as const,
  );
  return spannedByHost(
    timeline,
    "elections",
    "kept starting elections without winning",
    apart,
    "leader",
  );
}
