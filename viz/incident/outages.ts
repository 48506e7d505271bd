import { numberOf, textOf, textsOf } from "../../core/view/index.js";
import { compareNames, facts, type Span, type Timeline } from "../timeline/index.js";
import { availability } from "./availability.js";

/** The times in which an etcd cluster was without its quorum or leader. */
export interface ClusterOutages {
  readonly cluster: string;
  /** Hosts whose members ran when it was last lost or restored. */
  readonly members: readonly string[];
  readonly spans: readonly Span[];
}

/** Returns when each cluster had no quorum. */
export function quorumOutages(timeline: Timeline): ClusterOutages[] {
  return outages(timeline, "cluster.quorum");
}

/**
 * Returns the times without a leader between elections, and those in which a leader had no quorum. Null if etcd started, but
 * never had a leader. The moment in which a stopped leader hands over is no outage.
 */
export function leaderOutages(timeline: Timeline): Span[] | null {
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
    return isHandover ? [] : [{ from: to, to: next }];
  });
  const cut = outages(timeline, "cluster.leader").flatMap(({ spans }) => spans);
  return merged([...gaps, ...cut]);
}

/** A handover takes one round of votes. If it takes longer than this, clients notice. */
const HANDOVER_MAX = 300_000;

/** Returns the times in which requests of users failed. */
export function requestOutages(timeline: Timeline): Span[] {
  const open = new Map<string, Span>();
  const spans: Span[] = [];
  for (const { kind, data, at } of facts(timeline, ["users.error", "users.served"])) {
    const balancer = textOf(data, "balancer");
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

function outages(timeline: Timeline, kind: "cluster.quorum" | "cluster.leader"): ClusterOutages[] {
  const clusters = new Map<string, { members: readonly string[]; readonly spans: Span[] }>();
  for (const { data, at } of availability(timeline, kind)) {
    const id = textOf(data, "cluster");
    const cluster = clusters.get(id) ?? { members: [], spans: [] };
    clusters.set(id, cluster);
    cluster.members = [...textsOf(data, "members")].sort(compareNames);
    const last = cluster.spans.at(-1);
    if (textOf(data, "is") === "lost") {
      cluster.spans.push({ from: numberOf(data, "since", at), to: null });
    } else if (last?.to === null) last.to = at;
  }
  return [...clusters].map(([cluster, { members, spans }]) => ({ cluster, members, spans }));
}

/** The same times without overlaps, in order. */
function merged(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const { from, to } of [...spans].sort((a, b) => a.from - b.from)) {
    const last = result.at(-1);
    if (last === undefined || (last.to !== null && last.to < from)) result.push({ from, to });
    else if (last.to !== null) last.to = to === null ? null : Math.max(last.to, to);
  }
  return result;
}
