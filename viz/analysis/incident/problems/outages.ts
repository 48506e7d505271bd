import type { Micros } from "../../../../core/kernel/index.js";
import { compareNames, textOf } from "../../../../core/view/index.js";
import { cached, facts, type Span, type Timeline } from "../../timeline/index.js";
import {
  disturbances,
  disturbancesWithin,
  faultOn,
  isTotal,
  NOTICED_MIN,
  separates,
} from "../disturbances.js";
import { membersAt } from "../members.js";
import { isImported } from "../real/imported.js";
import { availability } from "./availability.js";

/** The times in which an etcd cluster was without its quorum or leader. */
export interface ClusterOutages {
  readonly cluster: string;
  /** Hosts whose members ran when it was last lost or restored. */
  readonly members: readonly string[];
  readonly spans: readonly Span[];
}

/** Returns when each cluster had no quorum. */
export const quorumOutages = cached((timeline): readonly ClusterOutages[] => {
  const clusters = outages(timeline, "cluster.quorum");
  for (const frozen of frozenQuorums(timeline)) {
    const i = clusters.findIndex(({ cluster }) => cluster === frozen.cluster);
    const known = clusters[i];
    if (known === undefined) clusters.push(frozen);
    else clusters[i] = { ...known, spans: merged([...known.spans, ...frozen.spans]) };
  }
  return clusters;
});

/** The voters that a member reaches at a time, itself included; none if it is paused. */
function reachedBy(
  timeline: Timeline,
  host: string,
  alive: readonly string[],
  at: Micros,
): readonly string[] {
  const cuts = disturbancesWithin(timeline, at, at).filter(isTotal);
  if (faultOn(timeline, host, at, "pause") !== null) return [];
  return alive.filter((other) => !cuts.some((one) => separates(one, host, other)));
}

/** The times in which too many members were paused. `cluster.quorum` counts those as running. */
function frozenQuorums(timeline: Timeline): ClusterOutages[] {
  const all = disturbances(timeline);
  const pauses = all.filter(({ kind }) => kind === "pause");
  const [formed] = timeline.chronicle.reigns;
  if (pauses.length === 0 || formed === undefined) return [];
  const changes = [...facts(timeline, ["etcd.started", "etcd.stopped"])];
  const edges = [
    formed.from,
    ...changes.map(({ at }) => at),
    ...all.flatMap(({ from, to }) => [from, to ?? from]),
  ];
  const times = [...new Set(edges)].filter((at) => at >= formed.from).sort((a, b) => a - b);
  const ids = new Set(changes.map(({ data }) => textOf(data, "cluster")).filter((id) => id !== ""));
  return [...ids].flatMap((cluster) => {
    let members: readonly string[] = [];
    const lost = times.flatMap((from, i): Span[] => {
      if (!pauses.some((pause) => pause.from <= from && (pause.to === null || pause.to > from)))
        return [];
      const { voters, alive, needed } = membersAt(timeline, cluster, timeline.seekTime(from));
      if (
        alive.length < needed ||
        alive.some((host) => reachedBy(timeline, host, alive, from).length >= needed)
      )
        return [];
      members = voters.toSorted(compareNames);
      return [{ from, to: times[i + 1] ?? null }];
    });
    const spans = merged(lost).filter(
      ({ from, to }) => (to ?? timeline.duration) - from >= NOTICED_MIN,
    );
    return spans.length === 0 ? [] : [{ cluster, members, spans }];
  });
}

/** The times in which a leader was paused or cut off, and the others had not yet elected the next. */
function lostLeaders(timeline: Timeline): Span[] {
  const { reigns } = timeline.chronicle;
  return disturbances(timeline)
    .filter(isTotal)
    .flatMap(({ from, to }) => {
      const i = reigns.findLastIndex((reign) => reign.from <= from);
      const reign = reigns[i];
      if (reign === undefined || (reign.to !== null && reign.to <= from)) return [];
      const index = timeline.seekTime(from);
      const cluster =
        timeline.at(index).members.find(({ host }) => host === reign.host)?.cluster ?? "";
      const { alive, needed } = membersAt(timeline, cluster, index);
      if (reachedBy(timeline, reign.host, alive, from).length >= needed) return [];
      const end = Math.min(to ?? Number.POSITIVE_INFINITY, reign.to ?? Number.POSITIVE_INFINITY);
      return [{ from, to: Number.isFinite(end) ? end : null }];
    });
}

/**
 * Returns the times without a leader between elections, and those in which a leader had no quorum. Null if etcd started, but
 * never had a leader. The moment in which a stopped leader hands over is no outage.
 */
export const leaderOutages = cached((timeline): readonly Span[] | null => {
  const { reigns } = timeline.chronicle;
  if (reigns.length === 0 && !facts(timeline, ["etcd.started"]).next().done) return null;
  const handovers = [...facts(timeline, ["etcd.handover"])];
  const gaps = reigns.flatMap(({ host, from, to }, i): Span[] => {
    const next = reigns[i + 1]?.from ?? null;
    if (to === null || to === next) return [];
    const isHandover =
      next !== null &&
      next - to < HANDOVER_MAX &&
      handovers.some((fact) => fact.host === host && fact.at >= from && fact.at <= to);
    if (isHandover) return [];
    const gap = { from: to, to: next };
    return isPolled(timeline) ? seenLeaderless(timeline, gap, reigns[i + 1]?.host) : [gap];
  });
  const cut = outages(timeline, "cluster.leader").flatMap(({ spans }) => spans);
  return merged([...gaps, ...cut, ...lostLeaders(timeline)]);
});

/** `observe` and `rollout` ask the members from time to time, so they see each change late. */
const isPolled = (timeline: Timeline): boolean =>
  timeline.header.kind === "recording" && !isImported(timeline);

/**
 * The part of a gap between two reigns in which a member said that it had no leader. The rest may be only the time between two
 * polls. If the successor did not run throughout, there may have been no member to ask, so the whole gap counts.
 */
function seenLeaderless(timeline: Timeline, gap: Span, successor: string | undefined): Span[] {
  if (gap.to === null) return [gap];
  const end = gap.to;
  const seen = [
    ...facts(timeline, ["etcd.role", "etcd.started"], timeline.seekTime(gap.from - 1), {
      until: timeline.seekTime(end) + 1,
    }),
  ].filter(({ at }) => at >= gap.from && at <= end);
  if (seen.some(({ kind, host }) => kind === "etcd.started" && host === successor)) return [gap];
  const roles = seen.filter(({ kind }) => kind === "etcd.role");
  const first = roles.findIndex(({ data }) => textOf(data, "lead") === "");
  const from = roles[first]?.at;
  if (from === undefined) return [];
  const to = roles.slice(first).find(({ data }) => textOf(data, "lead") !== "")?.at ?? end;
  return to > from ? [{ from, to }] : [];
}

/** A handover takes one round of votes. If it takes longer than this, clients notice. */
const HANDOVER_MAX = 300_000;

/** Returns the times in which requests of users failed. */
export function requestOutages(timeline: Timeline): Span[] {
  const open = new Map<string, Span>();
  const spans: Span[] = [];
  for (const { kind, fields, at } of facts(timeline, ["users.error", "users.served"])) {
    const { balancer } = fields;
    const last = open.get(balancer);
    if (kind === "users.error" && last === undefined) {
      const span = { from: at, to: null };
      spans.push(span);
      open.set(balancer, span);
    } else if (kind === "users.served" && last !== undefined) {
      last.to = at;
      open.delete(balancer);
    }
  }
  return merged(spans);
}

/** Returns for how long a recording did not observe its hosts. */
export function unobservedTime(timeline: Timeline): Micros {
  const gaps = [...facts(timeline, ["status.gap"])];
  return gaps.reduce((sum, { at, fields }) => sum + at - fields.since, 0);
}

function outages(timeline: Timeline, kind: "cluster.quorum" | "cluster.leader"): ClusterOutages[] {
  const clusters = new Map<string, { members: readonly string[]; readonly spans: Span[] }>();
  for (const { fields, at } of availability(timeline, kind)) {
    const id = fields.cluster;
    const cluster = clusters.getOrInsert(id, { members: [], spans: [] });
    cluster.members = fields.members.toSorted(compareNames);
    const last = cluster.spans.at(-1);
    if (fields.is === "lost") {
      cluster.spans.push({ from: fields.since ?? at, to: null });
    } else if (last?.to === null) last.to = at;
  }
  for (const [id, { spans }] of clusters) {
    const last = spans.at(-1);
    if (last?.to !== null) continue;
    const replaced = replacedAt(timeline, id);
    if (replaced !== null && replaced < last.from) spans.pop();
    else last.to = replaced;
  }
  return [...clusters].map(([cluster, { members, spans }]) => ({ cluster, members, spans }));
}

/** When a cluster that was restored on the hosts of this one began to serve in its place; null if none did. */
function replacedAt(timeline: Timeline, cluster: string): Micros | null {
  const starts = [...facts(timeline, ["etcd.started"])].filter(
    ({ data }) => data.cluster === cluster,
  );
  for (const { fields, index } of facts(timeline, ["operator.restored"], starts[0]?.index ?? 0)) {
    const { hosts, source } = fields;
    if (!starts.some(({ host }) => host === source || hosts.includes(host))) continue;
    for (const ready of facts(timeline, ["etcd.ready"], index)) {
      if (hosts.includes(ready.host)) return ready.at;
    }
  }
  return null;
}

/** The same times without overlaps, in order. */
export function merged(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = result.at(-1);
    if (last === undefined || (last.to !== null && last.to < from)) result.push({ from, to });
    else if (last.to !== null) last.to = to === null ? null : Math.max(last.to, to);
  }
  return result;
}

/** Whether two spans have a moment in common. */
export function overlap(a: Readonly<Span>, b: Readonly<Span>): boolean {
  const end = ({ to }: Span) => to ?? Number.POSITIVE_INFINITY;
  return a.from <= end(b) && b.from <= end(a);
}
