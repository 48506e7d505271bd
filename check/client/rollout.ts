import { type LogRecord, MILLISECOND, type Micros, SECOND } from "../../core/kernel/index.js";
import { formatDuration } from "../../core/view/index.js";
import type { Aftermath, AuditAfterFaults, AuditResult } from "../../sim/runs/index.js";
import { AFTERMATH } from "../../sim/scenario/index.js";
import { Audit } from "./audit.js";
import type { Client } from "./client.js";
import type { Exchange, Server } from "./exchange.js";
import { Failures } from "./failures.js";
import { reportsFailure } from "./forms.js";
import type { Lives } from "./lives.js";
import { isServed } from "./only-reads.js";
import { PODS_PATIENCE, unready } from "./pods.js";
import { writeUntil } from "./traffic.js";

const TICK: Micros = 100 * MILLISECOND;
/** The client waits so long for a first write, and for the end of an outage that outlasts the rollout. */
const PATIENCE: Micros = 120 * SECOND;
/** While the rehearsal waits for a slow gate, the client sends in one of this many turns, because requests cost CPU time and prove nothing. */
const IDLE_TURNS = 100;
const AUDIT: Micros = 20 * SECOND;

/** The client of a rehearsed rollout. It sends at a steady rate and does not wait for replies, so that a gap is the service's. */
export class RolloutClient {
  readonly #writes: Exchange[] = [];
  readonly #failures: Failures;
  #lastRefusal: Exchange | null = null;
  #hasStarted = false;
  #isIdle = false;
  #confirmedAt: Micros = -Infinity;
  /** When a pod was last seen not to be ready. */
  #unreadyAt: Micros = -Infinity;
  #listening = 0;
  #endedAt: Micros = Infinity;
  /** In a drill, the requests since its event. */
  readonly #turns: { readonly sent: Micros; readonly isServed: boolean }[] = [];

  constructor(
    private readonly client: Client,
    private readonly lives: Lives,
  ) {
    this.#failures = new Failures(client, TICK);
    if (this.#isDrill) this.#endedAt = 0;
  }

  /** A drill of pods has faults in place of the rollout. */
  get #isDrill(): boolean {
    return this.client.workload.auditAt !== undefined;
  }

  fact({ kind, at }: LogRecord): void {
    if (kind === "rollout.started") {
      this.#hasStarted = true;
      this.#isIdle = false;
      this.#listening = this.client.servers.length;
    }
    if (kind === "fault.begin" && this.#isDrill) this.#listening = this.client.servers.length;
    if (kind === "gate.never-passed") this.#isIdle = true;
    if (kind === "rollout.ended") this.#endedAt = at;
  }

  async run(): Promise<AuditResult> {
    const result = await this.#sendAndAudit();
    return this.#isDrill ? { ...result, aftermath: this.#aftermath } : result;
  }

  get #aftermath(): Aftermath {
    const failed = this.#turns.flatMap(({ sent, isServed }) => (isServed ? [] : sent));
    const [first, last] = [Math.min(...failed), Math.max(...failed) + TICK];
    const outage = Math.max(0, last - first);
    const requests = { sent: this.#turns.length, failed: failed.length, outage };
    return { requests, resumedAt: Math.max(0, last) };
  }

  async #sendAndAudit(): Promise<AuditAfterFaults> {
    const { client } = this;
    const pending: Promise<void>[] = [];
    let until = Infinity;
    const hasMore = client.workload.registers || client.changeKinds.length > 0;
    const others = hasMore ? writeUntil(client, () => until) : [];
    for (let turn = 0; !this.#isOver; turn++) {
      if (!this.#isIdle || turn % IDLE_TURNS === 0) pending.push(this.#send(turn));
      await client.sleep(TICK);
    }
    until = client.now;
    await Promise.all(pending);
    if (client.pods?.whyUnready()[0] !== undefined) return unready(client.pods);
    if (client.workload.onlyReads) return this.#resultOfReads;
    return new Audit(client, [...this.#writes, ...(await others)], this.#listening, this.lives).run(
      client.now + AUDIT,
    );
  }

  get #faultsEnd(): Micros {
    const { plan } = this.client.process.run.simulation;
    return Math.max(this.client.startTime, ...plan.faults.map(({ at, duration }) => at + duration));
  }

  /** A success from this time on shows that the service has come through. */
  get #end(): Micros {
    return Math.max(this.#endedAt, this.#faultsEnd, this.#unreadyAt) + AFTERMATH;
  }

  get #isOver(): boolean {
    const { now, pods } = this.client;
    // The driver does not wait for the pods of its last node.
    if (pods?.areReady === false && pods.whyUnready().length > 0) {
      this.#unreadyAt = now;
      const calmFrom = pods.isHopeless
        ? this.#faultsEnd
        : Math.max(this.#endedAt, this.#faultsEnd) + PODS_PATIENCE;
      return now >= calmFrom;
    }
    const hasBegun = this.#writes.length > 0 || this.#confirmedAt > -Infinity;
    if (!hasBegun) return now >= this.#faultsEnd + PATIENCE;
    return this.#confirmedAt >= this.#end || now >= this.#end + PATIENCE;
  }

  /** The servers take turns. As a client with a list of endpoints does, it tries the next one after a refusal. */
  async #send(turn: number): Promise<void> {
    const { client } = this;
    const { servers, now: sent } = client;
    const number = this.#hasStarted ? turn : undefined;
    const first = turn % servers.length;
    const refusals: Exchange[] = [];
    let success: Exchange | undefined;
    for (const server of [...servers.slice(first), ...servers.slice(0, first)]) {
      const reply = await this.#ask(server);
      if (this.#succeeds(reply)) {
        success = reply;
        this.#confirmedAt = client.now;
        client.recordConfirmed(reply, sent, number);
        break;
      }
      refusals.push(reply);
      this.#lastRefusal = reply;
      if (client.now - sent >= TICK) break;
    }
    this.#failures.note({ number, sent, refusals, success });
    if (this.#isDrill && this.#listening > 0)
      this.#turns.push({ sent, isServed: success !== undefined });
  }

  async #ask(server: Server): Promise<Exchange> {
    const { client } = this;
    if (client.workload.onlyReads) return client.requests.ask(server, client.workload.read);
    // A module makes its own connections, so the client cannot see whether one was taken.
    const isDown = !client.access.hasReplies && !client.pods && !this.lives.isRunning(server.host);
    const reply = await client.write(server);
    if (reply.outcome === "ok") this.#writes.push(reply);
    return isDown && reply.outcome !== "ok" ? { ...reply, isUnconnected: true } : reply;
  }

  #succeeds(reply: Exchange): boolean {
    if (this.client.workload.onlyReads) return isServed(reply);
    return reply.outcome === "ok" && !reportsFailure(reply);
  }

  /** There is nothing to read back, so it only matters whether the service has returned. */
  get #resultOfReads(): AuditAfterFaults {
    const hasReturned = this.#confirmedAt >= this.#end;
    if (hasReturned) return { outcome: "served", detail: "" };
    const silence =
      this.#confirmedAt === -Infinity
        ? "no request succeeded"
        : `no request succeeded in the last ${formatDuration(this.client.now - this.#confirmedAt)}`;
    const last = this.#lastRefusal === null ? "" : `; ${this.client.describe(this.#lastRefusal)}`;
    return { outcome: "unserved", detail: silence + last };
  }
}
