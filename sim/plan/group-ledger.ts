import type { Micros } from "../../core/kernel/index.js";
import {
  type DenialReason,
  type GroupView,
  haltCauseOf,
  type NebraskaPolicy,
  newTrial,
  type PolicyVerdict,
  rolloutPolicy,
  type ServiceConfig,
  type UpdateStats,
} from "../../core/models/update/index.js";
import { trierLimit } from "../../core/operate/update-server/index.js";
import type { InitialHosts } from "./initial-hosts.js";
import { PUBLISHED_AT } from "./rollout-plan.js";
import { SlowStart } from "./slow-start.js";

/** What the service answers a host that asks for the release. */
export type Answer =
  | { readonly granted: true }
  | {
      readonly granted: false;
      readonly rule: DenialReason;
      /** No host of the group is granted the release before this time. */
      readonly until: Micros;
    };

const GRANTED: Answer = { granted: true };

/** The denial of a running service beyond its group's limits. The end of another update may lift it. */
const HELD = { allowed: false, rule: "max-concurrent", earliest: null } as const;

/** Hosts whose update has ended, or not begun, and hosts that are updating for longer than the timeout. */
const CLOSED = 0;
const OPEN = 1;
const LATE = 2;

/**
 * The updates of one group. It counts what the service counts, for hosts that are never silent for a day, and asks
 * the same policy. After a denial it remembers until when all hosts are denied.
 */
export class GroupLedger implements GroupView {
  readonly #config: ServiceConfig;
  readonly #policy: NebraskaPolicy;
  readonly #size: number;
  /** Grants in the order in which they were given. */
  readonly #times: Float64Array;
  readonly #hosts: Int32Array;
  #grants = 0;
  /** Number of each host's last grant, which alone counts; −1 without one. */
  readonly #latest: Int32Array;
  /** Hosts whose last grant is younger than the period. */
  #recent = 0;
  /** Whether the host that asks is one of them, and takes its own place (profile `fixed`). */
  #hasOwnPlace = false;
  readonly #initial: InitialHosts | undefined;
  /** Hosts with a grant before the start, the oldest first. */
  readonly #earlier: readonly number[];
  /** State of each host's update, by its number in the plan. */
  readonly #updates: Uint8Array;
  #updating = 0;
  #late = 0;
  #ended = 0;
  /** The first grant that is younger than the period, and the first that is not older than the timeout. */
  #recentFrom = 0;
  #punctualFrom = 0;
  #failed = 0;
  /** Kept only for halt rules. */
  #trial = newTrial();
  #slowStart: SlowStart | null = null;
  #isStopped = false;
  #denial: (Answer & { readonly granted: false }) | null = null;

  /**
   * @param size - number of hosts in the group that need the release
   * @param hosts - number of hosts in the plan
   */
  constructor(
    config: ServiceConfig,
    policy: NebraskaPolicy,
    size: number,
    hosts: number,
    initial?: InitialHosts,
  ) {
    this.#config = config;
    this.#policy = policy;
    this.#size = size;
    this.#initial = initial;
    const granted = initial?.granted ?? [];
    this.#earlier = [...granted.keys()]
      .filter((host) => Number.isFinite(granted[host]))
      .sort((a, b) => (granted[a] as number) - (granted[b] as number));
    const grants = initial?.hops.reduce((sum, hops) => sum + hops, this.#earlier.length) ?? size;
    this.#times = new Float64Array(grants);
    this.#hosts = new Int32Array(grants);
    this.#latest = new Int32Array(hosts);
    this.#updates = new Uint8Array(hosts);
  }

  clear(): void {
    this.#grants = this.#updating = this.#late = this.#ended = this.#failed = 0;
    this.#trial = newTrial();
    this.#recent = this.#recentFrom = this.#punctualFrom = 0;
    this.#isStopped = false;
    this.#denial = null;
    this.#updates.fill(CLOSED);
    this.#latest.fill(-1);
    if (this.#initial !== undefined) this.#restore(this.#initial);
  }

  #restore({ attempted, granted, hops, survival, trial, updating }: InitialHosts): void {
    this.#slowStart = this.#policy.slowStart && this.#isWary ? new SlowStart() : null;
    for (const host of this.#earlier) {
      this.#grant(host, PUBLISHED_AT + (granted[host] as number));
      if (updating[host] === 1) continue;
      this.#close(host);
      const survivedAt = PUBLISHED_AT + (granted[host] as number) + survival;
      this.#slowStart?.ended(host, hops[host] === 0 ? survivedAt : null);
    }
    this.#ended = attempted;
    const { ended, failed, open } = this.#trial;
    for (let i = 1; i <= trial.ended; i++) ended.add(String(-i));
    for (let i = 1; i <= trial.failed; i++) failed.add(String(-i));
    for (let i = 1; i <= trial.silent; i++) open.set(String(-i), Number.NEGATIVE_INFINITY);
    this.#checkHalt(PUBLISHED_AT);
  }

  /** Answers a host whose turn has come. */
  ask(host: number, now: Micros): Answer {
    if (this.#denial !== null && now < this.#denial.until && !this.#isRecent(host)) {
      return this.#denial;
    }
    const policy = this.#isStopped ? { ...this.#policy, updatesEnabled: false } : this.#policy;
    const question = {
      config: this.#config,
      policy,
      hasFailed: false,
      isHalted: this.isHalted,
      turnAt: now,
      group: this,
    };
    this.#age(now);
    this.#hasOwnPlace = this.#config.profile === "fixed" && this.#isRecent(host);
    const own = rolloutPolicy(question, now);
    const verdict = (own.allowed && this.#hold(host, now)) || own;
    if (!verdict.allowed) {
      const { earliest, rule } = verdict;
      // The service then disables updates, until an operator enables them again.
      if (rule === "max-timed-out") this.#isStopped = true;
      this.#denial = { granted: false, rule, until: earliest ?? Number.POSITIVE_INFINITY };
      return this.#denial;
    }
    this.#denial = null;
    this.#grant(host, now);
    return GRANTED;
  }

  /** Only a running service in profile `fixed` has the rules of `holdOf` and `freePlaces`. */
  get #isWary(): boolean {
    return this.#initial !== undefined && this.#config.profile === "fixed";
  }

  /** Whether an update counts as in progress beyond the timeout. */
  get #keepsLatePlaces(): boolean {
    const { safeMode, keepsPlaces } = this.#policy;
    const isFreed = this.#isWary && !safeMode && !keepsPlaces && this.#ended > this.#failed;
    return this.#config.profile === "fixed" && !isFreed;
  }

  #hold(host: number, now: Micros): PolicyVerdict | null {
    if (this.#hasEnoughTriers()) return HELD;
    const earliest = this.#slowStart?.heldUntil(host, now) ?? null;
    return earliest === null ? null : { ...HELD, earliest };
  }

  /** Few hosts may try a release that has not worked yet. */
  #hasEnoughTriers(): boolean {
    const { ended, failed } = this.#trial;
    if (!this.#isWary || this.#policy.halt === undefined || ended.size > failed.size) return false;
    return this.#updating + this.#late >= (failed.size > 0 ? 1 : trierLimit(this.#policy));
  }

  #grant(host: number, now: Micros): void {
    if (!this.#isRecent(host)) this.#recent++;
    this.#latest[host] = this.#grants;
    this.#times[this.#grants] = now;
    this.#hosts[this.#grants++] = host;
    this.#updates[host] = OPEN;
    this.#updating++;
    this.#slowStart?.granted(host);
  }

  /** Whether failures or silent hosts have stopped the rollout. */
  get isHalted(): boolean {
    return this.#trial.halted !== null;
  }

  /** Records that a host has not been heard of since its reboot. */
  miss(host: number, since: Micros, now: Micros): void {
    this.#trial.open.set(String(host), since);
    this.#checkHalt(now);
  }

  /** Records that a host has reported its update. */
  complete(host: number, now: Micros, isGood: boolean): void {
    if (this.#policy.halt !== undefined) {
      this.#trial.open.delete(String(host));
      this.#trial.ended.add(String(host));
      if (!isGood) this.#trial.failed.add(String(host));
      this.#checkHalt(now);
    }
    // An update that was staged has no grant.
    if (this.#updates[host] === CLOSED) return;
    if (!isGood) this.#failed++;
    this.#ended++;
    this.#slowStart?.ended(host, isGood ? now + (this.#initial?.survival ?? 0) : null);
    this.release(host, now);
    // Without halt rules, a running service stops if the first update that ends has failed.
    if (this.#isWary && !this.#policy.halt && !isGood && this.#ended === 1)
      this.#trial.halted = "failures";
  }

  /** Frees a host's place among the updating hosts. An update to a floor ends with only this. */
  release(host: number, now: Micros): void {
    this.#age(now);
    this.#close(host);
  }

  #close(host: number): void {
    if (this.#updates[host] === LATE) this.#late--;
    else this.#updating--;
    this.#updates[host] = CLOSED;
    if (this.#denial !== null && !this.isFinal(this.#denial.rule)) this.#denial = null;
  }

  /** Whether only time can lift a denial, and not the end of another host's update. */
  isFinal(rule: DenialReason): boolean {
    if (rule === "max-updates-per-period") return !this.#policy.safeMode;
    return rule !== "max-concurrent";
  }

  /** Whether nothing can lift the last denial, because no update is left whose end could. */
  get isStuck(): boolean {
    const { until = 0 } = this.#denial ?? {};
    return until === Number.POSITIVE_INFINITY && this.#updating + this.#late === 0;
  }

  stats(): UpdateStats {
    return {
      total: this.#size,
      attempted: this.#ended,
      succeeded: this.#ended - this.#failed,
      grantedInLastPeriod: this.#recent - Number(this.#hasOwnPlace),
      inProgress: this.#updating + (this.#keepsLatePlaces ? this.#late : 0),
      timedOut: this.#late,
    };
  }

  periodFreeAt(max: number): Micros | null {
    // This is too early if some of the grants no longer count, which only costs another question.
    const last = this.#times[this.#recentFrom + this.stats().grantedInLastPeriod - max];
    return max > 0 && last !== undefined ? last + this.#policy.periodInterval : null;
  }

  placeFreeAt(max: number): Micros | null {
    if (this.#keepsLatePlaces || max <= 0) return null;
    let missing = this.#updating - max + 1;
    for (let i = this.#punctualFrom; i < this.#grants; i++) {
      if (!this.#counts(i) || this.#updates[this.#hosts[i] as number] !== OPEN) continue;
      missing--;
      if (missing === 0) return (this.#times[i] as number) + this.#policy.updateTimeout + 1;
    }
    return null;
  }

  #checkHalt(now: Micros): void {
    const { halt, updateTimeout } = this.#policy;
    if (halt === undefined || this.isHalted) return;
    this.#trial.halted = haltCauseOf(halt, this.#trial, updateTimeout, now);
    if (this.isHalted) this.#denial = null;
  }

  #isRecent(host: number): boolean {
    return (this.#latest[host] as number) >= this.#recentFrom;
  }

  #counts(grant: number): boolean {
    return this.#latest[this.#hosts[grant] as number] === grant;
  }

  /** Moves grants whose time has come. */
  #age(now: Micros): void {
    const { periodInterval, updateTimeout } = this.#policy;
    while (
      this.#recentFrom < this.#grants &&
      (this.#times[this.#recentFrom] as number) <= now - periodInterval
    ) {
      if (this.#counts(this.#recentFrom++)) this.#recent--;
    }
    while (
      this.#punctualFrom < this.#grants &&
      now - (this.#times[this.#punctualFrom] as number) > updateTimeout
    ) {
      const host = this.#hosts[this.#punctualFrom] as number;
      if (!this.#counts(this.#punctualFrom++) || this.#updates[host] !== OPEN) continue;
      this.#updates[host] = LATE;
      this.#updating--;
      this.#late++;
    }
  }
}
