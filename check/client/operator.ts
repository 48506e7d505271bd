/**
 * Calls the export `operate` of the user's module while the client writes. Many bugs of replicated servers need a snapshot or a
 * change of members, which no fault and no write brings about.
 *
 * All choices depend only on the seed and the time. So a plan that repeats the same faults under other IDs gets the same calls,
 * and shrinking a plan moves few of them.
 */
import {
  type LogRecord,
  MILLISECOND,
  type Micros,
  nextBelow,
  pick,
  SECOND,
} from "../../core/kernel/index.js";
import { fieldsOf } from "../../core/view/index.js";
import type { Client } from "./client.js";
import type { ClientModule, Command } from "./module.js";
import { TIMEOUT_MS } from "./protocols.js";

/** A seed has one of these as its longest pause between calls, because frequent commands may repair what a rare one breaks. */
const PAUSES: readonly Micros[] = [2 * SECOND, 6 * SECOND, 15 * SECOND];
/** A call follows one in so many faults, mostly before the servers have noticed that fault. */
const AFTER_FAULT = { oneIn: 3, within: 300 * MILLISECOND } as const;

export class Operator {
  /** No call begins at this time or later. */
  #until: Micros = 0;
  #calls = 0;
  #pending: Promise<unknown> | null = null;

  constructor(
    private readonly client: Client,
    private readonly module: ClientModule,
  ) {}

  /** False until the module has loaded. */
  get isActive(): boolean {
    return this.module.operates;
  }

  /** Makes calls from the first confirmed write on. */
  async work(until: Micros): Promise<void> {
    const { client } = this;
    this.#until = until;
    const random = client.process.run.generator("operator");
    const longest = pick(random, PAUSES);
    while (client.now < this.#until) {
      await client.sleep(1 + nextBelow(random, longest));
      this.#operate();
    }
  }

  fact({ kind, at, data }: LogRecord): void {
    if (kind !== "fault.begin" || at >= this.#until) return;
    // It only makes other faults, and the plan that repeats those lacks it.
    if (fieldsOf(fieldsOf(data).fault).kind === "moving-outage") return;
    const { process } = this.client;
    const random = process.run.generator(`operator after ${at}`);
    if (nextBelow(random, AFTER_FAULT.oneIn) === 0)
      process.enter(() => this.#operate(), at + 1 + nextBelow(random, AFTER_FAULT.within));
  }

  /** Waits for the last call. Then calls `restore` until it succeeds: at least once, and again only if that ends by `deadline`. */
  async finish(deadline: Micros): Promise<void> {
    const { client, module } = this;
    this.#until = 0;
    await this.#pending;
    if (!module.has("restore")) return;
    while (!(await this.#call("restore"))) {
      if (client.now + SECOND + TIMEOUT_MS * MILLISECOND > deadline) return;
      await client.sleep(SECOND);
    }
  }

  #operate(): void {
    const { now, firstWrite } = this.client;
    if (now >= this.#until || firstWrite === null || this.#pending !== null) return;
    this.#pending = this.#call("operate").then(() => {
      this.#pending = null;
    });
  }

  /** Returns whether the call has succeeded. */
  async #call(command: Command): Promise<boolean> {
    const { client } = this;
    const { now: sent, members, servers } = client;
    if (servers.length === 0) return false;
    const random = client.process.run.generator(`operator at ${sent}`);
    const server = pick(random, members.length > 0 ? members : servers);
    const number = ++this.#calls;
    const reply = await this.module.command(command, server, {
      number,
      choose: (list: unknown) => {
        if (Array.isArray(list) && list.length > 0) return pick(random, list);
        throw new TypeError("choose needs an array that is not empty");
      },
      removed: (host: unknown) => this.#noteMember(host, true),
      added: (host: unknown) => this.#noteMember(host, false),
    });
    const isOk = reply.outcome === "ok";
    const text = client.quote(reply).slice(1, -1);
    client.record("program.operated", { command, number, server: server.host, sent, isOk, text });
    return isOk;
  }

  #noteMember(server: unknown, isRemoved: boolean): void {
    const { client } = this;
    const names = client.process.run.simulation.scenario.hosts
      .map(({ name }) => name)
      .filter((name) => name !== client.workload.host);
    if (!names.some((name) => name === server))
      throw new TypeError(`${isRemoved ? "removed" : "added"} needs one of ${names.join(", ")}`);
    client.record("program.member", { server: String(server), isRemoved });
  }
}
