import { join } from "node:path";
import { cluster, linearizable, type Settings } from "../../check/cluster/index.js";
import { MILLISECOND, type Micros, SECOND } from "../../core/kernel/index.js";
import { fieldsOf } from "../../core/view/index.js";
import { loadPlugins } from "../../sim/index.js";
import { type RunVerdict, type Subject, simulateHosts, THIS_THREAD } from "../../sim/runs/index.js";
import { withRulesAndDate } from "../../sim/scenario/index.js";

export type Host = "a" | "b" | "c";
const HOSTS: readonly Host[] = ["a", "b", "c"];

/** Ends a fault at the script's present time. */
export type Heal = () => void;

interface PlannedFault {
  readonly at: Micros;
  readonly settings: Settings;
  /** Absent until it is healed. */
  end?: Micros;
}

/** What a script waits for is late after so long. */
const PATIENCE: Micros = 12 * SECOND;
/** The client writes on after the faults, because a member that has applied overwritten entries shows nothing new until the log has passed them. */
const TAIL: Micros = 5 * SECOND;
/** The client needs so long for its audit. */
const CALM: Micros = 15 * SECOND;
/** A killed server runs again within about a second, and a host boots within two. */
const RESTART_MS = 1500;
const BOOT_MS = 2500;
const STEP: Micros = 50 * MILLISECOND;

/** The run took another course than the script expects, for example because the client happened to write nothing for a while. */
export class OffScript extends Error {}

/**
 * Writes a plan of ordinary faults from the start of a run to its end. To wait for an event, it simulates the plan so far. Later faults
 * cannot change the past, so the event comes at the same microsecond under the finished plan. A script therefore depends on no seed.
 */
export class Script {
  #now: Micros = 0;
  readonly #faults: PlannedFault[] = [];
  readonly #campaigns: { readonly member: number; readonly at: number }[] = [];
  #fileSystem: "ext4" | "xfs" | undefined;

  /**
   * @param folder - holds the Procfile and the store
   * @param bug - the mistake whose runs the script follows
   */
  constructor(
    private readonly folder: string,
    private readonly bug: string,
    private readonly seed: number,
  ) {}

  /** The time up to which the plan is written. */
  get now(): Micros {
    return this.#now;
  }

  /** By default it depends on the seed. */
  chooseFileSystem(name: "ext4" | "xfs"): void {
    this.#fileSystem = name;
  }

  wait(ms: number): void {
    this.#now += Math.round(ms * MILLISECOND);
  }

  /** @param ms - since the start of the run */
  waitUntil(ms: number): void {
    this.#now = Math.max(this.#now, ms * MILLISECOND);
  }

  /** Goes on just after the host has printed a line with this text, before its next message can arrive anywhere. */
  untilPrinted(host: Host, text: string): Promise<void> {
    return this.#until(
      `${host} prints "${text}"`,
      (where, kind, fields) =>
        kind === "program.printed" && where === host && String(fields.text).includes(text),
    );
  }

  /** Goes on just after the client has got so many confirmations from the host, of writes that it sent at `sentSince` or later. */
  untilConfirmed(host: Host, count = 1, sentSince: Micros = this.#now): Promise<void> {
    let seen = 0;
    return this.#until(
      `${host} confirms ${count} writes`,
      (_where, kind, { server, sent }) =>
        kind === "program.confirmed" &&
        server === host &&
        Number(sent) >= sentSince &&
        ++seen === count,
    );
  }

  /** Goes on just after a write of a shared key was confirmed. The client then reads that key from every host. */
  untilSharedKeyWritten(): Promise<void> {
    return this.#until(
      "a shared key is written",
      (_where, kind, { what, value }) =>
        kind === "program.said" && what === "return" && !("value" in JSON.parse(String(value))),
    );
  }

  /** Ends the election timeout of a member of raft.mjs. No other ends before the script does. */
  campaign(host: Host): void {
    // The store's clock counts whole milliseconds, and the campaign must not come before the faults of this instant.
    const at = Math.ceil(this.#now / MILLISECOND) + 2;
    this.#campaigns.push({ member: HOSTS.indexOf(host) + 1, at });
  }

  /** What was sent during the cut arrives as soon as it heals. */
  cut(one: Host, other: Host): Heal {
    return this.#begin({ kind: "partition", between: [[one], [other]], hold: true });
  }

  /** What was sent during the cut arrives only after the backoff of TCP. */
  cutWithBackoff(one: Host, other: Host | "client"): Heal {
    return this.#begin({ kind: "partition", between: [[one], [other]] });
  }

  /** Cuts a host from both others, but not from the client. Each link heals by the name of its far end. */
  isolate<Own extends Host>(host: Own): Record<Exclude<Host, Own>, Heal> {
    const heals = HOSTS.filter((other) => other !== host).map((other) => [
      other,
      this.cut(host, other),
    ]);
    return Object.fromEntries(heals);
  }

  /** Slows one direction. */
  delay(from: Host, to: Host, ms: number): Heal {
    return this.#begin({ kind: "link", between: [[from], [to]], one_way: true, delay: `${ms}ms` });
  }

  pause(host: Host | "client"): Heal {
    return this.#begin({ kind: "pause", host });
  }

  /** No sync ends for some seconds. */
  slowDisk(host: Host): Heal {
    return this.#begin({ kind: "slow-disk", host, delay: "5s" });
  }

  /** The server stays down until the fault is healed. */
  kill(host: Host): Heal {
    return this.#begin({ kind: "kill-process", host, unit: "server.service" });
  }

  /** Kills the server, and waits until it runs again. */
  restart(host: Host): void {
    const heal = this.kill(host);
    this.wait(10);
    heal();
    this.wait(RESTART_MS);
  }

  /** Takes all that is not on the host's disk, and waits for the boot. */
  losePower(host: Host): void {
    const heal = this.#begin({ kind: "crash", host });
    this.wait(10);
    heal();
    this.wait(BOOT_MS);
  }

  healAll(): void {
    for (const fault of this.#faults) fault.end ??= this.#now;
  }

  /** Runs the plan with this value of `BUG`. The faults that are not healed yet end at the script's present time. */
  async judge(bug: string): Promise<RunVerdict> {
    const subject = this.#subject(bug, this.#now);
    return THIS_THREAD.run({ ...subject, seed: this.seed, plan: null, ends: "failure" });
  }

  #begin(settings: Settings): Heal {
    const fault: PlannedFault = { at: this.#now, settings };
    this.#faults.push(fault);
    return () => {
      fault.end = this.#now;
    };
  }

  async #until(
    event: string,
    matches: (host: string, kind: string, fields: Readonly<Record<string, unknown>>) => boolean,
  ): Promise<void> {
    const deadline = this.#now + PATIENCE;
    const { scenario } = this.#subject(this.bug, deadline);
    await loadPlugins(scenario);
    const simulation = simulateHosts({ scenario, seed: this.seed });
    const times: Micros[] = [];
    simulation.listen((host, kind, data) => {
      if (simulation.at >= this.#now && matches(host, kind, fieldsOf(data)))
        times.push(simulation.at);
    });
    for (let stop = this.#now; times.length === 0 && stop < deadline; stop += STEP)
      simulation.advance(stop);
    const [at] = times;
    if (at === undefined)
      throw new OffScript(`waited in vain until ${event}, from ${this.#now / SECOND} s`);
    this.#now = at + 1;
  }

  #subject(bug: string, end: Micros): Subject {
    const plan = this.#faults.map(({ at, settings, end: healed = end }) => ({
      ...settings,
      at: `${at}us`,
      for: `${Math.max(1, healed - at)}us`,
    }));
    const steering = { until: Math.ceil(end / MILLISECOND), campaigns: this.#campaigns };
    const environment = { BUG: bug, STEERING: JSON.stringify(steering) };
    const isRead = this.bug.startsWith("read-");
    const servers = cluster({ etcd: false, duration: `${end + TAIL + CALM}us`, faults: { plan } })
      .procfile(join(this.folder, "Procfile"), { environment })
      .workload({
        ports: [6001, 6002, 6003],
        write: "SET {key} {value}",
        ...(isRead
          ? { read: "LGET {key}", registers: true, reads: "everywhere" }
          : { read: "GET {key}" }),
      });
    const subject = (isRead ? servers.always("linearizable", linearizable()) : servers).subject();
    const scenario = withRulesAndDate(subject.scenario);
    // As with --audit-at, the client stops writing early, and a power loss takes all that is not durable.
    const workload = scenario.workload && { ...scenario.workload, auditAt: end + TAIL };
    const chosen = {
      ...(workload && { workload }),
      ...(this.#fileSystem && { fileSystem: this.#fileSystem }),
    };
    return { ...subject, scenario: { ...scenario, ...chosen } };
  }
}
