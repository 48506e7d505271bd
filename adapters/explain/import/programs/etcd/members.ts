import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import { type Fields, textOf } from "../../../../../core/view/index.js";
import type { Finding, Pass } from "../../program.js";
import { Life } from "./life.js";
import { MEMBER } from "./names.js";
import { byTime, isEtcdUnit, isOfEtcd } from "./row.js";

/** Members that start within this time of the birth of their cluster are not late. */
const BIRTH_MAX = 60 * SECOND;

/**
 * Makes the facts of members what a run would have: each member starts, has roles and stops, also if it was killed and wrote
 * nothing, or has no log; and the history of the cluster that a member replays as it starts is not repeated.
 */
export const followMembers: Pass = (findings) => {
  const known = findings.facts.filter(({ kind }) => kind === MEMBER);
  if (known.length === 0) return findings;
  const sorted = findings.facts.filter(({ kind }) => kind !== MEMBER).sort(byTime);
  const facts: Finding[] = [];
  const lives = new Map<string, Life>();
  const logs = logsOf(sorted);
  for (const { host } of known) {
    if (!lives.has(host)) lives.set(host, new Life(host, logs.get(host) ?? null, facts));
  }
  const changes = new Changes(sorted);
  /** When each member last started without data. */
  const births = new Map<string, Micros>();
  for (const fact of sorted) {
    const { kind, host, data, at } = fact;
    const life = lives.get(host);
    if (life === undefined || !isOfEtcd(fact)) {
      facts.push(fact);
      if (kind === "host.down" || isEtcdUnit(fact)) life?.hostSays(fact);
      continue;
    }
    if (kind === "etcd.started" && data.hasData === false) births.set(host, at);
    if (/^etcd\.member-/.test(kind)) {
      if (!changes.isLive(fact)) continue;
      // With whole seconds, a new member may seem to start before it is added.
      const birth = kind === "etcd.member-added" ? births.get(textOf(data, "name")) : undefined;
      facts.push(birth !== undefined && at - birth <= SECOND ? { ...fact, at: birth - 1 } : fact);
      lives.get(textOf(data, "name"))?.changes(fact);
    } else if (life.writes(fact)) {
      if (kind === "etcd.started" && life.isBackUnseen) {
        for (const other of lives.values()) if (other !== life) other.overlooked(life);
      }
      const peer = lives.get(textOf(data, "peer") || textOf(data, "from"));
      const isEarly = peer?.hasRun === false && at - Math.max(...births.values()) < BIRTH_MAX;
      if (kind === "etcd.peer-unreachable" && !isEarly) peer?.isMissed(fact);
      else if (SIGNS_OF_PEER.includes(kind)) peer?.isReached(fact);
      else if (kind === "etcd.role") lives.get(textOf(data, "lead"))?.isFollowed(fact);
    }
  }
  for (const life of lives.values()) life.ends();
  const first = sorted.find(({ host }) => lives.has(host))?.at ?? 0;
  const initial = initialMembers(known, changes).map((fact) => ({ ...fact, at: first - 2 }));
  const running = initial.flatMap((fact) => lives.get(fact.host)?.wasRunning(fact) ?? []);
  const members = initial
    .filter(({ data }) => data.learner !== true)
    .map(({ host }) => host)
    .sort();
  const complete = (fact: Finding): Finding => {
    if (fact.kind !== "etcd.started") return fact;
    const member = textOf(fact.data, "member") || idOf(known, fact.host);
    return { ...fact, data: { ...fact.data, member, members } };
  };
  const listed = initial.map(({ host, ...fact }) => ({
    ...fact,
    host: "",
    kind: "etcd.member-added",
  }));
  return { ...findings, facts: [...listed, ...running, ...facts].map(complete).sort(byTime) };
};

/** Facts that show that the peer runs, even if it is refused. */
const SIGNS_OF_PEER = [
  "etcd.peer-reached",
  "raft.vote-received",
  "etcd.certificate-refused",
  "etcd.cluster-mismatch",
];

/** The time that the logs of each member cover. */
function logsOf(sorted: readonly Finding[]): Map<string, { from: Micros; to: Micros }> {
  const writers = new Set(sorted.filter(isOfEtcd).map(({ host }) => host));
  const logs = new Map<string, { from: Micros; to: Micros }>();
  for (const { host, at } of sorted) {
    if (writers.has(host)) logs.set(host, { from: logs.get(host)?.from ?? at, to: at });
  }
  return logs;
}

const idOf = (known: readonly Finding[], host: string): string =>
  textOf(known.find((fact) => fact.host === host && fact.data.member !== "")?.data ?? {}, "member");

/** The members that the cluster had when the logs began, one for each host. */
function initialMembers(known: readonly Finding[], changes: Changes): Finding[] {
  const isWhole = known.some(({ data }) => data.isWhole === true) || changes.hasList;
  const members = new Map<string, Finding>();
  for (const fact of known) {
    const id = textOf(fact.data, "member") || idOf(known, fact.host);
    if (!changes.isInitial(id, fact.host) || members.has(fact.host)) continue;
    const learner = changes.wasLearner(id, fact.data);
    const data: Fields = {
      member: id,
      name: fact.host,
      initial: true,
      isHost: fact.data.isHost,
      isWhole,
      learner,
    };
    members.set(fact.host, { ...fact, data });
  }
  return [...members.values()];
}

/**
 * The members whose log begins in the middle of a start, each with the line that shows it. A member that serves does not become ready,
 * is not added itself, and does not see two additions, or an addition and its own end, at once.
 */
function startsBeforeLog(sorted: readonly Finding[]): Map<string, Finding> {
  const starts = new Map<string, Finding>();
  const additions = new Map<string, Finding>();
  const decided = new Set<string>();
  for (const fact of sorted) {
    const { kind, host, data, at } = fact;
    if (decided.has(host)) continue;
    if (kind === "etcd.started" || kind === "etcd.ready") decided.add(host);
    const isAddition = kind === "etcd.member-added";
    const before = additions.get(host);
    const isBurst =
      before !== undefined && before.data.member !== data.member && at - before.at < SECOND / 10;
    const since = at - (before?.at ?? Number.NEGATIVE_INFINITY);
    const isReady = kind === "etcd.ready" && since < BIRTH_MAX;
    const hasFailed = kind === "etcd.failed" && since < SECOND / 10;
    if (isReady || hasFailed || (isAddition && (data.name === host || isBurst)))
      starts.set(host, fact);
    if (isAddition) additions.set(host, fact);
  }
  return starts;
}

/** Tells changes of membership from the history that a member replays between its start and its first service. */
class Changes {
  /** Whether a member has listed all members. */
  readonly hasList: boolean = false;
  readonly #live = new Map<string, Finding>();
  readonly #replayed = new Set<string>();

  constructor(sorted: readonly Finding[]) {
    const starting = startsBeforeLog(sorted);
    for (const fact of sorted) {
      const { kind, host, data } = fact;
      if (kind === "etcd.started") starting.set(host, fact);
      else if (kind === "etcd.ready") starting.delete(host);
      if (!/^etcd\.member-/.test(kind)) continue;
      const key = `${kind} ${textOf(data, "member")}`;
      const start = starting.get(host);
      const isForced = start?.data.forced === true && kind === "etcd.member-removed";
      if ((start !== undefined || data.isStored === true) && !isForced) {
        this.#replayed.add(key);
        this.hasList = true;
      } else if (!this.#live.has(key) && !this.#replayed.has(key)) this.#live.set(key, fact);
    }
  }

  /** Whether a fact is the first report of a change. */
  isLive(fact: Finding): boolean {
    return this.#live.get(`${fact.kind} ${textOf(fact.data, "member")}`) === fact;
  }

  isInitial(id: string, host: string): boolean {
    const removal = `etcd.member-removed ${id}`;
    if (this.#live.has(removal) && !this.#live.has(`etcd.member-added ${id}`)) return true;
    const isAdded = [...this.#live.values()].some(({ kind, data }) => {
      return (
        kind === "etcd.member-added" && (data.member === id || (id === "" && data.name === host))
      );
    });
    return !isAdded && !this.#replayed.has(removal);
  }

  wasLearner(id: string, { learner }: Fields): boolean {
    const promotion = `etcd.member-promoted ${id}`;
    return learner === true && (this.#live.has(promotion) || !this.#replayed.has(promotion));
  }
}
