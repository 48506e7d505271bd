import { MINUTE, type Micros, SECOND, stepInPlace } from "../../core/kernel/index.js";
import { opensAt, type WeeklyWindow } from "../../core/models/drain-controller/index.js";
import {
  changeFor,
  type RollingConfig,
  type RollingState,
  type RollingStimulus,
  rollingReboots,
  type Semaphore,
} from "../../core/models/update/index.js";
import type { Aftermath, Trouble } from "../../core/operate/plan/index.js";
import {
  type Policy,
  parseWindow,
  type RebootWindow,
  windowOpensAt,
} from "../../core/rules/policy/index.js";
import type { HostTimes } from "./host-times.js";
import { PUBLISHED_AT, type RolloutPlan } from "./rollout-plan.js";

/** What a reboot strategy asks for. */
export interface RebootActions {
  /** Calls `due` for the host at this time. */
  schedule(host: number, at: Micros): void;
  /** The host has got its place, so its drain begins. */
  drain(host: number, now: Micros): void;
  /** An eviction from the host was refused. */
  refused(host: number): void;
  /** The drain of the host has timed out, and the controller skips it or stops. */
  gaveUp?(host: number, next: "skip" | "fail", now: Micros): void;
  reboot(host: number, now: Micros): void;
}

/** Decides when hosts with an installed update reboot. */
export interface RebootStrategy {
  /** The first of the events that the strategy keeps itself, besides those it has scheduled; Infinity if none. */
  readonly time: Micros;
  readonly host: number;
  /** Forgets the last future. @param times - of the next one */
  clear(times: HostTimes, seed: number): void;
  ready(host: number, now: Micros): void;
  /** The host needs the release, but is down for good. */
  dead?(host: number, now: Micros): void;
  due(host: number, now: Micros): void;
  /** Handles its own first event. */
  next(): void;
  /** The host's services run again after the reboot. */
  back(host: number, now: Micros): void;
  /** A halt rule has stopped the rollout. */
  halt?(now: Micros): void;
  /** The host needs no reboot any more. */
  withdraw?(host: number, now: Micros): void;
  /** Ends a future, and returns what went wrong in its drains. */
  finish?(): readonly Omit<Trouble, "ppm">[];
  /** The workloads that its drains and reboots have left without a ready pod. */
  readonly interrupted?: readonly string[];
  /** Lets the cluster come to rest after `finish`, and returns the harm that lasts; undefined without pods. */
  aftermath?(): Aftermath | undefined;
  /** Why a host with an installed update has not rebooted at the end. */
  whyNot?(host: number): string | null;
}

export function windowOf({ reboots }: RolloutPlan): RebootWindow | null {
  const parsed = parseWindow(reboots.windowStart, reboots.windowLength);
  return parsed.ok ? parsed.window : null;
}

/** UTC time at which the clock of a plan's machines showed 0. */
export function epochOf({ start }: RolloutPlan): Micros {
  return start - PUBLISHED_AT;
}

/** The reboot window, which locksmith looks at once, when the update is installed. */
export class OwnWindow {
  readonly #rule: Pick<Policy, "window" | "zone">;
  readonly #weekly: WeeklyWindow | null;
  readonly #epoch: Micros;

  constructor(plan: RolloutPlan) {
    this.#rule = { window: windowOf(plan), zone: plan.reboots.zone };
    this.#weekly = plan.drains?.settings.window ?? null;
    this.#epoch = epochOf(plan);
  }

  /** Returns when the window opens, or `now` within it. */
  opensAt(now: Micros): Micros {
    if (this.#weekly !== null) return opensAt(this.#weekly, this.#epoch + now) - this.#epoch;
    return windowOpensAt(this.#rule, this.#epoch, now);
  }
}

/** Each host reboots by itself. */
export class OwnReboots implements RebootStrategy {
  readonly time = Number.POSITIVE_INFINITY;
  readonly host = -1;
  readonly #window: OwnWindow;
  readonly #actions: RebootActions;

  constructor(plan: RolloutPlan, actions: RebootActions) {
    this.#window = new OwnWindow(plan);
    this.#actions = actions;
  }

  clear(): void {}

  ready(host: number, now: Micros): void {
    const at = this.#window.opensAt(now);
    if (at === now) this.#actions.reboot(host, now);
    else this.#actions.schedule(host, at);
  }

  due(host: number, now: Micros): void {
    this.#actions.reboot(host, now);
  }

  next(): void {}

  back(): void {}
}

/** Locksmith's waits after a failed attempt. */
const INITIAL_INTERVAL: Micros = 5 * SECOND;
const MAX_INTERVAL: Micros = 5 * MINUTE;

type LockStep = "read" | "write" | "read-to-release" | "write-to-release";

/**
 * Locksmith: hosts compete for a lock in etcd. Each reads the semaphore, and writes it if a permit is left and nobody else
 * has written it since.
 */
export class LockedReboots implements RebootStrategy {
  readonly time = Number.POSITIVE_INFINITY;
  readonly host = -1;
  readonly #window: OwnWindow;
  readonly #actions: RebootActions;
  readonly #plan: RolloutPlan;
  readonly #steps: LockStep[] = [];
  readonly #intervals: Float64Array;
  /** The index of the semaphore that a host has read, and the semaphore that it writes. */
  readonly #readAt: Int32Array;
  readonly #written: (Semaphore | null)[];
  #semaphore: Semaphore = { semaphore: 0, max: 0, holders: null };
  #index = 0;
  /** How long each host's requests to etcd take. */
  #latencies: Float64Array;

  constructor(plan: RolloutPlan, actions: RebootActions) {
    const size = plan.hosts.length;
    this.#plan = plan;
    this.#actions = actions;
    this.#window = new OwnWindow(plan);
    this.#intervals = new Float64Array(size);
    this.#readAt = new Int32Array(size);
    this.#written = new Array<Semaphore | null>(size).fill(null);
    this.#latencies = this.#intervals;
  }

  clear({ etcd }: HostTimes): void {
    const { max } = this.#plan.reboots;
    this.#latencies = etcd;
    this.#semaphore = { semaphore: max, max, holders: null };
    this.#index = 0;
    this.#intervals.fill(INITIAL_INTERVAL);
  }

  /** Before it competes for the lock, a host creates the semaphore unless it exists, and makes sure not to hold it. */
  ready(host: number, now: Micros): void {
    // Without permits, all attempts up to the horizon fail.
    if (this.#plan.reboots.max === 0) return;
    this.#schedule(host, "read", this.#window.opensAt(now) + 3 * this.#latencyOf(host));
  }

  next(): void {}

  due(host: number, now: Micros): void {
    switch (this.#steps[host]) {
      case "read":
        this.#readToLock(host, now);
        return;
      case "write":
        if (this.#write(host)) this.#actions.reboot(host, now);
        else this.#retry(host, now);
        return;
      case "read-to-release":
        this.#read(host, "unlock");
        this.#schedule(host, "write-to-release", now + this.#latencyOf(host));
        return;
      case "write-to-release":
        if (this.#write(host)) return;
        this.#scheduleRelease(host, now + this.#lengthen(host));
        return;
      default:
        throw new Error(`host ${host} has no attempt`);
    }
  }

  back(host: number, now: Micros): void {
    this.#intervals[host] = INITIAL_INTERVAL;
    this.#scheduleRelease(host, now + this.#plan.times.settle);
  }

  #readToLock(host: number, now: Micros): void {
    if (this.#semaphore.semaphore > 0 && this.#read(host, "lock")) {
      this.#schedule(host, "write", now + this.#latencyOf(host));
    } else this.#retry(host, now);
  }

  /** Returns false if the lock is refused. */
  #read(host: number, purpose: "lock" | "unlock"): boolean {
    const change = changeFor(purpose, this.#semaphore, String(host));
    this.#written[host] = change.change === "write" ? change.semaphore : null;
    this.#readAt[host] = this.#index;
    return change.change === "write";
  }

  /** Returns false if somebody has written the semaphore since the host has read it. */
  #write(host: number): boolean {
    const written = this.#written[host] ?? null;
    if (this.#readAt[host] !== this.#index || written === null) return false;
    this.#semaphore = written;
    this.#index++;
    return true;
  }

  #retry(host: number, now: Micros): void {
    this.#schedule(host, "read", now + this.#lengthen(host) + this.#latencyOf(host));
  }

  #lengthen(host: number): Micros {
    const interval = Math.min(2 * (this.#intervals[host] as number), MAX_INTERVAL);
    this.#intervals[host] = interval;
    return interval;
  }

  #latencyOf(host: number): Micros {
    return this.#latencies[host] as number;
  }

  #scheduleRelease(host: number, at: Micros): void {
    this.#schedule(host, "read-to-release", at + 2 * this.#latencyOf(host));
  }

  #schedule(host: number, step: LockStep, at: Micros): void {
    this.#steps[host] = step;
    this.#actions.schedule(host, at);
  }
}

/** `rolling` where there is nothing to drain. It has the same times as `ControlledReboots`, and is faster. */
export class RollingReboots implements RebootStrategy {
  readonly #actions: RebootActions;
  readonly #config: RollingConfig;
  readonly #settling: { readonly settle: Micros };
  #state: RollingState;
  #timerAt: Micros = Number.POSITIVE_INFINITY;

  constructor(plan: RolloutPlan, actions: RebootActions) {
    this.#actions = actions;
    this.#config = rollingConfigOf(plan);
    this.#settling = plan.times;
    this.#state = rollingReboots.create(this.#config);
  }

  get time(): Micros {
    return this.#timerAt;
  }

  /** The controller comes before all hosts. */
  readonly host = -1;

  clear(): void {
    this.#state = rollingReboots.create(this.#config);
    this.#timerAt = Number.POSITIVE_INFINITY;
  }

  ready(host: number, now: Micros): void {
    this.#step({ kind: "host-ready", host }, now);
  }

  due(host: number, now: Micros): void {
    this.#step({ kind: "host-back", host }, now);
  }

  next(): void {
    const now = this.#timerAt;
    this.#timerAt = Number.POSITIVE_INFINITY;
    this.#step({ kind: "timer", timer: "window" }, now);
  }

  back(host: number, now: Micros): void {
    const { settle } = this.#settling;
    if (settle > 0) this.#actions.schedule(host, now + settle);
    else this.#step({ kind: "host-back", host }, now);
  }

  #step(stimulus: RollingStimulus, now: Micros): void {
    for (const effect of stepInPlace(rollingReboots, this.#state, stimulus, now).effects) {
      if (effect.kind === "arm-timer") this.#timerAt = now + effect.delay;
      else this.#actions.reboot(effect.host, now);
    }
  }
}

export function rollingConfigOf(plan: RolloutPlan): RollingConfig {
  return {
    max: plan.reboots.max,
    window: windowOf(plan),
    zone: plan.reboots.zone,
    epoch: epochOf(plan),
    budgets: plan.budgets.map(({ allowed }) => allowed),
    pods: plan.hosts.map(({ budgets }) => budgets),
  };
}
