import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import { type Fields, numberOf, textOf } from "../../../../../core/view/index.js";
import type { Finding, Pass } from "../../program.js";
import { append, byTime, isOfEtcd } from "./row.js";
import { electionTimeoutOf } from "./timeout.js";

/** Clients hardly notice a shorter gap, such as that of a handover. */
const OUTAGE_MIN = SECOND;

/** An election with some split votes takes at most so many election timeouts. */
const ELECTION_MAX = 4;

/**
 * Derives `cluster.quorum`, since no line says that the quorum is lost. A cluster has it while a leader is in office, and
 * most voters run and follow it. A time without it is reported only if the logs prove it: one member's log may only show that
 * this member was cut off.
 */
export const deriveQuorum: Pass = (findings) => {
  const ofEtcd = findings.facts.filter(isOfEtcd);
  if (ofEtcd.length === 0) return findings;
  const timeout = electionTimeoutOf(ofEtcd);
  const derived = [...clustersOf(ofEtcd)].flatMap(([cluster, facts]) =>
    new Quorum(cluster, facts, timeout.micros).derive(),
  );
  const assumed = derived.length > 0 && timeout.assumed !== "" ? [timeout.assumed] : [];
  return {
    ...findings,
    facts: [...findings.facts, ...derived].sort(byTime),
    assumed: [...findings.assumed, ...assumed],
  };
};

/** The facts of each cluster. A member with a wrong cluster ID is a member of the others that doesn't take part. */
function clustersOf(facts: readonly Finding[]): Map<string, Finding[]> {
  const ids = new Map<string, string>();
  for (const { kind, host, data } of facts) {
    const id = textOf(data, kind === "etcd.started" ? "cluster" : "own");
    if (id !== "") ids.set(host, id);
  }
  const size = (id: string) => [...ids.values()].filter((each) => each === id).length;
  const [main = ""] = [...new Set(ids.values())].sort((a, b) => size(b) - size(a));
  const isOne = facts.some(({ kind }) => kind === "etcd.cluster-mismatch");
  const clusters = new Map<string, Finding[]>();
  for (const fact of facts) {
    const id = ids.get(fact.host || textOf(fact.data, "name")) ?? main;
    if (!isOne) append(clusters, id, fact);
    else if (id === main || fact.host === "") append(clusters, main, fact);
  }
  return clusters;
}

interface Outage {
  readonly from: Micros;
  readonly sign: Finding;
  /** Who led before; "" if that is not known. */
  readonly leader: string;
  /** Whether too few voters were left that could have had a leader. */
  isProven: boolean;
  /** Whether too few voters ran. */
  lacksVoters: boolean;
}

class Quorum {
  readonly #derived: Finding[] = [];
  readonly #voters = new Set<string>();
  /** Whether `#voters` has all. If not, there are at least three. */
  #isWhole = false;
  readonly #down = new Set<string>();
  /** Since when members have no leader. */
  readonly #leaderless = new Map<string, Micros>();
  readonly #starting = new Set<string>();
  /** The leader in office. Before the first election of the logs, its name and term may be unknown. */
  #reign: { readonly leader: string; readonly from: Micros } | null;
  #term = 0;
  /** The terms whose winner logged its election. */
  readonly #elections: ReadonlySet<number>;
  /** Handovers and orderly stops. */
  readonly #farewells: readonly Finding[];
  #outage: Outage | null = null;

  #voted = { term: -1, at: 0 };
  #steppedDownAt = Number.NEGATIVE_INFINITY;
  /** When the latest requests that got stuck were made. */
  #stuck: Micros[] = [];

  constructor(
    readonly cluster: string,
    readonly facts: readonly Finding[],
    readonly timeout: Micros,
  ) {
    this.#elections = new Set(
      facts.flatMap(({ data }) => (data.elected === true ? numberOf(data, "term") : [])),
    );
    this.#farewells = facts.filter(({ kind, data }) => {
      return (
        kind === "etcd.handover" ||
        kind === "raft.timeout-now-received" ||
        (kind === "etcd.stopped" && data.reason === "stopped")
      );
    });
    const named = facts.findIndex(
      ({ kind, data }) => kind === "etcd.role" && (data.lead !== "" || "was" in data),
    );
    const early = named < 0 ? facts : facts.slice(0, named);
    const first = facts[named]?.data ?? {};
    const isBorn =
      early.some(({ data }) => data.hasData === false) &&
      !early.some(
        ({ data }) => data.hasData === true || (data.initial === undefined && "peerUrls" in data),
      );
    const leader = textOf(first, "was") || (first.elected === true ? "" : textOf(first, "lead"));
    this.#reign =
      isBorn && !("was" in first) ? null : { leader, from: (facts[0]?.at ?? 0) - 2 * timeout };
  }

  derive(): Finding[] {
    let hasFormed = this.#reign !== null;
    for (const fact of this.facts) {
      this.#apply(fact);
      hasFormed ||= this.#reign !== null;
      if (hasFormed && fact.data.initial !== true) this.#judge(fact);
    }
    if (this.#outage?.isProven) this.#report(this.#outage, null);
    return this.#derived;
  }

  #apply(fact: Finding): void {
    const { kind, host, data, at } = fact;
    const name = textOf(data, "name");
    if (kind === "etcd.role") this.#changeRole(fact);
    else if (kind === "etcd.started") {
      this.#down.delete(host);
      if (data.running === true || "seenBy" in data) return;
      this.#starting.add(host);
      this.#leaderless.set(host, at);
      if (this.#reign?.leader === host && this.#term > 0) this.#depose(fact, at);
    } else if (kind === "etcd.ready") {
      this.#starting.delete(host);
      this.#leaderless.delete(host);
    } else if (kind === "etcd.stopped") {
      this.#down.add(host);
      if (this.#reign?.leader === host) this.#depose(fact, at);
    } else if (kind === "etcd.member-added") {
      if (data.learner !== true) this.#voters.add(name);
      if (data.initial === true) this.#isWhole = data.isWhole === true;
      else this.#down.add(name);
    } else if (kind === "etcd.member-promoted") this.#voters.add(name);
    else if (kind === "etcd.member-removed") {
      this.#voters.delete(name);
      if (this.#reign?.leader === name) this.#depose(fact, at);
    } else if (kind === "raft.quorum-lost") this.#steppedDownAt = at;
    else if (kind === "raft.vote-cast" && data.request === "MsgVote")
      this.#voted = { term: numberOf(data, "term"), at };
    else if (kind === "etcd.request-stuck")
      this.#stuck = [...this.#stuck.slice(-50), at - numberOf(data, "took")];
  }

  #changeRole(fact: Finding): void {
    const { host, data, at } = fact;
    const [lead, term] = [textOf(data, "lead"), numberOf(data, "term")];
    if (lead === "") {
      // With whole seconds, the votes for a leader may seem to follow its election.
      // A voter that only now enters the new term may lag further, and has lost no leader.
      const isLate = data.role === "follower" && !("was" in data) && host !== this.#reign?.leader;
      const lag = isLate ? 3 * OUTAGE_MIN : OUTAGE_MIN;
      if (this.#term > 0 && at - (this.#reign?.from ?? 0) < lag && term <= this.#term) return;
      if (!this.#leaderless.has(host)) this.#leaderless.set(host, at);
      if (this.#reign?.leader !== host || this.#starting.has(host)) return;
      const isAlone = at - this.#steppedDownAt < SECOND;
      this.#depose(fact, isAlone ? this.#silenceBefore(at, at - this.timeout / 2) : at);
      return;
    }
    // Terms begin again in a cluster that is restored from a snapshot.
    if (data.elected === true && term < this.#term && at - (this.#reign?.from ?? 0) > OUTAGE_MIN)
      this.#term = 0;
    // After a partition, heartbeats arrive from a leader that has long stepped down.
    if (term < this.#term || (term === this.#term && this.#reign === null)) return;
    // The line of the winner is the best mark of an election.
    if (term > this.#term && this.#elections.has(term) && data.elected !== true) return;
    const isWitnessed =
      this.#elections.has(term) ||
      (this.#voted.term === term && at - this.#voted.at < this.timeout);
    if (term > this.#term) {
      if (isWitnessed && this.#reign !== null) this.#depose(fact, this.#silenceBefore(at));
      // Members that were away don't know how long the others were without a leader.
      if (!isWitnessed && this.#outage?.isProven === false) this.#outage = null;
      if (
        isWitnessed &&
        this.#outage !== null &&
        at - this.#outage.from < ELECTION_MAX * this.timeout
      )
        this.#outage.isProven = true;
      if (isWitnessed) this.#leaderless.clear();
      this.#reign = { leader: lead, from: at };
      this.#term = term;
    }
    this.#leaderless.delete(host);
  }

  /**
   * When the leader was last heard. A member notices after one to two election timeouts, and a request that got stuck
   * meanwhile narrows that.
   */
  #silenceBefore(at: Micros, latest = at): Micros {
    if (this.#isHandover(at)) return at;
    const losses = [...this.#leaderless].filter(([host, since]) => {
      return at - since < 2.5 * this.timeout && !this.#down.has(host) && !this.#starting.has(host);
    });
    const noticed = Math.min(latest, ...losses.map(([, since]) => since));
    const stuck = this.#stuck.filter((made) => made > noticed - 2 * this.timeout);
    return Math.min(noticed - this.timeout, ...stuck);
  }

  /** A member that only votes sees no handover, but it sees that the old leader shuts down just afterwards. */
  #isHandover(at: Micros): boolean {
    return this.#farewells.some(({ kind, host, at: time }) => {
      return (
        Math.abs(time - at) < 2 * SECOND &&
        (kind !== "etcd.stopped" || host === this.#reign?.leader)
      );
    });
  }

  #depose(sign: Finding, from: Micros): void {
    this.#open(sign, Math.max(from, this.#reign?.from ?? from));
    this.#reign = null;
  }

  #open(sign: Finding, from: Micros): void {
    this.#outage ??= {
      from,
      sign,
      leader: this.#reign?.leader ?? "",
      isProven: false,
      lacksVoters: false,
    };
  }

  /** Opens or closes an outage after a fact. */
  #judge(fact: Finding): void {
    const size = this.#isWhole ? this.#voters.size : Math.max(3, this.#voters.size);
    const count = (isAway: (host: string) => boolean) => [...this.#voters].filter(isAway).length;
    const lacksVoters = 2 * count((host) => this.#down.has(host)) >= size;
    const isLost = 2 * count((host) => this.#down.has(host) || this.#leaderless.has(host)) >= size;
    if (
      isLost &&
      fact.kind === "etcd.role" &&
      this.#reign !== null &&
      !lacksVoters &&
      fact.data.lead === "" &&
      !this.#starting.has(fact.host)
    ) {
      this.#depose(fact, this.#silenceBefore(fact.at));
    } else if (isLost) this.#open(fact, fact.at);
    const outage = this.#outage;
    if (outage === null) return;
    outage.isProven ||= isLost;
    outage.lacksVoters ||=
      lacksVoters || (isLost && fact.kind === "etcd.started" && this.#starting.size > 1);
    if (isLost || this.#reign === null) return;
    const serves = count((host) => !this.#down.has(host) && !this.#starting.has(host)) > 0;
    // A member may run without the line that says so, but not for long.
    if (!serves && fact.at - this.#reign.from < 30 * SECOND) return;
    if (outage.isProven) this.#report(outage, fact);
    this.#outage = null;
  }

  #report({ from, sign, leader, lacksVoters }: Outage, end: Finding | null): void {
    if (end !== null && end.at - from < OUTAGE_MIN) return;
    // With whole seconds, a handover may seem to take one.
    if (end !== null && end.at - from < 2 * OUTAGE_MIN && !lacksVoters && this.#isHandover(from))
      return;
    const election = !lacksVoters && end !== null && end.at - from < ELECTION_MAX * this.timeout;
    const data: Fields = {
      cluster: this.cluster,
      members: [...this.#voters].sort(),
      isInferred: true,
    };
    const fact = { kind: "cluster.quorum", host: "" };
    this.#derived.push({
      ...sign,
      ...fact,
      at: from,
      data: { is: "lost", ...data, leader, election, electionTimeoutMs: this.timeout / 1_000 },
    });
    if (end !== null) this.#derived.push({ ...end, ...fact, data: { is: "held", ...data } });
  }
}
