import { isDaemonLog } from "../../core/view/index.js";
import {
  harmOf,
  isImported,
  leaderOutages,
  lossesIn,
  type Problem,
  quorumOutages,
  standInsOf,
  storyOf,
  unreadLogs,
} from "../analysis/incident/index.js";
import type { Span, Timeline } from "../analysis/timeline/index.js";
import type { ReportHealth, ReportLoss } from "./data.js";

/** Returns what the cluster of a log lost. */
export function healthOf(timeline: Timeline): ReportHealth {
  const problems = lossesIn(timeline);
  // Units that share a problem have a line each, and each a share of its harm. Real logs keep the order of `explain`.
  const losses = problems
    .flatMap((problem) =>
      lossesOf(timeline, problem).map((one, _, { length }) => ({
        one,
        harm: harmOf(timeline, problem) / length,
      })),
    )
    .sort((a, b) => (isImported(timeline) ? 0 : b.harm - a.harm || 0))
    .map(({ one }) => one);
  // Without a quorum there is no leader either, which is no problem of its own.
  const isLeaderless =
    problems.some(({ kind }) => kind === "quorum") &&
    !problems.some(({ kind }) => kind === "leader");
  if (isLeaderless)
    losses.splice(
      losses.findLastIndex(({ what }) => what === "quorum") + 1,
      0,
      ...leaderLoss(timeline),
    );
  const state = stateOf(timeline, problems);
  const [standIn] = standInsOf(timeline);
  if (state === "unknown" && standIn !== undefined) return { state, losses, doubt: standIn.what };
  const isDoubted = state === "unknown" && losses.length === 0;
  return { state, losses, ...(isDoubted && { doubt: storyOf(timeline).sentence }) };
}

function stateOf(timeline: Timeline, losses: readonly Problem[]): ReportHealth["state"] {
  const isBlind = standInsOf(timeline).length > 0 || isDaemonLog(timeline.header);
  if (losses.some(({ to }) => to === null))
    return isBlind || timeline.judgement?.recoveredWithin === undefined
      ? "unhealthy"
      : "recovering";
  if (isBlind) return "unknown";
  if (losses.length === 0) return isAllClear(timeline) ? "healthy" : "unknown";
  if (!isImported(timeline)) return "recovered";
  // The end of an error in a real log is only its last line.
  const isError = ({ kind, index }: Problem) =>
    kind === "error" || timeline.store.kind(index) === "log.complaint";
  return losses.some(isError) || unreadLogs(timeline).length > 0 ? "unknown" : "recovered";
}

/** A recording may be blind, or have gaps. A run shows all that its hosts do. */
function isAllClear(timeline: Timeline): boolean {
  if (timeline.header.kind === "run") return true;
  return (
    (isImported(timeline) ? storyOf(timeline) : storyOf(timeline, null)).rootCause.kind === "none"
  );
}

function lossesOf(timeline: Timeline, problem: Problem): ReportLoss[] {
  const { kind, names, spans, text, to } = problem;
  const name = names.join(", ");
  switch (kind) {
    case "quorum":
      return loss(timeline, kind, quorumOutages(timeline).length > 1 ? name : "", spans);
    case "leader":
      return leaderLoss(timeline);
    case "requests":
    case "clients":
    case "lease":
      return loss(timeline, kind, name, spans);
    default: {
      const [ask] = problem.asks ?? [];
      const ofFleet = kind === "unit" && ask?.hosts.length === 0 && ask.why !== "workload";
      if (ofFleet) return names.flatMap((unit) => fleetLoss(timeline, unit, problem));
      const what = kind === "unit" ? kind : "other";
      return loss(timeline, what, name, spans).map((one) => ({
        ...one,
        since: to === null ? (one.since ?? problem.from) : null,
        text,
      }));
    }
  }
}

function leaderLoss(timeline: Timeline): ReportLoss[] {
  const spans = leaderOutages(timeline);
  if (spans !== null) return loss(timeline, "leader", "", spans);
  const since = timeline.store.at(timeline.ofKind(-1, "etcd.started", 1));
  return [{ what: "leader", name: "", times: 0, duration: 0, longest: 0, since }];
}

function fleetLoss(timeline: Timeline, name: string, { to }: Problem): ReportLoss[] {
  const outages = timeline.chronicle.units.get(name)?.outages ?? [];
  if (outages.length > 0) return loss(timeline, "unit", name, outages);
  return [{ what: "unit", name, times: 0, duration: 0, longest: 0, since: to === null ? 0 : null }];
}

function loss(
  timeline: Timeline,
  what: ReportLoss["what"],
  name: string,
  spans: readonly Span[],
): ReportLoss[] {
  if (spans.length === 0) return [];
  const lengths = spans.map(({ from, to }) => (to ?? timeline.duration) - from);
  const last = spans.at(-1);
  return [
    {
      what,
      name,
      times: spans.length,
      duration: lengths.reduce((sum, length) => sum + length, 0),
      longest: lengths.reduce((most, length) => Math.max(most, length), 0),
      since: last?.to === null ? last.from : null,
    },
  ];
}
