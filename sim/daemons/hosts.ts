import { JsonCopier } from "../../core/checks/guard/index.js";
import type { AnyStimulus, DaemonFact } from "../../core/host/index.js";
import {
  chance,
  createGenerator,
  type Generator,
  MILLISECOND,
  type Micros,
  nextBetween,
  nextUint32,
  SECOND,
} from "../../core/kernel/index.js";
import { PATH } from "../../core/models/systemd/index.js";
import { drawSpan } from "../world/index.js";
import type { Copy } from "./copy.js";

/** The defaults of systemd's `RestartSec=` and `TimeoutStopSec=`. */
const RESTART_DELAY: Micros = 100 * MILLISECOND;
const STOP_TIMEOUT: Micros = 90 * SECOND;

/** The world, as the lives of its hosts need it. */
export interface HostWorld {
  readonly hosts: readonly Copy[];
  /** Runs a task after a delay, once the host is not paused, unless its process ends or its power fails first. */
  later(copy: Copy, delay: Micros, task: () => void): void;
  step(copy: Copy, stimulus: AnyStimulus, cause: number): void;
  /** Records a fact of a host. Returns its `seq`. */
  report(copy: Copy, fact: DaemonFact, cause: number): number;
}

/** Boots hosts, and starts and ends their processes. It does for one unit what systemd would, and reports the same facts. */
export class DaemonHosts {
  readonly #world: HostWorld;
  readonly #seed: number;
  /** Decides on boot times, and on which stores survive. */
  readonly #random: Generator;
  readonly #copier = new JsonCopier();

  constructor(world: HostWorld, seed: number) {
    this.#world = world;
    this.#seed = seed;
    this.#random = createGenerator(seed, "hosts");
  }

  powerOn(copy: Copy): void {
    if (copy.power !== "off" || copy.outages > 0 || copy.isSwitchedOff) return;
    copy.power = "booting";
    const { boot, osVersion: version } = copy.place.host;
    this.#world.later(copy, drawSpan(this.#random, boot), () => {
      copy.power = "up";
      const fact = { kind: "host.up", version, slot: "USR-A", boot: ++copy.boots };
      this.#start(copy, this.#world.report(copy, fact, -1));
    });
  }

  /** Each store that is not synced is lost with this probability, and with it all later ones. */
  powerOff(copy: Copy, loseUnsyncedPpm: number, isDiskLost: boolean): void {
    const pending = copy.process?.stores.length ?? 0;
    let surviving = 0;
    while (surviving < pending && !chance(this.#random, loseUnsyncedPpm)) surviving++;
    if (copy.power !== "off") this.#goDown(copy, "power-loss", surviving);
    if (isDiskLost) copy.stored = undefined;
  }

  /** SIGKILL. No process starts until `release`. */
  kill(copy: Copy): void {
    copy.kills++;
    if (copy.process === null) return;
    copy.awaitsStart = copy.job === null && copy.place.restart !== "no";
    this.#end(copy, "signal", -1);
  }

  release(copy: Copy): void {
    if (--copy.kills > 0 || !copy.awaitsStart) return;
    copy.awaitsStart = false;
    this.#world.later(copy, 0, () => this.#start(copy, -1));
  }

  exit(copy: Copy, code: number, cause: number): void {
    if (copy.process === null) return;
    const restart = copy.job === null ? copy.place.restart : "no";
    this.#end(copy, code === 0 ? "success" : "exit-code", cause);
    if (restart === "always" || (restart === "on-failure" && code !== 0))
      this.#world.later(copy, RESTART_DELAY, () => this.#start(copy, cause));
  }

  /** Stops the process in order, and boots again. */
  reboot(copy: Copy, reason: string, cause: number): void {
    if (copy.power !== "up" || copy.job === "reboot") return;
    this.#world.report(copy, { kind: "host.rebooting", reason }, cause);
    if (copy.process === null) this.#bootAgain(copy);
    else this.#beginJob(copy, "reboot", cause);
  }

  /** `systemctl stop`. */
  stop(copy: Copy): void {
    if (copy.process === null) this.#cancelStart(copy);
    else this.#beginJob(copy, "stop", -1);
  }

  /** `systemctl start`. */
  start(copy: Copy): void {
    if (copy.job === "stop") copy.job = "restart";
    if (copy.process !== null) return;
    this.#cancelStart(copy);
    this.#start(copy, -1);
  }

  #cancelStart(copy: Copy): void {
    copy.awaitsStart = false;
    copy.life++;
  }

  #beginJob(copy: Copy, job: Copy["job"], cause: number): void {
    const isStopping = copy.job !== null;
    copy.job = job;
    if (isStopping) return;
    if (!copy.daemon.catches?.includes("SIGTERM")) {
      this.#end(copy, "success", cause);
      return;
    }
    const signal = { kind: "signal", signal: "SIGTERM" } as const;
    this.#world.later(copy, 0, () => this.#world.step(copy, signal, cause));
    this.#world.later(copy, STOP_TIMEOUT, () => this.#end(copy, "timeout", cause));
  }

  #start(copy: Copy, cause: number): void {
    copy.awaitsStart = copy.kills > 0;
    if (copy.awaitsStart) return;
    const { host, program, unit, args, environment } = copy.place;
    const stream = `daemon ${copy.node} ${++copy.processes}`;
    const state = copy.daemon.create({
      host: host.name,
      machineId: host.machineId,
      address: host.address,
      version: host.osVersion,
      boot: copy.boots,
      unit,
      argv: [`/opt/bin/${program}`, ...args],
      environment: { PATH, ...environment },
      seed: nextUint32(createGenerator(this.#seed, stream)),
      peers: this.#world.hosts
        .filter(({ place }) => place.program === program)
        .map(({ name }) => name),
      stored: copy.stored === undefined ? undefined : this.#copier.copy("stored", copy.stored),
    });
    copy.process = { state, timers: new Map(), stores: [], calls: new Set() };
    this.#reportUnit(copy, "active", "running", "success", cause);
    const started = this.#world.report(copy, { kind: "host.daemon-started", program, unit }, cause);
    this.#world.step(copy, { kind: "start" }, started);
  }

  /** @param result - as systemd names it */
  #end(copy: Copy, result: string, cause: number): void {
    const { program, unit } = copy.place;
    const ended = this.#world.report(copy, { kind: "host.daemon-ended", program, unit }, cause);
    // The process may have died before or after the rename that completes a store.
    const pending = copy.process?.stores.length ?? 0;
    this.#dropProcess(copy, pending && nextBetween(this.#random, 0, pending), ended);
    if (result === "success") this.#reportUnit(copy, "inactive", "dead", result, ended);
    else this.#reportUnit(copy, "failed", "failed", result, ended);
    const { job } = copy;
    copy.job = null;
    if (job === "restart") this.#world.later(copy, 0, () => this.#start(copy, ended));
    else if (job === "reboot") this.#bootAgain(copy);
  }

  #bootAgain(copy: Copy): void {
    this.#goDown(copy, "reboot", 0);
    this.powerOn(copy);
  }

  #goDown(copy: Copy, reason: string, surviving: number): void {
    copy.power = "off";
    copy.job = null;
    copy.awaitsStart = false;
    copy.diskFreeAt = 0;
    this.#dropProcess(copy, surviving, this.#world.report(copy, { kind: "host.down", reason }, -1));
  }

  /** The first `surviving` of its stores reach the disk. */
  #dropProcess(copy: Copy, surviving: number, cause: number): void {
    const stores = copy.process?.stores ?? [];
    copy.process = null;
    copy.life++;
    copy.deferred = [];
    if (surviving > 0) copy.stored = stores[surviving - 1];
    if (surviving === stores.length) return;
    const lost = { program: copy.place.program, value: JSON.stringify(stores.at(-1)) };
    this.#world.report(copy, { kind: "host.daemon-lost-store", ...lost }, cause);
  }

  #reportUnit(copy: Copy, active: string, sub: string, result: string, cause: number): void {
    const { unit } = copy.place;
    const fact = { kind: "systemd.unit", unit, load: "loaded", active, sub, result };
    this.#world.report(copy, fact, cause);
  }
}
