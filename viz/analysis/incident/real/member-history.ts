import { countWhile, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { compareNames, type LoggedKind, numberOf, textOf } from "../../../../core/view/index.js";
import { cached, facts, type LoggedFact, type Span, type Timeline } from "../../timeline/index.js";
import type { Members } from "../members.js";

/** A time in which a member did not run. Starts that fail or hang before it serves don't end it. */
export interface Downtime extends Span {
  readonly host: string;
  /** Its stop, or its addition if it had never run. */
  readonly fact: LoggedFact;
  /** That fact, and the end of each later life. */
  readonly ends: LoggedFact[];
  readonly failures: LoggedFact<"etcd.failed">[];
}

/** A time in which a running member had no leader. */
export interface Leaderless extends Span {
  readonly host: string;
  readonly fact: LoggedFact;
  readonly campaigns: LoggedFact[];
  /** The role with which it followed a leader again. */
  end: LoggedFact | null;
}

/** A time without a quorum. */
export interface Outage extends Span {
  readonly fact: LoggedFact<"cluster.quorum">;
  /** Whether enough members ran, and elected a leader soon. */
  readonly isElection: boolean;
}

export const endOf = ({ to }: Span): Micros => to ?? Number.POSITIVE_INFINITY;

/** Whether two spans overlap, or are at most `gap` apart. */
export const touch = (a: Span, b: Span, gap = 0): boolean =>
  a.from <= endOf(b) + gap && b.from <= endOf(a) + gap;

/** Joins spans that touch into groups, in order of time. */
export function grouped<Item extends Span>(
  items: readonly Item[],
  gap: Micros,
): (Span & { items: Item[] })[] {
  const groups: (Span & { items: Item[] })[] = [];
  for (const item of items.toSorted((a, b) => a.from - b.from)) {
    const last = groups.at(-1);
    if (last === undefined || !touch(last, item, gap))
      groups.push({ from: item.from, to: item.to, items: [item] });
    else {
      last.items.push(item);
      last.to = last.to === null || item.to === null ? null : Math.max(last.to, item.to);
    }
  }
  return groups;
}

export const distinct = (names: readonly string[]): string[] =>
  [...new Set(names)].filter((name) => name !== "").sort(compareNames);

export const peerOf = ({ data }: LoggedFact): string =>
  textOf(data, "peer") || textOf(data, "from");

function countBefore(sorted: readonly LoggedFact[], at: Micros): number {
  return countWhile(sorted.length, (i) => (sorted[i]?.at ?? at) < at);
}

/** What the members of a log went through, from the facts that members report themselves. */
export class History {
  readonly downtimes: Downtime[] = [];
  readonly leaderless: Leaderless[] = [];
  readonly outages: Outage[] = [];
  /** All members, also those that were added or removed. */
  readonly members: string[] = [];
  /** The election timeout. */
  readonly timeout: Micros;
  readonly #facts = new Map<string, readonly LoggedFact[]>();
  readonly #unnamed = new Set<string>();
  readonly #logs = new Map<string, Span>();

  private constructor(readonly timeline: Timeline) {
    const timeouts = this.all("etcd.started", "cluster.quorum").map(({ data }) =>
      numberOf(data, "electionTimeoutMs"),
    );
    this.timeout = (timeouts.find((ms) => ms > 0) ?? 1_000) * 1_000;
    for (const { kind, host, at } of this.all("log.began", "log.ended")) {
      this.#logs.set(host, {
        from: this.#logs.get(host)?.from ?? at,
        to: kind === "log.ended" ? at : null,
      });
    }
    this.#readMembers();
    this.#readRoles();
    for (const fact of this.all("cluster.quorum")) {
      const open = this.outages.findLast(
        (outage) => outage.fact.data.cluster === fact.data.cluster,
      );
      if (fact.fields.is === "lost")
        this.outages.push({
          from: fact.at,
          to: null,
          fact,
          isElection: fact.fields.election,
        });
      else if (open !== undefined) open.to = fact.at;
    }
  }

  static readonly of: (timeline: Timeline) => History = cached((timeline) => new History(timeline));

  all<Kind extends LoggedKind>(...kinds: readonly Kind[]): readonly LoggedFact<Kind>[] {
    const found = this.#facts.getOrInsertComputed(kinds.join(), () => [
      ...facts(this.timeline, kinds),
    ]);
    // The key of a list is its kinds.
    return found as readonly LoggedFact<Kind>[];
  }

  /** The facts of some kinds in a span, widened on both sides by `margin`. */
  within<Kind extends LoggedKind>(
    span: Span,
    margin: Micros,
    ...kinds: readonly Kind[]
  ): LoggedFact<Kind>[] {
    const all = this.all(...kinds);
    return all.slice(
      countBefore(all, span.from - margin),
      countBefore(all, endOf(span) + margin + 1),
    );
  }

  /** When the log of a host begins and ends; null if it has none. */
  logOf(host: string): Span | null {
    return this.#logs.get(host) ?? null;
  }

  /** Leaves out members whose host the logs don't name. */
  hostsAmong(members: readonly string[]): string[] {
    return distinct(members).filter(
      (name) => this.members.includes(name) && !this.#unnamed.has(name),
    );
  }

  isDown(host: string, span: Span): boolean {
    return this.downtimes.some((down) => down.host === host && touch(down, span));
  }

  /** Whether a member was away at a time, and has since come back or been removed. The complaints that ended with that are over. */
  wasMemberAway(at: Micros): boolean {
    const moment = { from: at - PROBE_MAX, to: at + SECOND };
    const isOver = this.downtimes.some((down) => down.to !== null && touch(down, moment));
    return isOver && this.timeline.duration - at > PROBE_MAX;
  }

  /** A time of repeated reports lasts if the logs end before the next one is due. */
  lasting({ from, to }: Span): Span {
    const isOpen = to === null || (to - from > SECOND && this.timeline.duration - to < PROBE_MAX);
    return { from, to: isOpen ? null : to };
  }

  /** The voters at the end of the logs. They count as alive only if one of them shows that it still has a leader. */
  membersAtEnd(): Members {
    const changes = this.all("etcd.member-added", "etcd.member-promoted", "etcd.member-removed");
    const last = new Map(changes.map((fact) => [textOf(fact.data, "name"), fact]));
    const voters = [...last].flatMap(([name, { kind, data }]) =>
      kind === "etcd.member-removed" || data.learner === true ? [] : name,
    );
    // A list that may be incomplete has at least three.
    while (changes.some(({ data }) => data.isWhole === false) && voters.length < 3) voters.push("");
    const away = [...this.downtimes, ...this.leaderless].filter(({ to }) => to === null);
    const running = distinct(voters).filter((name) => !away.some(({ host }) => host === name));
    const isShown = running.some(
      (name) => (this.logOf(name)?.to ?? -LOOP_MAX) > this.timeline.duration - LOOP_MAX,
    );
    return { voters, alive: isShown ? running : [], needed: Math.floor(voters.length / 2) + 1 };
  }

  #readMembers(): void {
    const last = new Map<string, Downtime>();
    const serving = new Set<string>();
    const removals = new Map<string, Micros>();
    const begin = (
      host: string,
      fact: LoggedFact<"etcd.member-added" | "etcd.failed" | "etcd.stopped">,
    ): Downtime => {
      const before = last.get(host);
      // A start that did not lead to service is part of the downtime before it.
      const isSame =
        before !== undefined && !serving.has(host) && fact.at - endOf(before) < LOOP_MAX;
      const down: Downtime = isSame
        ? before
        : { host, from: fact.at, to: null, fact, ends: [], failures: [] };
      if (!isSame) this.downtimes.push(down);
      down.to = null;
      down.ends.push(fact);
      last.set(host, down);
      serving.delete(host);
      return down;
    };
    const end = (host: string, at: Micros): void => {
      const down = last.get(host);
      if (down?.to === null) down.to = at;
    };
    for (const fact of this.all(...LIFE)) {
      const { kind, host, data, fields, at } = fact;
      const name = textOf(data, "name");
      if (kind === "etcd.member-added") {
        if (!this.members.includes(name)) this.members.push(name);
        if (data.isHost === false) this.#unnamed.add(name);
        if (!fields.initial && !fields.learner) {
          last.delete(name);
          begin(name, fact);
        }
      } else if (kind === "etcd.member-removed") {
        removals.set(name, at);
        end(name, at);
      } else if (kind === "etcd.started") {
        end(host, at);
        if ("seenBy" in data || last.get(host)?.fact.kind === "etcd.member-added")
          serving.add(host);
      } else if (kind === "etcd.ready") serving.add(host);
      else if (kind === "etcd.failed") begin(host, fact).failures.push(fact);
      else if (fields.reason !== "failed") begin(host, fact);
    }
    for (const [host, down] of last) {
      const since = { from: endOf(down), to: null };
      const signs = this.within(since, 0, "etcd.role", "etcd.peer-reached");
      const isShown = signs.some(
        (sign) => (sign.kind === "etcd.role" ? sign.host : peerOf(sign)) === host,
      );
      const hasJoined = isShown || serving.has(host) || removals.has(host);
      if (!hasJoined && this.timeline.duration - since.from > START_MAX) down.to = null;
    }
    // A member ends when it is removed, perhaps a moment before the others say so.
    for (const down of this.downtimes) {
      const removal = removals.get(down.host);
      if (
        removal === undefined ||
        down.from < removal - REMOVAL_MAX ||
        down.fact.kind === "etcd.member-added"
      )
        continue;
      down.failures.splice(0, down.failures.filter(({ at }) => at < removal + REMOVAL_MAX).length);
      if (down.failures.length === 0 && down.from < removal + REMOVAL_MAX) down.to = down.from;
    }
  }

  #readRoles(): void {
    const open = new Map<string, Leaderless>();
    /** raft logs a campaign just before the role that goes with it. */
    const begun = new Map<string, LoggedFact>();
    for (const fact of this.all("etcd.role", "etcd.stopped", "raft.election-started")) {
      const { kind, host, data, at } = fact;
      const span = open.get(host);
      const campaign = begun.get(host);
      begun.delete(host);
      if (kind === "raft.election-started") {
        if (span === undefined) begun.set(host, fact);
        else span.campaigns.push(fact);
      } else if (kind === "etcd.stopped" || data.lead !== "") {
        if (span !== undefined) [span.to, span.end] = [at, kind === "etcd.role" ? fact : null];
        open.delete(host);
      } else if (span === undefined) {
        const time = {
          host,
          from: at,
          to: null,
          fact,
          campaigns: campaign === undefined ? [] : [campaign],
          end: null,
        };
        this.leaderless.push(time);
        open.set(host, time);
      }
    }
  }
}

const LIFE = [
  "etcd.started",
  "etcd.ready",
  "etcd.failed",
  "etcd.stopped",
  "etcd.member-added",
  "etcd.member-removed",
] as const;

/** A member that has run for longer has served, whether or not the log has that line. */
const LOOP_MAX = 60 * SECOND;

/** After this time, etcd itself warns that its database is not open yet. */
export const START_MAX = 10 * SECOND;

const REMOVAL_MAX = 2 * SECOND;

/** Members probe an unhealthy peer every five seconds, so a report may come this long after the peer is back. */
export const PROBE_MAX = 6 * SECOND;
