/** Sends overlapping transactions during the faults, and reads all lists after them. */
import type { Step } from "../../core/clients/transactions/index.js";
import {
  type Generator,
  MILLISECOND,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import type { Client } from "./client.js";
import type { Server } from "./exchange.js";
import { describeError } from "./protocols.js";
import type { Ending, Sessions } from "./transact/index.js";

/** Each burst takes one value of each row, because each anomaly needs its own kind of contention. */
const MIXES = {
  lists: [2, 3, 5, 10],
  /** A list is replaced after so many appends. New rows meet other code than old ones. */
  appends: [2, 3, 6, 16],
  /** The longest pause before a statement. */
  pause: [0, MILLISECOND, 5 * MILLISECOND],
} as const;
type Mix = { readonly [Name in keyof typeof MIXES]: number };

/** All sessions of a burst work at the same time, because a transaction that overlaps no other one costs as much and shows little. */
const BURST = { every: SECOND, sessions: 6, transactions: 6 } as const;
const STEPS_MAX = 4;
/** A server that has refused so many appends in a row is probably a replica. It gets mostly reads, because those can commit. */
const REPLICA = { refusals: 12, appendsOneIn: 12 } as const;
/** The lists in one transaction of the audit. */
const AUDITED_AT_ONCE = 16;

export class Transactions {
  readonly #random: Generator;
  readonly #last = { id: 0, value: 0, key: 0 };
  /** The lists that are in use, with the number of their appends. */
  readonly #lists: { key: number; appends: number }[];
  /** The lists with a committed append that the audit has not read yet. */
  readonly #unread = new Set<number>();
  readonly #refusals = new Map<Server, number>();
  readonly #counts = { committed: 0, aborted: 0, unknown: 0 };
  readonly #committers = new Set<string>();
  /** By host, what its first call with an unknown outcome has thrown. */
  readonly #errors = new Map<string, string>();
  #isAudited = false;

  constructor(
    private readonly client: Client,
    private readonly sessions: Sessions,
  ) {
    this.#random = client.process.run.generator("transactions");
    this.#lists = Array.from({ length: Math.max(...MIXES.lists) }, () => this.#newList());
  }

  /** Whether each list was read after the faults, by a read that was not stale. */
  get isAudited(): boolean {
    return this.#isAudited;
  }

  /** Sends bursts from the first confirmed write on, also while earlier ones wait for a server that is cut off. */
  async sendUntil(until: () => Micros): Promise<void> {
    const { client } = this;
    const busy = new Map<Server, number>();
    const working: Promise<void>[] = [];
    for (let turn = 0; client.now < until(); turn++) {
      const servers = client.firstWrite === null ? [] : client.members;
      const mix = this.#newMix();
      const sessions = servers.length === 0 ? 0 : Math.max(BURST.sessions, servers.length);
      for (let i = 0; i < sessions; i++) {
        const server = servers[(turn + i) % servers.length];
        if (server === undefined || (busy.get(server) ?? 0) >= BURST.sessions) continue;
        const count = (change: number): void =>
          void busy.set(server, (busy.get(server) ?? 0) + change);
        count(1);
        working.push(this.#work(server, mix, until).then(() => count(-1)));
      }
      // Many faults begin at full seconds, and would never strike in the middle of a burst that does too.
      await client.sleep(BURST.every / 2 + nextBelow(this.#random, BURST.every));
    }
    await Promise.all(working);
  }

  /**
   * Appends a marker to each list, and reads the lists until they show it. A list that has its marker and lacks an earlier commit
   * proves a loss at every level, which a plain read does not.
   */
  async audit(deadline: Micros): Promise<void> {
    const { client } = this;
    for (let turn = 0; this.#unread.size > 0 && client.now < deadline;) {
      const server = client.members[turn % client.members.length];
      const keys = [...this.#unread].slice(0, AUDITED_AT_ONCE);
      if (server !== undefined && (await this.#auditLists(server, keys))) continue;
      turn++;
      await client.sleep(SECOND / Math.max(2, client.members.length));
    }
    this.#isAudited = this.#unread.size === 0;
  }

  /** Records what a pass can say about the transactions. */
  record(): void {
    const servers = [...new Set(this.client.servers.map(({ host }) => host))].sort();
    this.client.record("program.transacted", {
      ...this.#counts,
      servers,
      committers: servers.filter((host) => this.#committers.has(host)),
      isAudited: this.#isAudited,
      error: [...this.#errors].find(([host]) => !this.#committers.has(host))?.[1] ?? "",
    });
  }

  async #auditLists(server: Server, keys: readonly number[]): Promise<boolean> {
    const markers = keys.map((key) => ({ op: "append", key, value: ++this.#last.value }) as const);
    if ((await this.#send(server, markers)).outcome !== "committed") return false;
    const reads = keys.map((key) => ({ op: "read", key }) as const);
    // A read that is stale for a moment would otherwise get new markers for ever.
    for (const delay of [0, 100 * MILLISECOND, SECOND]) {
      await this.client.sleep(delay);
      const ending = await this.#send(server, reads);
      if (ending.outcome !== "committed") return false;
      if (!markers.every(({ value }, i) => ending.lists[i]?.includes(value))) continue;
      for (const key of keys) this.#unread.delete(key);
      return true;
    }
    return false;
  }

  async #work(server: Server, mix: Mix, until: () => Micros): Promise<void> {
    const pause = (): Promise<void> => this.client.sleep(nextBelow(this.#random, mix.pause + 1));
    for (let i = 0; i < BURST.transactions && this.client.now < until(); i++) {
      const refusals = this.#refusals.get(server) ?? 0;
      const onlyReads =
        refusals >= REPLICA.refusals && nextBelow(this.#random, REPLICA.appendsOneIn) > 0;
      const length = 1 + nextBelow(this.#random, STEPS_MAX);
      const steps = Array.from({ length }, () => this.#newStep(mix, onlyReads));
      const { outcome } = await this.#send(server, steps, pause);
      const appended = steps.flatMap(({ op, key }) => (op === "append" ? Number(key) : []));
      if (appended.length > 0)
        this.#refusals.set(server, outcome === "committed" ? 0 : refusals + 1);
      if (outcome === "unknown") return;
      if (outcome === "committed") for (const key of appended) this.#unread.add(key);
      await pause();
    }
  }

  /** An unknown outcome gets no claim `end`, because the transaction may still commit at any time. */
  async #send(
    server: Server,
    steps: readonly Step[],
    pause?: () => Promise<void>,
  ): Promise<Ending> {
    const { client } = this;
    const id = ++this.#last.id;
    client.say("begin", { id, at: server.host, steps });
    const ending = await this.sessions.transact(server, steps, pause);
    this.#counts[ending.outcome]++;
    if (ending.outcome === "committed") this.#committers.add(server.host);
    if (ending.outcome !== "unknown") client.say("end", { id, ...ending });
    else if (!this.#errors.has(server.host)) {
      const text = client.quote({ outcome: "busy", body: describeError(ending.error) });
      this.#errors.set(server.host, `${text} at ${server.host}`);
    }
    return ending;
  }

  #newMix(): Mix {
    const random = this.#random;
    const { lists, appends, pause } = MIXES;
    return {
      lists: pick(random, lists),
      appends: pick(random, appends),
      pause: pick(random, pause),
    };
  }

  #newStep(mix: Mix, onlyReads: boolean): Step {
    const list = pick(this.#random, this.#lists.slice(0, mix.lists));
    const { key } = list;
    if (onlyReads || nextBelow(this.#random, 2) === 0) return { op: "read", key };
    if (++list.appends >= mix.appends) Object.assign(list, this.#newList());
    return { op: "append", key, value: ++this.#last.value };
  }

  #newList(): { key: number; appends: number } {
    return { key: ++this.#last.key, appends: 0 };
  }
}
