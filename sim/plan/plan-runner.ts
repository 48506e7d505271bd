import { type Micros, TimeHeap } from "../../core/kernel/index.js";
import type { DenialReason, ServiceConfig } from "../../core/models/update/index.js";
import { soakOf } from "../../core/operate/update-server/index.js";
import { type FutureDraft, type HostWait, newFuture, type SampledRollout } from "./course.js";
import { DrivenUpdates } from "./driven-updates.js";
import { type Engine, type Family, familyOf } from "./family.js";
import { type Answer, GroupLedger } from "./group-ledger.js";
import { drawOutcomes, drawTimes, GOOD, type HostTimes, NO_BOOT } from "./host-times.js";
import { KnownHosts } from "./known-hosts.js";
import { epochOf, OwnWindow, type RebootStrategy } from "./reboots.js";
import { PUBLISHED_AT, type RolloutPlan } from "./rollout-plan.js";
import { SoakGate } from "./soak-gate.js";
import { strategyOf } from "./strategy.js";
import { needsOf } from "./versions.js";

const GRANTED: Answer = { granted: true };
const HALTED: Answer = { granted: false, rule: "rollout-halted", until: Number.POSITIVE_INFINITY };

/** What a host does next, besides the steps of the reboot strategy. */
const ASK = 0;
const INSTALLED = 1;
const UP = 2;
const REPORT = 3;
const SILENT = 4;
const SKIPPED = 5;
const STUCK = 6;

/**
 * Executes a plan without whole machines. A host is a row of numbers, and sleeps until something about it can change. All
 * decisions are those of the machines' own functions, so a future has the same times as the machines themselves.
 */
export class PlanRunner {
  /** Events of all futures so far: a measure of work that is the same on every computer. */
  events = 0;
  readonly #plan: RolloutPlan;
  readonly #ledgers: readonly GroupLedger[];
  /** Whether each host needs the release. */
  readonly #needs: readonly boolean[];
  /** A key is twice the host's number, or one more, so at the same instant the host with the lowest number comes first. */
  readonly #queue: TimeHeap;
  readonly #reboots: RebootStrategy;
  readonly #window: OwnWindow;
  readonly #family: Family;
  readonly #known: KnownHosts | null;
  /** Between a denied request and the next one, besides the engine's own delay. */
  readonly #deniedPause: Micros;
  readonly #steps: Uint8Array;
  readonly #engines: (Engine | null)[];
  #times: HostTimes;
  #outcomes: Uint8Array | null = null;
  #future: FutureDraft;
  #driver: DrivenUpdates | null = null;
  #soak: SoakGate | null = null;
  /** Hosts that aren't back from their reboot yet. */
  #missing = 0;

  constructor(plan: RolloutPlan) {
    const size = plan.hosts.length;
    const service: ServiceConfig = {
      profile: plan.profile,
      applications: [],
      grantLatency: 0,
      epoch: epochOf(plan),
      zones: plan.zones,
    };
    this.#plan = plan;
    this.#needs = needsOf(plan.hosts, plan.version);
    this.#ledgers = plan.groups.map(({ policy }, group) => {
      const members = plan.hosts.filter((host, i) => host.group === group && this.#needs[i]);
      return new GroupLedger(service, policy, members.length, size, plan.outset);
    });
    this.#queue = new TimeHeap(2 * size);
    this.#window = new OwnWindow(plan);
    this.#family = familyOf(plan);
    this.#known = plan.outset ? new KnownHosts(plan, plan.outset, this.#family) : null;
    this.#reboots = strategyOf(plan, {
      schedule: (host, at) => this.#queue.push(at, 2 * host + 1),
      drain: (host, now) => this.#drain(host, now),
      refused: (host) => {
        this.#future.waits[host] = "budget";
      },
      // The driver answers in an event of its own, because the controller is in the middle of a step.
      gaveUp: (host, next, now) => {
        if (this.#driver !== null) this.#schedule(host, next === "skip" ? SKIPPED : STUCK, now);
      },
      reboot: (host, now) => this.#reboot(host, now),
    });
    // In profile `faithful`, a denial is an error, which the host reports before it schedules its next check.
    this.#deniedPause = (plan.profile === "faithful" ? 4 : 2) * plan.times.message;
    this.#steps = new Uint8Array(size);
    this.#engines = new Array<Engine | null>(size).fill(null);
    this.#times = drawTimes(plan, 0);
    this.#future = newFuture(plan);
  }

  /** Executes the plan with the random numbers of a seed. */
  run(seed: number): SampledRollout {
    const size = this.#plan.hosts.length;
    this.#times = drawTimes(this.#plan, seed);
    this.#outcomes = drawOutcomes(this.#plan, seed);
    this.#future = newFuture(this.#plan);
    this.#missing = 0;
    this.#queue.clear();
    this.#reboots.clear(this.#times, seed);
    this.#known?.clear(seed, this.#times, (host, at) => this.#schedule(host, ASK, at));
    for (const ledger of this.#ledgers) ledger.clear();
    this.#driver = this.#driverOf(seed);
    this.#soak = this.#soakOf();
    for (let host = 0; host < size; host++) if (this.#needs[host]) this.#begin(host, seed);
    const end = PUBLISHED_AT + this.#plan.horizon;
    while (this.#missing > 0) {
      const { time } = this.#queue;
      const own = this.#reboots.time;
      const parked = this.#known?.crowd.time ?? Number.POSITIVE_INFINITY;
      const driven = this.#driver?.time ?? Number.POSITIVE_INFINITY;
      if (Math.min(time, own, parked, driven) > end) break;
      this.events++;
      const { key } = this.#queue;
      if (driven <= Math.min(time, own, parked)) this.#driver?.advance(driven);
      else if (parked < time) this.#known?.crowd.next();
      else if (own < time || (own === time && 2 * this.#reboots.host + 1 < key)) {
        this.#reboots.next();
      } else if (key % 2 === 0) this.#proceed(key / 2, time);
      else {
        this.#queue.pop();
        this.#reboots.due((key - 1) / 2, time);
      }
    }
    this.#future.troubles = this.#reboots.finish?.() ?? [];
    this.#future.interrupted = this.#reboots.interrupted;
    const hangs = this.#future.troubles.some(({ kind }) => kind === "hang");
    if (!hangs) this.#future.aftermath = this.#reboots.aftermath?.();
    return this.#future;
  }

  /** Why the strategy didn't reboot a host in the last future; null if it can't say. */
  whyNot(host: number): string | null {
    return this.#reboots.whyNot?.(host) ?? null;
  }

  /** Why the driver didn't begin a host in the last future; null if it did, or there is none. */
  whyNotBegun(host: number): string | null {
    return this.#driver?.whyNot(host) ?? null;
  }

  #driverOf(seed: number): DrivenUpdates | null {
    const { driver, staged } = this.#plan;
    if (driver === undefined) return null;
    return new DrivenUpdates(this.#plan, driver, seed, this.#future, {
      begin: (host, now) => {
        const { download, install } = this.#times;
        const { steps = 0 } = this.#plan.times;
        const takes = steps + (staged ? 0 : (download[host] ?? 0) + (install[host] ?? 0));
        this.#future.offered[host] = now - PUBLISHED_AT;
        this.#future.granted[host] = now - PUBLISHED_AT;
        this.#wait(host, "install", takes);
        this.#schedule(host, INSTALLED, now + takes);
      },
      halt: (now) => this.#reboots.halt?.(now),
    });
  }

  /** Only a running service has a soak time. */
  #soakOf(): SoakGate | null {
    const { groups, outset } = this.#plan;
    const [known, policy] = [this.#known, groups[0]?.policy];
    if (known === null || outset === undefined || !policy || !soakOf(policy)) return null;
    return new SoakGate({ ...policy, ...known.pace }, known.version, outset, {
      after: (last, from) => this.#checkFrom(known.engine, last, from),
      wake: (host, since, at) => {
        this.#wait(host, "soaking", at - since);
        this.#schedule(host, ASK, at);
      },
    });
  }

  /** Begins with the host's first check at which it can get the release. */
  #begin(host: number, seed: number): void {
    const { outset: initial, staged, times } = this.#plan;
    if (this.#plan.hosts[host]?.isDown) {
      this.#future.waits[host] = "down";
      if (this.#driver === null) this.#reboots.dead?.(host, PUBLISHED_AT);
      return;
    }
    this.#missing++;
    if (this.#driver !== null) return;
    const engine = this.#known?.engine ?? this.#family.start(host, seed);
    this.#engines[host] = engine;
    if (staged) {
      this.#future.granted[host] = 0;
      this.#schedule(host, INSTALLED, PUBLISHED_AT);
      return;
    }
    const known = this.#known;
    const started = startedAt(this.#times, host);
    if (known === null) {
      const turn = this.#family.turnOf(host, seed, engine);
      this.#awaitTurn(host, turn, started + this.#family.firstCheck(engine) + times.message);
    } else if (initial?.updating[host]) {
      if (known.hops[host] === 1) this.#future.granted[host] = 0;
      known.reports.push(started, host);
      this.#schedule(host, UP, started);
    } else this.#awaitTurn(host, known.turnOf(host), known.firstCheck(host));
  }

  /** Schedules the first check from `check` on at which it is the host's turn. */
  #awaitTurn(host: number, turn: Micros | null, check: Micros): void {
    const { times } = this.#plan;
    const engine = this.#engineOf(host);
    if (turn === null) {
      this.#future.waits[host] = "not-its-turn";
      return;
    }
    this.#future.offered[host] = turn;
    const from = PUBLISHED_AT + turn;
    let at = this.#known?.skip(check, from) ?? check;
    while (at < from) at += 2 * times.message + this.#family.nextCheck(engine);
    this.#wait(host, "not-its-turn", turn);
    this.#wait(host, "check", at - from);
    this.#schedule(host, ASK, at);
  }

  /** Executes the first event of the queue, which is one of the host itself. */
  #proceed(host: number, now: Micros): void {
    switch (this.#steps[host]) {
      case ASK:
        this.#ask(host, now);
        return;
      case INSTALLED:
        this.#queue.pop();
        this.#future.installed[host] = now - PUBLISHED_AT;
        this.#future.waits[host] = this.#window.opensAt(now) > now ? "window" : "others";
        if (this.#plan.hosts[host]?.isPaused) this.#future.waits[host] = "paused";
        else this.#reboots.ready(host, now);
        return;
      case UP:
        this.#queue.pop();
        this.#backUp(host, now);
        return;
      case SILENT:
        this.#queue.pop();
        if (this.#driver !== null) this.#driver.lost(host, "silent", now);
        else {
          this.#ledgerOf(host).miss(host, PUBLISHED_AT + (this.#future.down[host] as number), now);
          this.#obeyHalt(host, now);
        }
        return;
      case SKIPPED:
        this.#queue.pop();
        this.#reboots.withdraw?.(host, now);
        this.#driver?.lost(host, "skipped", now);
        return;
      case STUCK:
        this.#queue.pop();
        this.#driver?.halt("orrery rollout halts, because a drain has timed out", now);
        return;
      default:
        this.#queue.pop();
        this.#report(host, now);
    }
  }

  #report(host: number, now: Micros): void {
    const isGood = (this.#outcomes?.[host] ?? GOOD) === GOOD;
    if (this.#driver === null) {
      this.#ledgerOf(host).complete(host, now, isGood);
      this.#soak?.reported(now, isGood);
      this.#obeyHalt(host, now);
    } else if (isGood) this.#driver.booted(host, now);
    else this.#driver.lost(host, "failed", now);
  }

  #obeyHalt(host: number, now: Micros): void {
    if (this.#future.isHalted || !this.#ledgerOf(host).isHalted) return;
    this.#future.isHalted = true;
    this.#reboots.halt?.(now);
  }

  #ask(host: number, now: Micros): void {
    const engine = this.#engineOf(host);
    const ledger = this.#ledgerOf(host);
    if (!ledger.isHalted && this.#soak?.holds(host, now)) {
      this.#queue.pop();
      this.#future.waits[host] = "soaking";
      return;
    }
    const unasked = ledger.isHalted ? HALTED : GRANTED;
    const answer = this.#family.hasPolicy ? ledger.ask(host, now) : unasked;
    if (!answer.granted) {
      this.#deny(host, answer.rule, answer.until, now);
      return;
    }
    const { message } = this.#plan.times;
    const download = this.#times.download[host] as number;
    const install = this.#times.install[host] as number;
    this.#family.downloaded(engine);
    this.#soak?.granted(host);
    if ((this.#known?.hops[host] ?? 1) === 1) this.#future.granted[host] = now - PUBLISHED_AT;
    const installedAt = now + this.#family.messages * message + download + install;
    this.#wait(host, "install", installedAt - now);
    this.#steps[host] = INSTALLED;
    this.#queue.replace(installedAt);
    this.#known?.reports.push(installedAt + (this.#times.away[host] as number), host);
    this.#known?.crowd.leave(host, now);
  }

  #deny(host: number, rule: DenialReason, until: Micros, now: Micros): void {
    const ledger = this.#ledgerOf(host);
    const known = this.#known;
    // Nothing but time can lift some denials, so the host sleeps through the checks in between.
    const isFinal = ledger.isStuck || ledger.isFinal(rule);
    const from = isFinal ? until : Math.min(until, known?.reports.time ?? now);
    const isCap = rule === "max-updates-per-period" || rule === "max-concurrent";
    if (from === Number.POSITIVE_INFINITY || (isCap && known?.crowd.parks(host, from))) {
      this.#queue.pop();
      this.#future.waits[host] = rule;
      return;
    }
    const at = this.#checkFrom(this.#engineOf(host), now, from);
    this.#wait(host, rule, at - now);
    this.#queue.replace(at);
  }

  /** Returns the first check from `from` on of a host whose checks since `last` are denied. */
  #checkFrom(engine: Engine, last: Micros, from: Micros): Micros {
    let at = this.#known?.skip(last, from) ?? last;
    while (at <= last || at < from) at += this.#deniedPause + this.#family.nextCheck(engine);
    return at;
  }

  #drain(host: number, now: Micros): void {
    this.#future.drained[host] = now - PUBLISHED_AT;
    this.#future.waits[host] = "drain";
  }

  #reboot(host: number, now: Micros): void {
    const future = this.#future;
    const since = PUBLISHED_AT + (future.installed[host] as number);
    const drained = Math.min(PUBLISHED_AT + (future.drained[host] as number), now);
    const away = this.#times.away[host] as number;
    const opened = Math.min(this.#window.opensAt(since), drained);
    if (drained < now) {
      this.#wait(host, future.waits[host] === "budget" ? "budget" : "drain", now - drained);
    }
    this.#wait(host, "window", opened - since);
    this.#wait(host, "others", drained - opened);
    this.#wait(host, "reboot", away);
    future.down[host] = now - PUBLISHED_AT;
    if (this.#outcomes?.[host] !== NO_BOOT) {
      this.#schedule(host, UP, now + away);
      return;
    }
    future.failed++;
    future.waits[host] = "no-boot";
    const timeout = this.#plan.groups[this.#plan.hosts[host]?.group ?? 0]?.policy.updateTimeout;
    this.#schedule(host, SILENT, now + (timeout ?? 0) + 1);
  }

  #backUp(host: number, now: Micros): void {
    const { message } = this.#plan.times;
    const known = this.#known;
    known?.reports.pop();
    if (known !== null && --(known.hops[host] as number) > 0) {
      // The check that reports a floor also asks for the next release.
      this.#ledgerOf(host).release(host, now);
      this.#awaitTurn(host, known.turnOf(host), now);
      return;
    }
    this.#future.back[host] = now - PUBLISHED_AT;
    if ((this.#outcomes?.[host] ?? GOOD) === GOOD) this.#future.up[host] = now - PUBLISHED_AT;
    else {
      this.#future.failed++;
      this.#future.waits[host] = "rolled-back";
    }
    this.#missing--;
    const isAsking = known === null && this.#driver === null && !this.#plan.staged;
    if (!isAsking || !this.#family.hasPolicy) this.#report(host, now);
    else {
      const engine = this.#engineOf(host);
      // Until the reboot, the engine went on with pings, each of which drew a number for the next one.
      const end = PUBLISHED_AT + (this.#future.down[host] as number);
      let at = PUBLISHED_AT + (this.#future.installed[host] as number);
      do at += this.#family.nextCheck(engine) + 2 * message;
      while (at < end);
      this.#schedule(host, REPORT, now + this.#family.firstCheck(engine) + message);
    }
    this.#reboots.back(host, now);
  }

  #schedule(host: number, step: number, at: Micros): void {
    this.#steps[host] = step;
    this.#queue.push(at, 2 * host);
  }

  #wait(host: number, wait: HostWait, span: Micros): void {
    const { waited, waits } = this.#future;
    waits[host] = wait;
    waited.set(wait, (waited.get(wait) ?? 0) + span);
  }

  #ledgerOf(host: number): GroupLedger {
    return this.#ledgers[this.#plan.hosts[host]?.group ?? 0] as GroupLedger;
  }

  #engineOf(host: number): Engine {
    return this.#engines[host] as Engine;
  }
}

function startedAt({ started }: HostTimes, host: number): Micros {
  return started[host] as number;
}
