import {
  chance,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  nextBetween,
} from "../../../../kernel/index.js";
import {
  type ClientReply,
  type EtcdConfig,
  type EtcdEffect,
  type EtcdFact,
  type EtcdState,
  type EtcdStimulus,
  etcd,
  type LogData,
  type PeerMessage,
  pendingWrites,
} from "../../../../models/etcd/index.js";
import { type Entry, entriesFrom, type LogIndex } from "../../../../models/raft/index.js";
import { Difference } from "../difference.js";

/** A member with its disk and its links. */
export interface TrialMember {
  readonly name: string;
  state: EtcdState;
  /** Counts the starts of its process. What was on its way to an earlier one is lost. */
  life: number;
  /** Whether all messages that it sends, or that others send to it, are lost. */
  isCutOff: boolean;
  readonly timers: Map<string, Micros>;
}

/** How messages between members travel. */
export interface Links {
  /** In parts per million. */
  readonly loss: number;
  /** Some messages take longer than `latency`, by up to this time. */
  readonly late: Micros;
}

export interface ClusterObserver {
  /** A client receives a reply. */
  replied(id: number, reply: ClientReply): void;
  stated(member: TrialMember, fact: EtcdFact): void;
  /** The first member has applied an entry. */
  applied(member: TrialMember, entry: Entry<LogData>): void;
}

const LATENCY: Micros = 2 * MILLISECOND;
const SYNC: Micros = 3 * MILLISECOND;
const LATE = 50_000;

/** Some etcd members that exchange messages directly, and the time in which everything happens. */
export class TrialCluster {
  readonly members: TrialMember[];
  now: Micros = 0;
  readonly #g: Generator;
  readonly #links: Links;
  readonly #observer: ClusterObserver;
  /** The last event comes first. */
  readonly #queue: { readonly at: Micros; readonly run: () => void }[] = [];
  readonly #byRaftId = new Map<number, TrialMember>();
  #applied: LogIndex = 0;

  constructor(
    g: Generator,
    configs: readonly EtcdConfig[],
    links: Links,
    observer: ClusterObserver,
  ) {
    this.#g = g;
    this.#links = links;
    this.#observer = observer;
    this.members = configs.map((config) => ({
      name: config.name,
      state: etcd.create(config),
      life: 0,
      isCutOff: false,
      timers: new Map(),
    }));
  }

  later(delay: Micros, run: () => void): void {
    const at = this.now + delay;
    let place = this.#queue.length;
    while (place > 0 && (this.#queue[place - 1]?.at ?? 0) <= at) place--;
    this.#queue.splice(place, 0, { at, run });
  }

  /** Runs until a condition holds, or nothing happens any more. */
  runUntil(isOver: () => boolean): void {
    while (!isOver()) {
      const next = this.#queue.pop();
      if (next === undefined) return;
      this.now = next.at;
      next.run();
    }
  }

  start(member: TrialMember): void {
    this.tell(member, { kind: "start" });
    const { run } = member.state;
    if (run !== null) this.#byRaftId.set(run.id, member);
  }

  /** Ends the process of a member. If it crashes, the disk has only some of what was not synced. */
  stop(member: TrialMember, how: "stop" | "crash"): void {
    if (member.state.run === null) return;
    const surviving = nextBelow(this.#g, pendingWrites(member.state.disk) + 1);
    this.tell(member, how === "stop" ? { kind: "stop" } : { kind: "crash", surviving });
    member.life++;
    member.timers.clear();
  }

  tell(member: TrialMember, stimulus: EtcdStimulus): void {
    const facts: EtcdFact[] = [];
    const effects: EtcdEffect[] = [];
    etcd.step(member.state, stimulus, this.now, { facts, effects });
    this.#observeLog(member);
    for (const fact of facts) {
      if (fact.kind === "etcd.stopped" && fact.panic === true) {
        throw new Difference(`${member.name} panics: ${fact.reason}`);
      }
      this.#observer.stated(member, fact);
    }
    for (const effect of effects) this.#perform(member, effect);
  }

  #observeLog(member: TrialMember): void {
    const run = member.state.run;
    if (run === null || run.stores.applied.index <= this.#applied) return;
    const entries = entriesFrom(run.node.log, this.#applied + 1, Number.POSITIVE_INFINITY);
    this.#applied = run.stores.applied.index;
    if (entries === "compacted") return;
    for (const entry of entries) {
      if (entry.index > this.#applied) return;
      this.#observer.applied(member, entry);
    }
  }

  #perform(member: TrialMember, effect: EtcdEffect): void {
    switch (effect.kind) {
      case "arm-timer": {
        const { timer, delay } = effect;
        const at = this.now + delay;
        member.timers.set(timer, at);
        this.later(delay, () => {
          if (member.timers.get(timer) !== at) return;
          member.timers.delete(timer);
          this.tell(member, { kind: "timer", timer });
        });
        return;
      }
      case "cancel-timer":
        member.timers.delete(effect.timer);
        return;
      case "fsync": {
        const { token } = effect;
        checkOrderOfWrites(member);
        this.#deliver(member, 1 + nextBelow(this.#g, SYNC), { kind: "disk-synced", token });
        return;
      }
      case "send":
        this.#send(member, effect.to, effect.message);
        return;
      case "client-reply":
        this.#observer.replied(effect.id, effect.reply);
        return;
      default:
    }
  }

  #send(member: TrialMember, to: number, message: PeerMessage): void {
    const receiver = this.#byRaftId.get(to);
    const from = member.state.run?.id;
    const { loss, late } = this.#links;
    if (receiver === undefined || from === undefined || chance(this.#g, loss)) return;
    if (member.isCutOff || receiver.isCutOff) return;
    const isLate = late > 0 && chance(this.#g, LATE);
    const delay = isLate ? nextBetween(this.#g, LATENCY, late) : 1 + nextBelow(this.#g, LATENCY);
    this.#deliver(receiver, delay, { kind: "peer-message", from, message });
  }

  #deliver(member: TrialMember, delay: Micros, stimulus: EtcdStimulus): void {
    const { life } = member;
    this.later(delay, () => {
      if (member.life === life) this.tell(member, stimulus);
    });
  }
}

/** A crash may keep any beginning of the pending writes, so a commit index must come after the entries that it covers. */
function checkOrderOfWrites({ name, state }: TrialMember): void {
  let commit = 0;
  for (const record of state.disk.pending) {
    if (record.kind === "hard-state") commit = record.hardState.commit;
    const first = record.kind === "entries" ? record.entries[0] : undefined;
    if (first === undefined || first.index > commit) continue;
    throw new Difference(`${name} writes the commit index ${commit} before entry ${first.index}`);
  }
}
