/**
 * Leads a batch of the sweep from strike to strike. A restart can heal a server that is stuck, so nothing follows a strike until the
 * service works as well as before.
 */

import { type LogRecord, type Micros, nameMatches, SECOND } from "../../core/kernel/index.js";
import { type Batch, outside, type Process } from "../../sim/programs/runtime/index.js";
import type { WritesAudit } from "../../sim/runs/index.js";
import { type BatchFault, purposeOf, readBatchPoint, rolesOf } from "../../sim/scenario/index.js";
import type { Audit } from "./audit.js";
import type { Client } from "./client.js";
import type { Exchange, Server } from "./exchange.js";
import { shows } from "./protocols.js";
import { writeUntil } from "./traffic.js";

const LOOK: Micros = SECOND / 10;
/** From a strike to the recovery. The point of a slower one gets a run of its own. */
const RECOVERY_MAX: Micros = 25 * SECOND;
/** A recovery may take several starts, because a fault kills the process once more after an error. */
const STARTS_MAX = 4;
/** By default, systemd gives up on a unit that starts more than five times within this time. */
const START_LIMIT_INTERVAL: Micros = 10 * SECOND;
/** Before the fault, the client takes so long to see how many servers work. */
const SURVEY: Micros = 2 * SECOND;

/** A run with one fault writes for about so long after its restart. */
const WINDOW: Micros = 32 * SECOND;

/** The age of a process by which it should have got as far as one of this age in the listing. It has more data, so it is slower. */
const deadlineOf = (age: Micros): Micros => age + Math.min(age, 8 * SECOND) + 3 * SECOND;

export class BatchDriver {
  /** The confirmed writes that have shown a recovery. */
  readonly #writes: Exchange[] = [];
  #endedAt: Micros | null = null;
  readonly #batch: Batch;
  /** When each strike was noticed. */
  readonly #struckAt: Micros[] = [];
  /** It lives for a moment after its restart was asked for, and its age says nothing about the next one. */
  #restarted: Process | null = null;
  #isRecovering = false;
  #hasRecovered = true;
  /** Of the struck server, since the latest strike. */
  #starts = 0;

  constructor(
    private readonly client: Client,
    private readonly fault: BatchFault,
  ) {
    this.#batch = client.process.run.points.batchOf(fault);
  }

  fact({ kind, host }: LogRecord): void {
    if (kind === "program.started" && host === this.#batch.victim?.host) this.#starts++;
  }

  /** Each further start could cost seconds, and the point gets a run of its own anyway. */
  get #isInCrashLoop(): boolean {
    return this.#starts > STARTS_MAX;
  }

  /** Carries out the batch beside the usual writes, and returns all that were confirmed. In a search, the writes end with the batch. */
  async writeUntil(end: Micros): Promise<Exchange[]> {
    const { client } = this;
    void this.#strikeAll();
    const usual = await writeUntil(
      client,
      () => (purposeOf(client.workload, "batch") && this.#endedAt) ?? end,
      {
        // Each write must be read back from each server, and only those that lead a process to its next point are worth that.
        isPaused: () =>
          client.now >= this.fault.at && (this.#isRecovering || this.#process === undefined),
      },
    );
    return [...usual, ...this.#writes].sort((a, b) => a.at - b.at);
  }

  /** Ends the run of a search. Unless that passes, other runs decide. */
  async audit(audit: Audit, time: Micros): Promise<WritesAudit> {
    const { client } = this;
    const found = await audit.run(this.#isInCrashLoop ? client.now : client.now + time - SECOND);
    const lost = found.outcome === "lost" ? audit.lastMissing : undefined;
    const batch = {
      suspect: this.#struckAt.findIndex((at) => at >= (lost?.at ?? Infinity)),
      hasRecovered: this.#hasRecovered,
      isSteady: audit.isSteady,
      endedAt: this.#endedAt ?? client.now,
    };
    return { ...found, isFinal: true, batch };
  }

  async #strikeAll(): Promise<void> {
    const { client, fault } = this;
    const batch = this.#batch;
    await client.sleep(fault.at - SURVEY - client.now);
    const usual = Math.max(1, await this.#countWorking(Infinity, () => client.now < fault.at));
    await client.sleep(fault.at + LOOK - client.now);
    while (this.#hasRecovered && (await this.#awaitStrike())) {
      this.#struckAt.push(client.now);
      this.#isRecovering = true;
      this.#hasRecovered = await this.#awaitRecovery(usual);
      if (this.#hasRecovered && this.#hasStartLimit) await client.sleep(START_LIMIT_INTERVAL);
      this.#isRecovering = false;
      if (this.#hasRecovered) this.#prepareStrike();
    }
    batch.open.clear();
    await this.#awaitAftermath();
    this.#endedAt = client.now;
  }

  get #process(): Process | undefined {
    const { host, unit } = this.fault;
    return [...this.client.process.run.processes].find(
      (each) => each.node === host && each.isAlive && nameMatches(unit, each.unit),
    );
  }

  get #hasStartLimit(): boolean {
    const { scenario } = this.client.process.run.simulation;
    return rolesOf(scenario).some(({ supervisor }) => supervisor === "systemd");
  }

  get #isActive(): boolean {
    return this.client.now < this.fault.at + this.fault.duration;
  }

  /** Gives up the points that the process does not reach in their time. Returns false once none is left. */
  async #awaitStrike(): Promise<boolean> {
    const { client } = this;
    const { open, struck } = this.#batch;
    const since = client.now;
    for (; struck.length === this.#struckAt.length; await client.sleep(LOOK)) {
      // A process that never starts, or keeps restarting, gets no older.
      const uptime = this.#process === this.#restarted ? 0 : (this.#process?.uptime ?? 0);
      const age = Math.max(uptime, client.now - since - RECOVERY_MAX);
      for (const point of open.values()) if (age > deadlineOf(point.age)) open.delete(point.id);
      if (open.size === 0 || !this.#isActive) return false;
    }
    return true;
  }

  /** Whether a new process serves, and as many servers work as usual. */
  async #awaitRecovery(usual: number): Promise<boolean> {
    const { client } = this;
    const end = client.now + RECOVERY_MAX;
    this.#starts = 0;
    const hasTime = (): boolean => client.now < end && this.#isActive && !this.#isInCrashLoop;
    for (; hasTime(); await client.sleep(LOOK)) {
      const process = this.#process;
      if (process === undefined) continue;
      // After an error, the fault ends the process at the next confirmed write.
      const working = await this.#countWorking(usual, () => hasTime() && process.isAlive);
      if (working >= usual && process.isAlive && process !== this.#batch.victim) return true;
    }
    return false;
  }

  /** Restarts the process if it is past the next point. */
  #prepareStrike(): void {
    const { client, fault } = this;
    const batch = this.#batch;
    const { deadlineMs = Infinity } = purposeOf(client.workload, "batch") ?? {};
    if (outside(() => Date.now()) > deadlineMs) batch.open.clear();
    const [next] = batch.open.values();
    const process = this.#process;
    if (next === undefined || process === undefined) return;
    const isPast = next.age <= process.uptime || batch.hasVisited(process, next.id);
    this.#restarted = isPast ? process : null;
    batch.arm(this.#restarted);
    if (isPast) client.record("program.restarting", { fault: fault.id, server: process.host });
  }

  /** What a strike has left, such as a temporary file, may do harm only later. So the last process gets to pass all points once more. */
  async #awaitAftermath(): Promise<void> {
    const { client } = this;
    const last = this.#batch.struck.at(-1);
    if (last === undefined || !this.#hasRecovered) return;
    const { age } = readBatchPoint(last);
    const latest = Math.max(age, purposeOf(client.workload, "batch")?.latestAge ?? 0);
    await client.sleep(Math.min(deadlineOf(latest), WINDOW - age) - (this.#process?.uptime ?? 0));
  }

  /** Asks until so many servers have shown a write that was sent since this call. */
  async #countWorking(wanted: number, goesOn: () => boolean): Promise<number> {
    const { client } = this;
    const working = new Set<Server>();
    let latest: Exchange | undefined;
    const ask = async (server: Server): Promise<void> => {
      const sent = client.now;
      const write = await client.write(server);
      if (write.outcome === "ok") {
        latest = write;
        this.#writes.push(write);
        client.recordConfirmed(write, sent);
      }
      // A replica refuses writes, and may get those of others a moment late.
      const known = write.outcome === "ok" ? write : latest;
      if (known && (await this.#shows(server, known))) working.add(server);
    };
    for (let pause = LOOK; goesOn(); pause = Math.min(2 * pause, SECOND)) {
      const waiting = client.servers.filter((server) => !working.has(server));
      await Promise.all(waiting.map(ask));
      if (working.size >= Math.min(wanted, Math.max(client.servers.length, 1))) break;
      await client.sleep(pause);
    }
    return working.size;
  }

  async #shows(server: Server, write: Exchange): Promise<boolean> {
    const look = async (): Promise<boolean> => {
      const read = await this.client.read(server, write);
      return shows(read, write.value);
    };
    return (await look()) || this.client.sleep(LOOK).then(look);
  }
}
