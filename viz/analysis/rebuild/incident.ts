import { MINUTE, type Micros, SECOND } from "../../../core/kernel/index.js";
import { compareNames, numberOf, textOf } from "../../../core/view/index.js";
import { type Problem, quorumOutages, storyOf } from "../incident/index.js";
import { facts, type Span, type Timeline } from "../timeline/index.js";
import { absences, type Disturbance, type Outage, separation } from "./disturbances.js";

/** An outage of a real etcd cluster, with all that a scenario needs. Times are those of the real logs. */
export interface Incident extends Outage {
  readonly sentence: string;
  readonly version: string;
  readonly heartbeat: Micros;
  readonly hasPreVote: boolean;
  /** The part of the logs that is rebuilt: from the first disturbance to some time after the outage. */
  readonly window: Readonly<Span> & { readonly to: Micros };
  /** How long the outage lasted within the window. */
  readonly lasted: Micros;
  /** In order of time, and cut to the window. */
  readonly disturbances: readonly Disturbance[];
  /** Who led when disturbances began, each with the time at which it should take over. */
  readonly leaders: readonly { readonly at: Micros; readonly host: string }[];
  /** What the logs do not show. */
  readonly assumptions: readonly string[];
}

/** A fault that began more election timeouts than this before an outage begins here. */
const LEAD = 12;

/** Only the beginning of a longer outage is rebuilt. */
const OUTAGE_MAX = 10 * MINUTE;

const MEMBERS_MAX = 9;

/** How much a simulated outage may differ from the real one. The logs show its beginning only within two election timeouts. */
export const slackOf = ({ electionTimeout, lasted }: Incident): Micros =>
  Math.max(2 * electionTimeout, lasted / 4);

/** Returns the incident of the longest outage of a problem with the quorum or the leader, or else why it cannot be rebuilt. */
export function incidentOf(timeline: Timeline, problem: Problem): Incident | string {
  const length = ({ from, to }: Span) => (to ?? timeline.duration) - from;
  const main = problem.spans.reduce((best, span) => (length(span) > length(best) ? span : best));
  const starts = [...facts(timeline, ["etcd.started"])];
  const named =
    problem.kind === "quorum" ? problem.names : (quorumOutages(timeline)[0]?.members ?? []);
  const members = [...new Set(named.length > 0 ? named : starts.map(({ host }) => host))].sort(
    compareNames,
  );
  if (members.length === 0 || members.length > MEMBERS_MAX)
    return `the logs show ${members.length} members, and a rebuilt cluster has 1 to ${MEMBERS_MAX}`;

  const assumptions: string[] = [];
  const logged = (field: string) => {
    const known = starts.filter(({ data }) => !["", "0"].includes(textOf(data, field)));
    return (known.findLast(({ at }) => at <= main.from) ?? known[0])?.data ?? {};
  };
  const ms = (field: string) => numberOf(logged(field), field) * 1_000;
  const electionTimeout = ms("electionTimeoutMs") || SECOND;
  if (ms("electionTimeoutMs") === 0)
    assumptions.push("The election timeout is etcd's default of 1 s.");
  const version = /^\d+\.\d+/.exec(textOf(logged("version"), "version"))?.[0];
  if (version === undefined) assumptions.push("The version of etcd is 3.5.");
  const roles = [...facts(timeline, ["etcd.role"])];
  const seen =
    roles.find(({ fields }) => fields.role === "pre-candidate") ??
    roles.find(({ fields }) => fields.role === "candidate");
  const setting = logged("preVote").preVote;
  const hasPreVote =
    typeof setting === "boolean"
      ? setting
      : seen === undefined
        ? Number(version ?? 3.5) >= 3.5
        : seen.fields.role === "pre-candidate";

  const outage = { ...main, members, electionTimeout };
  const story = storyOf(timeline, problem);
  const absent = absences(timeline, outage);
  const apart = separation(timeline, outage, story.rootCause, absent);
  for (const { words } of apart)
    assumptions.push(`The times of ${words} are inferred from the roles of the members.`);
  const earliest = main.from - LEAD * electionTimeout;
  const over = Math.min(main.to ?? timeline.duration, main.from + OUTAGE_MAX);
  const changes = [...facts(timeline, ["etcd.member-added", "etcd.member-removed"])];
  if (changes.some(({ at, data }) => data.initial !== true && at > earliest && at <= over))
    return "members were added or removed at that time, which is not rebuilt";
  // A member that was back well before the outage, or before the cluster had formed, has no part in it.
  const formed = Math.min(timeline.chronicle.reigns[0]?.from ?? 0, main.from - 2 * electionTimeout);
  const recent = Math.max(formed, main.from - 4 * electionTimeout);
  const disturbances = [...absent, ...apart]
    .filter(({ from, to }) => from < over && (to === null || to > recent))
    .map((one) => ({ ...one, from: Math.max(one.from, earliest) }))
    .sort((a, b) => a.from - b.from);
  const [first] = disturbances;
  if (first === undefined || first.from > main.from + 2 * electionTimeout) {
    const { kind } = story.rootCause;
    return kind === "unknown"
      ? "the logs do not show what began it"
      : `the simulator has no fault for ${kind}`;
  }
  const leaders: { at: Micros; host: string }[] = [];
  for (const { from } of disturbances) {
    const leader = timeline.at(timeline.seekTime(from - electionTimeout / 2)).leader;
    if (leader === null || !members.includes(leader.host) || leader.host === leaders.at(-1)?.host)
      continue;
    // An operator needs some seconds to find the leader and move it.
    const early = from - 4 * Math.max(SECOND, electionTimeout);
    leaders.push({
      at: from === first.from ? early : Math.max(early, leader.since),
      host: leader.host,
    });
  }
  if ((leaders[0]?.at ?? first.from) >= first.from)
    assumptions.push("Any member may have led when the first fault began.");
  // An outage that the logs do not see end is compared up to there, and one that ended gets time to last longer.
  const end =
    over === main.to ? over + Math.max(8 * electionTimeout, (over - main.from) / 2) : over;
  return {
    ...outage,
    sentence: story.sentence,
    version: version ?? "3.5",
    hasPreVote,
    heartbeat: ms("heartbeatMs") || electionTimeout / 10,
    window: { from: first.from, to: end },
    lasted: over - main.from,
    disturbances,
    leaders,
    assumptions,
  };
}
