/** Sends recorded requests, and waits for their effects. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { shortened } from "../../../../core/view/index.js";
import type { Client } from "../../../client/index.js";
import {
  hasStatusBetween,
  isFromApplication,
  isRateLimit,
  type Reply,
} from "../../../client/index.js";
import { type Call, lineOf, sendCall } from "../recording/index.js";
import type { Snapshot, Stores } from "../stores/index.js";
import { NoVerdict, type Point, type Story, type Wire } from "../trials/index.js";
import type { Change } from "./changes.js";
import { Restless } from "./restless.js";

/** One route cannot be judged. The message follows "because". */
export class Untested extends Error {}

class RateLimited extends Untested {}

export class Stuck extends Untested {
  constructor(changes: readonly Change[]) {
    const names = changes.map(({ table }) => table.name).join(" and ");
    super(`the rows of ${names} cannot be put back, as when a trigger changes or guards them`);
  }
}

export interface Execution {
  readonly reply: Reply;
  readonly points: readonly Point[];
  readonly state: Snapshot;
}

/** Most workers look for jobs every few seconds. */
export const WATCH: Micros = 12 * SECOND;
const MOMENT: Micros = SECOND / 20;
/** A server that is never quiet gets so many moments. */
const MOMENTS_MAX = 20;
const RECOVERY_MAX: Micros = 120 * SECOND;
const PACINGS_MAX = 3;
/** Most rate limits count by the minute. */
const RATE_WINDOW: Micros = 61 * SECOND;
const REQUEST_LENGTH_MAX = 110;

export const isUnserved = (reply: Reply): boolean => !hasStatusBetween(reply, 100, 499);

export class Bench {
  /** Null unless the execution will be told. */
  story: Story | null = null;
  readonly restless = new Restless();
  /** The keys of the tables that a rewind could not put back. */
  readonly stuck = new Set<string>();
  /** The requests since the latest rest, and how many the server is trusted to take. */
  #sent = 0;
  #allowance = Infinity;

  constructor(
    readonly client: Client,
    readonly wire: Wire,
    readonly stores: Stores,
  ) {
    wire.onExecuted = (executed) => this.story?.executed(executed);
  }

  short(call: Call): string {
    return shortened(this.client.hide(lineOf(call)), REQUEST_LENGTH_MAX);
  }

  quote(reply: Reply): string {
    return this.client.quote(reply, REQUEST_LENGTH_MAX);
  }

  async send(call: Call): Promise<Reply> {
    this.story?.say(`client sent ${this.short(call)}`);
    this.#sent++;
    const reply = await sendCall(call);
    this.story?.say(`client got ${this.client.quote(reply, REQUEST_LENGTH_MAX / 2)}`);
    if (isRateLimit(reply) && reply.outcome !== "ok")
      throw new RateLimited(`it got ${this.quote(reply)}; raise the rate limit for the check`);
    return reply;
  }

  /** Each execution begins so. Only here may the client rest, because nothing is under way. */
  async rewind(state: Snapshot): Promise<void> {
    if (this.#sent >= this.#allowance) await this.#rest();
    if (await this.stores.rewind(state)) return;
    const left = this.restless.changesBetween(await this.stores.read(), state);
    for (const { key } of left) {
      this.stuck.add(key);
      this.restless.leaveOut(key);
    }
    if (left.length > 0) throw new Stuck(left);
  }

  /** Repeats work that meets a rate limit, and rests more often then, because simulated time is cheap. */
  async paced(work: () => Promise<void>): Promise<void> {
    const allowance = this.#allowance;
    for (let left = PACINGS_MAX; ; left--) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof RateLimited)) throw error;
        // If no pace helps, the limit is probably that of one route, as for a login.
        this.#allowance = left === 0 ? allowance : Math.min(this.#allowance, this.#sent) / 2;
        await this.#rest();
        if (left === 0) throw error;
      }
    }
  }

  #rest(): Promise<void> {
    this.#sent = 0;
    return this.client.sleep(RATE_WINDOW);
  }

  /** Waits for the work that a reply has not waited for. @param delay - how long a worker may take to begin it */
  async settle(delay: Micros = 0): Promise<void> {
    await this.client.sleep(delay);
    for (
      let [seen, left] = [-1, MOMENTS_MAX];
      seen !== this.wire.statementCount && left > 0;
      left--
    ) {
      seen = this.wire.statementCount;
      await this.client.sleep(MOMENT);
    }
  }

  async pointsDuring(work: () => Promise<unknown>): Promise<Point[]> {
    const points: Point[] = [];
    this.wire.restartCount();
    // A database whose image is unknown counts as one of the user's servers.
    this.wire.onPoint = (point) =>
      void (this.stores.hosts.has(point.caller.host) || points.push(point));
    await work().finally(() => (this.wire.onPoint = null));
    return points;
  }

  /** Without any fault. */
  async execute(call: Call, delay: Micros): Promise<Execution> {
    let reply: Reply = { outcome: "silent", body: "" };
    const points = await this.pointsDuring(async () => {
      reply = await this.send(call);
      await this.settle(delay);
    });
    return { reply, points, state: await this.stores.read() };
  }

  /** Waits until the server of a call replies again, and not only a proxy before it. */
  async recover({ server, headers: { host } }: Call): Promise<void> {
    const { client } = this;
    const greeting = {
      server,
      method: "GET",
      url: "/",
      headers: { ...(host && { host }) },
      body: Buffer.alloc(0),
    };
    for (const end = client.now + RECOVERY_MAX; ; await client.sleep(SECOND)) {
      const reply = await sendCall(greeting);
      if (isFromApplication(reply)) return this.settle(SECOND);
      if (client.now > end)
        throw new NoVerdict(
          `${server.host} has not come back after a fault: "GET /" got ${this.quote(reply)}`,
        );
    }
  }
}
