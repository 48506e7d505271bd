import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { counted, fieldsOf, numberOf } from "../../../core/view/index.js";
import type { Story } from "../incident/index.js";
import { type ClientRequest, facts, requestsOf, type Timeline } from "../timeline/index.js";
import { simplified } from "./bars.js";
import type { Bar, Lane, Tone } from "./lane.js";

/** The built-in client sends several requests a second, and retries within two. A longer pause ends a bar. */
const PAUSE_MAX = 2.5 * SECOND;

/** A trial has two requests, and a few that prepare them. */
const TRIAL_REQUESTS_MAX = 4;

const TONES: Readonly<Record<ClientRequest["outcome"], Tone>> = {
  served: "served",
  rejected: "warn",
  failed: "failed",
};

type Request = Pick<ClientRequest, "got" | "outcome" | "sent">;

/** Returns a lane with all requests at the times when they were sent, and one for each request of a story's trial. */
export function requestLanes(
  timeline: Timeline,
  story: Story | undefined,
  barsMax: number,
): Lane[] {
  const own = requestsOf(timeline);
  const all = own.length > 0 ? own : requestsToEtcd(timeline);
  if (all.length === 0) return [];
  const bars = [...requestBars(all), ...silences(timeline, all)].sort((a, b) => a[0] - b[0]);
  const lane = (name: string, some: readonly Bar[]): Lane => ({
    name,
    group: "cluster",
    bars: some,
    isPlain: false,
  });
  return [
    lane("requests", simplified(bars, barsMax)),
    ...(story === undefined ? [] : ofTrial(timeline, story)).map(
      ({ ended, got, outcome, sent, text }, i) =>
        lane(`request ${i + 1}`, [
          [sent, ended, outcome === "served" ? "member" : TONES[outcome], `${text} got ${got}`],
        ]),
    ),
  ];
}

/** One bar for each series of requests with the same outcome. */
export function requestBars(requests: readonly Request[]): Bar[] {
  const bars: Bar[] = [];
  for (let first = 0, next = 1; first < requests.length; first = next++) {
    const { got, outcome, sent } = requests[first] as Request;
    let [last, isAlike] = [sent, true];
    for (; requests[next]?.outcome === outcome; next++) {
      const other = requests[next] as Request;
      if (other.sent - last > PAUSE_MAX) break;
      [last, isAlike] = [other.sent, isAlike && other.got === got];
    }
    const words = outcome === "served" ? "served" : isAlike ? `got ${got}` : outcome;
    bars.push([sent, last, TONES[outcome], `${counted(next - first, "request")} ${words}`]);
  }
  return bars;
}

/**
 * The times in which the built-in client had no success. A log lacks the requests that were refused or got no reply, and the
 * failures of other protocols than HTTP.
 */
export function silences(timeline: Timeline, requests: readonly Request[]): Bar[] {
  const scenario = fieldsOf(timeline.header.origin.scenario);
  const workload = fieldsOf(scenario.workload);
  // A trial pauses on purpose, and a rehearsal records each failure.
  if (workload.trial !== undefined || scenario.rehearsal !== undefined) return [];
  const [audit] = facts(timeline, ["program.audited"]);
  const isUnavailable = audit?.data.outcome === "unavailable";
  // After this time the client waits for its servers to recover, unless they never do.
  const until = numberOf(workload, "auditAt");
  const faults = timeline.chronicle.faults.map(({ from }) => from);
  return requests.flatMap(({ sent }, i): Bar[] => {
    const next = requests[i + 1]?.sent;
    const isLast = next === undefined && isUnavailable;
    const to: Micros = isLast ? audit.at : Math.min(next ?? until, until);
    const isStruck = isLast || faults.some((from) => from >= sent - PAUSE_MAX && from < to);
    return to - sent > PAUSE_MAX && isStruck
      ? [[sent + 1, isLast ? to : to - 1, isLast ? "failed" : "warn", "none is served"]]
      : [];
  });
}

/** Those of a scenario's clients. There may be a million, so only their kinds and times are read. */
function requestsToEtcd(timeline: Timeline): Request[] {
  const kinds = [
    ["client.returned", "served"],
    ["client.unknown", "failed"],
  ] as const;
  const all: Request[] = [];
  for (const [kind, outcome] of kinds) {
    for (let i = timeline.ofKind(-1, kind, 1); i >= 0; i = timeline.ofKind(i, kind, 1))
      all.push({ sent: timeline.store.at(i), outcome, got: "no result" });
  }
  return all.sort((a, b) => a.sent - b.sent);
}

/** The requests that were under way during the faults of a trial. */
function ofTrial(timeline: Timeline, { problem, steps }: Story): ClientRequest[] {
  if (problem?.kind !== "property" || !timeline.store.kinds.includes("program.trial")) return [];
  const times = steps.filter(({ role }) => role !== "loss").map(({ at }) => at);
  const [from, to] = [Math.min(...times), Math.max(...times)];
  return requestsOf(timeline)
    .filter(({ ended, sent }) => ended > from && sent <= to)
    .slice(0, TRIAL_REQUESTS_MAX);
}
