import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import type { LoggedFact, Span } from "../../../timeline/index.js";
import {
  type Downtime,
  distinct,
  endOf,
  grouped,
  type History,
  type Leaderless,
  PROBE_MAX,
  peerOf,
  touch,
} from "../member-history.js";

function cached<Value>(find: (history: History) => Value): (history: History) => Value {
  const values = new WeakMap<History, Value>();
  return (history) => values.getOrInsertComputed(history, find);
}

/** A new member has this long to start. */
const JOIN_MAX = 10 * SECOND;

/** Downtimes that nobody planned. A member that is stopped and comes back, or is removed, is maintenance. */
export const unplannedDowntimes = cached(findUnplanned);

function findUnplanned(history: History): Downtime[] {
  return history.downtimes.filter(({ fact, failures, from, to }) => {
    if (failures.length > 0) return true;
    if (fact.kind === "etcd.member-added")
      return to === null && history.timeline.duration - from > JOIN_MAX;
    return to !== from && (to === null || fact.data.reason !== "stopped");
  });
}

/** The times in which a member had no leader, although the cluster may have had one. */
export const lonelyTimes = cached(findLonelyTimes);

function findLonelyTimes(history: History): Leaderless[] {
  const { timeout, outages, timeline } = history;
  const [formed] = history.all("etcd.role").filter(({ data }) => data.lead !== "");
  return history.leaderless.filter(({ fact, from, to, campaigns, end }) => {
    const isStart = history
      .within({ from, to: from }, 5 * SECOND, "etcd.started")
      .some(({ host, fields }) => {
        return host === fact.host && !fields.running;
      });
    if (campaigns.length < (isStart ? 2 : 1)) return false;
    // The first election of a new cluster waits for its members.
    if (isStart && end !== null && formed !== undefined && end.at - formed.at < timeout)
      return false;
    const last = to ?? timeline.duration;
    const shared = outages.reduce(
      (sum, outage) =>
        sum + Math.max(0, Math.min(last, endOf(outage)) - Math.max(from, outage.from)),
      0,
    );
    if (to === null && shared === 0) return true;
    // An ordinary election ends within a round trip of the campaign that wins it.
    return last - from - shared > timeout && (campaigns.length > 1 || !isElected(history, end));
  });
}

/** Whether a member has found its leader in an election, and not one that the others had before. */
function isElected(history: History, end: LoggedFact | null): boolean {
  if (end === null) return false;
  const votes = history.within({ from: end.at, to: end.at }, SECOND, "raft.vote-cast");
  return (
    end.data.role === "leader" ||
    votes.some(({ host, data }) => host === end.host && data.term === end.data.term)
  );
}

/** The times from the start of a member to its first role. Its port is open meanwhile, but does not reply. */
const startTimes = cached((history) => {
  const times: (Span & { readonly host: string })[] = [];
  const open = new Map<string, Span>();
  for (const { kind, host, at, data } of history.all("etcd.started", "etcd.role", "etcd.stopped")) {
    const time = open.get(host);
    if (time !== undefined) time.to = at;
    open.delete(host);
    if (kind !== "etcd.started" || data.running === true) continue;
    const start = { host, from: at, to: at };
    times.push(start);
    if (!("seenBy" in data)) open.set(host, start);
  }
  return times;
});

type Miss = LoggedFact<"etcd.peer-unreachable">;

/** Reports that a member did not get through to a running one. A member that is down or starting does not count. */
function missesIn(history: History, span: Span, isMeant: (fact: Miss) => boolean): Miss[] {
  return history.within(span, 0, "etcd.peer-unreachable").filter((fact) => {
    const before = { from: fact.at - PROBE_MAX, to: fact.at };
    if (!isMeant(fact) || history.isDown(peerOf(fact), before)) return false;
    return !startTimes(history).some((time) => time.host === peerOf(fact) && touch(time, before));
  });
}

export const timeoutsIn = (history: History, span: Span): Miss[] =>
  missesIn(history, span, isTimeout);

/** The name of a pod that is down does not resolve either, which says nothing. */
export const failedLookupsIn = (history: History, span: Span): Miss[] =>
  missesIn(history, span, ({ fields }) => fields.how === "no-such-host");

/** The refusals of peers that had run, and that nothing shows to have ended. A single one may come from a restart. */
export function refusalsIn(history: History, span: Span): Miss[] {
  const all = missesIn(history, span, ({ fields }) => fields.how === "refused");
  return distinct(all.map(peerOf)).flatMap((peer) => {
    const own = all.filter((fact) => peerOf(fact) === peer);
    // The members of a new cluster start one after the other.
    const start = history.all("etcd.started").find(({ host }) => host === peer);
    const times = own
      .filter(({ at }) => at >= (start?.at ?? Number.POSITIVE_INFINITY))
      .map((fact) => ({ from: fact.at, to: fact.at, fact }));
    return grouped(times, EPISODE_GAP).flatMap((time) =>
      endOf(time) - time.from > SECOND ? time.items.map(({ fact }) => fact) : [],
    );
  });
}

/** Failed TLS handshakes. One or two without TLS were a `curl` by hand, perhaps on the host of a member: a peer tries every second. */
export function handshakesIn(
  history: History,
  span: Span,
  margin: Micros = 0,
): LoggedFact<"etcd.certificate-refused">[] {
  const isPlain = ({ data }: LoggedFact) => data.problem === "not-tls";
  const isRepeated = history.all("etcd.certificate-refused").filter(isPlain).length > 2;
  return history
    .within(span, margin, "etcd.certificate-refused")
    .filter((fact) => isRepeated || !isPlain(fact));
}

/** The failures of connections between members whose error names a cause. */
export const namedErrorsIn = (history: History, span: Span): LoggedFact[] => [
  ...failedLookupsIn(history, span),
  ...handshakesIn(history, span).filter(isAmongMembers),
];

/** Whether a failed handshake may be that of any caller, and so matters only if it is repeated. */
export const isOfAnyCaller = (fact: LoggedFact<"etcd.certificate-refused">): boolean =>
  !isAmongMembers(fact) &&
  (fact.data.isClient === true || /^(?:not-tls|other)$/.test(fact.fields.problem));

export const isAmongMembers = (fact: LoggedFact): boolean =>
  peerOf(fact) !== "" && peerOf(fact) !== fact.host;

export const isTimeout = ({ fields }: Miss): boolean =>
  fields.how === "silent" || fields.how === "no-route";

/** The heartbeats that were so late that the followers had to give up their leader. */
export const stallsIn = (history: History, span: Span): LoggedFact<"etcd.heartbeat-late">[] =>
  history
    .within(span, 0, "etcd.heartbeat-late")
    .filter(({ fields }) => fields.by > history.timeout);

/** Requests that get stuck for less than this are part of every election and restart. */
const STUCK_MIN = 10 * SECOND;

/** The times in which the requests of a member were stuck all along. */
export function stuckTimes(history: History, span: Span): Symptom[] {
  const stuck = history.within(span, 0, "etcd.request-stuck");
  return distinct(stuck.map(({ host }) => host)).flatMap((host) => {
    const own = stuck
      .filter((fact) => fact.host === host)
      .map((fact) => ({ from: fact.at, to: fact.at, fact }));
    return grouped(own, 5 * SECOND).flatMap(({ from, to, items: [first] }) =>
      first === undefined || (to ?? from) - from < STUCK_MIN
        ? []
        : [{ sort: "stuck" as const, host, from, to, fact: first.fact }],
    );
  });
}

/** A sign that a running member took no part in its cluster. */
interface Symptom extends Span {
  readonly sort: "stall" | "leaderless" | "unreached" | "stuck";
  readonly host: string;
  readonly fact: LoggedFact;
}

/** A time in which some running members took no part in their cluster. */
export interface Episode extends Span {
  readonly sort: Symptom["sort"];
  readonly hosts: readonly string[];
}

/** Peers probe each other at least this often while they are unhealthy. */
const EPISODE_GAP: Micros = 15 * SECOND;

/** Groups the symptoms by time. The most telling sort says who was affected, since a member that is cut off blames all others. */
export const episodesOf = cached(findEpisodes);

function findEpisodes(history: History): Episode[] {
  const whole = { from: 0, to: null };
  const isExplained = (span: Span) =>
    history.outages.some((outage) => !outage.isElection && touch(outage, span));
  const symptoms: Symptom[] = [
    ...stallsIn(history, whole).map((fact): Symptom => {
      return {
        sort: "stall",
        host: fact.host,
        from: Math.max(0, fact.at - fact.fields.by),
        to: fact.at,
        fact,
      };
    }),
    ...lonelyTimes(history).map((span): Symptom => ({ ...span, sort: "leaderless" })),
    ...[timeoutsIn, failedLookupsIn, refusalsIn]
      .flatMap((find) => find(history, whole))
      .map((fact): Symptom => {
        return { sort: "unreached", host: peerOf(fact), from: fact.at, to: fact.at, fact };
      }),
    ...stuckTimes(history, whole),
  ].filter((symptom) => symptom.sort === "leaderless" || !isExplained(symptom));
  return grouped(symptoms, EPISODE_GAP).flatMap(({ items }) => {
    const sort = SORTS.find((each) => items.some((item) => item.sort === each)) ?? "stuck";
    const main = items.filter((item) => item.sort === sort);
    const hosts =
      sort === "unreached"
        ? unreachedOf(main.map(({ fact }) => fact))
        : distinct(main.map(({ host }) => host));
    const own = sort === "unreached" ? items.filter(({ host }) => hosts.includes(host)) : main;
    const [span] = grouped(own, Number.POSITIVE_INFINITY);
    if (span === undefined) return [];
    return [
      {
        sort,
        hosts,
        ...(sort === "unreached"
          ? untilReached(history, hosts, span)
          : { from: span.from, to: span.to }),
      },
    ];
  });
}

const SORTS = ["stall", "leaderless", "unreached", "stuck"] as const;

/** The member that is at one end of every link that timed out; else all that were not reached. */
function unreachedOf(reports: readonly LoggedFact[]): string[] {
  const peers = distinct(reports.map(peerOf));
  const common = peers.filter((peer) =>
    reports.every((fact) => peerOf(fact) === peer || fact.host === peer),
  );
  // Both ends of a cut link notice it at about the same time. One that does much later was not executing.
  const noticed = (host: string) => reports.find((fact) => fact.host === host)?.at ?? 0;
  const late = common.filter((host) =>
    common.some((other) => noticed(host) - noticed(other) > PROBE_MAX),
  );
  return [late, common].find(({ length }) => length > 0) ?? peers;
}

/** A connection times out some seconds after the last reply, and says when it is back. */
function untilReached(history: History, hosts: readonly string[], { from, to }: Span): Span {
  const after = { from: to ?? from, to: (to ?? from) + 2 * EPISODE_GAP };
  const back = history
    .within(after, 0, "etcd.peer-reached")
    .find((fact) => hosts.includes(peerOf(fact)));
  return back === undefined ? history.lasting({ from, to }) : { from, to: back.at };
}
