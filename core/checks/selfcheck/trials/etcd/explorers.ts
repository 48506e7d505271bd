import {
  type ExploredApi,
  type ExplorerFact,
  type ExplorerState,
  explorerClient,
  Trials,
  type WorkloadEffect,
  type WorkloadStimulus,
} from "../../../../clients/workload/index.js";
import {
  chance,
  type Generator,
  MILLISECOND,
  MINUTE,
  type Micros,
  nextBelow,
} from "../../../../kernel/index.js";
import type { ClientReply } from "../../../../models/etcd/index.js";
import type { TrialCluster } from "./cluster.js";

/** A client waits this long for a reply, which is longer than any timeout of a member. */
export const PATIENCE: Micros = 17_000 * MILLISECOND;

/** Clients are mostly busy, but sometimes do nothing for minutes. */
const PAUSE: readonly [Micros, Micros] = [MILLISECOND, 6 * MINUTE];
const BUSY: Micros = 40 * MILLISECOND;
const RESTS = 15_000;

/** Numbers of requests: those of a client follow from its place. */
export const CALLS = 1_000_000;

interface Client {
  readonly state: ExplorerState;
  readonly number: number;
  readonly timers: Map<string, Micros>;
}

/** Explorers that use the members of a trial. */
export class Explorers {
  readonly trials = new Trials();
  /** Number of requests so far. */
  asked = 0;
  readonly #g: Generator;
  readonly #cluster: TrialCluster;
  readonly #clients: readonly Client[];
  /** The member that each open request went to, by request. */
  readonly #open = new Map<number, number>();

  constructor(g: Generator, cluster: TrialCluster, apis: readonly ExploredApi[]) {
    this.#g = g;
    this.#cluster = cluster;
    const members = cluster.members.map(({ name }, node) => ({ node, name }));
    this.#clients = apis.map((api, i) => {
      const config = { name: `app-${i + 1}`, api, members, pause: PAUSE, timeout: PATIENCE };
      return { state: explorerClient.create(config), number: i + 1, timers: new Map() };
    });
  }

  start(): void {
    for (const client of this.#clients) this.#tell(client, { kind: "start" });
  }

  stop(): void {
    for (const client of this.#clients) this.#tell(client, { kind: "stop" });
  }

  /** Delivers the reply to a request. */
  reply(id: number, reply: ClientReply): void {
    const client = this.#clients[Math.floor(id / CALLS) - 1];
    if (client === undefined || !this.#open.has(id)) return;
    this.#tell(client, { kind: "reply", call: id % CALLS, reply });
  }

  /** Closes the connections to a member. */
  disconnect(node: number): void {
    for (const [id, member] of this.#open) {
      if (member !== node) continue;
      this.reply(id, { ok: false, unreachable: "closed" });
      this.#open.delete(id);
    }
  }

  #tell(client: Client, stimulus: WorkloadStimulus): void {
    const facts: ExplorerFact[] = [];
    const effects: WorkloadEffect[] = [];
    const { now } = this.#cluster;
    explorerClient.step(client.state, stimulus, now, { facts, effects });
    for (const fact of facts) this.trials.add(fact, now);
    for (const effect of effects) this.#perform(client, effect);
  }

  #perform(client: Client, effect: WorkloadEffect): void {
    const cluster = this.#cluster;
    switch (effect.kind) {
      case "choose": {
        const { id, bounds } = effect;
        const values = bounds.map((bound) => nextBelow(this.#g, bound));
        if (!chance(this.#g, RESTS)) values[1] = nextBelow(this.#g, BUSY);
        cluster.later(0, () => this.#tell(client, { kind: "chosen", id, values }));
        return;
      }
      case "arm-timer": {
        const { timer, delay } = effect;
        const at = cluster.now + delay;
        client.timers.set(timer, at);
        cluster.later(delay, () => {
          if (client.timers.get(timer) !== at) return;
          client.timers.delete(timer);
          this.#tell(client, { kind: "timer", timer });
        });
        return;
      }
      case "cancel-timer":
        client.timers.delete(effect.timer);
        return;
      default:
        this.#send(client, effect);
    }
  }

  #send(
    client: Client,
    effect: Exclude<WorkloadEffect, { kind: "choose" | "arm-timer" | "cancel-timer" }>,
  ): void {
    const id = client.number * CALLS + effect.call;
    const member = this.#cluster.members[effect.to];
    if (member === undefined) return;
    switch (effect.kind) {
      case "request": {
        const { request, token } = effect;
        this.asked++;
        this.#open.set(id, effect.to);
        this.#cluster.later(1, () => {
          if (member.state.run === null) {
            this.reply(id, { ok: false, unreachable: "refused" });
            this.#open.delete(id);
            return;
          }
          const from = client.state.config.name;
          const login = token === undefined ? {} : { token };
          this.#cluster.tell(member, { kind: "client-request", id, from, request, ...login });
        });
        return;
      }
      case "message": {
        const { message } = effect;
        this.#cluster.later(1, () => {
          if (this.#open.has(id))
            this.#cluster.tell(member, { kind: "client-message", id, message });
        });
        return;
      }
      case "flow":
        this.#cluster.tell(member, { kind: "client-flow", id, blocked: effect.blocked });
        return;
      case "hang-up":
        if (this.#open.delete(id)) this.#cluster.tell(member, { kind: "client-cancel", id });
    }
  }
}
