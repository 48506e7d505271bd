import type { HostState } from "../../core/host/index.js";
import {
  createGenerator,
  type Generator,
  type Micros,
  type NodeIndex,
  nextBelow,
  SECOND,
} from "../../core/kernel/index.js";
import { FLEET_FIXES } from "../../core/models/fleet/index.js";
import { fieldsOf, textOf } from "../../core/view/index.js";
import { type Agenda, PACKET, TIMER, type TimerSlot } from "../agenda/index.js";
import { isTimed } from "../scenario/index.js";
import { SleepingClocks } from "./clocks.js";
import { isForSleepers } from "./events.js";
import {
  CONTACT_SETTLES,
  countdownOf,
  isBystander,
  type News,
  newsOf,
  reactionOf,
  SilentNews,
  UNIT_SETTLES,
} from "./news.js";
import {
  type Obstacle,
  obstacleForAll,
  obstacleOn,
  restlessDaemon,
  waitsForEtcd,
  whyNeverQuiet,
} from "./obstacles.js";
import type { SleepingRun } from "./run.js";
import { Wakefulness } from "./wakefulness.js";

/** A clock that has gained or lost this much in a sleep ends it. Drift is looked at often enough to stay below twice that. */
const DRIFT_MAX: Micros = SECOND / 4;

/** The cluster wakes this long before a fault, so that the fault meets messages in flight and writes that are not synced. */
const BEFORE_FAULT: Micros = 2 * SECOND;

/** Returns what skips the quiet time of a run; null if its scenario doesn't ask for that, or can have none. */
export function startQuietTime(run: SleepingRun, agenda: Agenda, seed: number): QuietTime | null {
  if ((run.scenario.quietTime ?? "simulate") === "simulate") return null;
  const reason = whyNeverQuiet(run.scenario);
  if (reason === null) return new QuietTime(run, agenda, seed);
  run.schedule(0, () => run.record("", "quiet.prevented", { reason, since: 0 }, null));
  return null;
}

/**
 * Decides when etcd and fleet sleep. They do when there has been no news for longer than their longest countdown, and
 * there is no obstacle. Everything else goes on, and the first news wakes them. A fleetd that is neither on a member nor
 * the lead engine sleeps alone when there is no news for its host.
 *
 * An audit makes the same decisions, but stops no clock. News that etcd or fleet cause in what would be a sleep is a
 * violation.
 */
export class QuietTime {
  readonly #run: SleepingRun;
  readonly #agenda: Agenda;
  /** Null in an audit. */
  readonly #clocks: SleepingClocks | null;
  readonly #sorter: SleepingClocks;
  readonly #silent: SilentNews;
  readonly #wakefulness: Wakefulness;
  readonly #draws: Generator;
  readonly #machines = new Map<string, NodeIndex[]>();
  /** Hosts that don't sleep alone. */
  readonly #awake: Set<NodeIndex>;
  /** Hosts that have had a member, fleetd or a restless daemon. The look of each second skips the others. */
  readonly #notable = new Set<NodeIndex>();
  /** Those of `#awake`, in its order; null until they are needed again. */
  #notableAwake: Set<NodeIndex> | null = null;
  /** What waits for the end of the present sleep. */
  readonly #resting: (() => void)[] = [];
  /** When the present sleep of the cluster began; null while it is awake. */
  #since: Micros | null = null;
  /** Numbers sleeps and waking times, so that a look from an earlier one is dropped. */
  #phase = 0;
  /** Until when news keeps the cluster, all hosts, and each host awake. */
  #busyUntil: Micros = 0;
  #allUntil: Micros = 0;
  readonly #hostUntil: Float64Array;
  /** Until when news explains that keys expire. */
  #explainsUntil: Micros = 0;
  #lastNews: Obstacle = { reason: "", node: -1 };
  /** The longest countdown of any host so far. */
  #countdown: Micros = 0;
  /** The same for the time in which fleet reacts to a machine. */
  #reaction: Micros = UNIT_SETTLES;
  /** Parts per million by which waiting times are longer. It is drawn, so that news meets periodic timers in any phase. */
  #extra: number;
  #engine: NodeIndex = -1;
  #leader: NodeIndex = 0;
  /** Whether the event that is carried out is for etcd or fleet. */
  #isOwnEvent = false;

  constructor(run: SleepingRun, agenda: Agenda, seed: number) {
    const { hosts, scenario, plan } = run;
    this.#run = run;
    this.#agenda = agenda;
    this.#sorter = new SleepingClocks(run, agenda);
    this.#clocks = scenario.quietTime === "audit" ? null : this.#sorter;
    this.#silent = new SilentNews(hosts);
    this.#wakefulness = new Wakefulness(run);
    this.#draws = createGenerator(seed, "quiet");
    this.#extra = nextBelow(this.#draws, 500_000);
    this.#awake = new Set(hosts.keys());
    this.#hostUntil = new Float64Array(hosts.length);
    for (const [node, { config }] of hosts.entries()) {
      this.#machines.set(config.machineId, [...(this.#machines.get(config.machineId) ?? []), node]);
    }
    agenda.watcher = (what, node, payload, delay, guard) =>
      this.#added(what, node, payload, delay, guard);
    run.network.onImpair = () => this.#hear("all", "a cut or disturbed link", -1, false);
    for (const { at } of plan.faults.filter(isTimed)) {
      run.schedule(Math.max(0, at - BEFORE_FAULT), () => this.#hear("all", "the next fault", -1));
    }
    this.#lookAt(SECOND);
  }

  /** Whether the clocks of etcd and fleet stand still on all hosts. */
  get isStopped(): boolean {
    return this.#since !== null && this.#clocks !== null;
  }

  /** Calls `task` now, or at the end of the sleep if the clocks stand still. */
  whenAwake(task: () => void): void {
    if (this.isStopped) this.#resting.push(task);
    else task();
  }

  /** Call it with each event that is taken from the agenda. True if it must not be carried out now. */
  holds(payload: unknown): boolean {
    const { what, node } = this.#agenda;
    this.#isOwnEvent = isForSleepers(what, this.#run.hosts[node], payload);
    return what === TIMER && this.#clocks?.holds(payload as TimerSlot) === true;
  }

  /** Says that the event that is carried out is for etcd, although it is a task. */
  ownEvent(): void {
    this.#isOwnEvent = true;
  }

  /** Call it before each step of a host. */
  beforeStep(node: NodeIndex): void {
    const host = this.#run.hosts[node] as HostState;
    // A call to the host's own member adds no event if it joins a sync that is under way.
    if (this.#since !== null && host.member !== null && waitsForEtcd(host))
      this.#hear("contact", "a call to etcd or fleet", node, false);
    this.#clocks?.set(node);
  }

  /** Call it after a step that may have started a process. */
  afterStep(node: NodeIndex): void {
    const host = this.#run.hosts[node] as HostState;
    if (this.#notable.has(node) || (host.member ?? host.fleet ?? restlessDaemon(host)) === null)
      return;
    this.#notable.add(node);
    this.#notableAwake = null;
  }

  get #watched(): ReadonlySet<NodeIndex> {
    this.#notableAwake ??= new Set([...this.#awake].filter((node) => this.#notable.has(node)));
    return this.#notableAwake;
  }

  /** Call it before something from outside changes the run. */
  intervene(): void {
    this.#isOwnEvent = false;
    this.#hear("all", "an intervention", -1);
  }

  /** Call it with each fact, before it is recorded. `node` is its host, or -1. */
  note(node: NodeIndex, kind: string, data: unknown): void {
    const host = this.#run.hosts[node];
    if (host !== undefined && this.#silent.hasOtherProcess(node)) this.#hear("host", kind, node);
    const news = newsOf(kind, data, host);
    if (news !== "none") this.#hear(news, kind, node);
    else if (host !== undefined && !this.#isAwake(node) && restlessDaemon(host) !== null)
      this.#hear("all", kind, node);
    if (kind === "fleet.engine-leader") this.#engine = node;
    if (news !== "placement") return;
    for (const other of this.#machines.get(textOf(fieldsOf(data), "machine")) ?? []) {
      this.#wakeHost(other, this.#hostUntil[node] ?? 0);
    }
  }

  #isAwake(node: NodeIndex): boolean {
    return this.#since === null && (node < 0 || this.#awake.has(node));
  }

  /** Notices when something else gives etcd or fleet work. The guard of a packet is its sender. */
  #added(what: number, node: NodeIndex, payload: unknown, delay: Micros, guard: number): void {
    if (what === TIMER) this.#sorter.armed(node, payload as TimerSlot, delay);
    if (this.#isOwnEvent || !isForSleepers(what, this.#run.hosts[node], payload)) return;
    const from = what === PACKET && guard < this.#run.hosts.length ? guard : node;
    this.#hear("contact", "a call to etcd or fleet", from);
  }

  /** Wakes all that news concerns, and keeps them awake until it has settled. */
  #hear(
    news: Exclude<News, "none">,
    what: string,
    node: NodeIndex,
    isOwn = this.#isOwnEvent,
  ): void {
    const { at, hosts } = this.#run;
    const host = hosts[node];
    if (this.#clocks === null && isOwn && !this.#isAwake(host === undefined ? -1 : node))
      this.#reportMiss(what, node);
    const mayCount = news !== "contact" && news !== "unit";
    if (mayCount && host !== undefined) {
      this.#countdown = Math.max(this.#countdown, countdownOf(host));
      this.#reaction = Math.max(this.#reaction, reactionOf(host));
    }
    const isLong = mayCount && (news === "all" || !this.#isBystander(node));
    const settles = mayCount ? this.#reaction : news === "unit" ? UNIT_SETTLES : CONTACT_SETTLES;
    const span = isLong ? Math.max(settles, this.#countdown) : settles;
    const until = Math.max(0, at) + span + Math.floor((span * this.#extra) / 1_000_000);
    if (until > this.#busyUntil) {
      this.#busyUntil = until;
      this.#lastNews = { reason: what, node: host === undefined ? -1 : node };
    }
    if (isLong && what !== EXPIRY) this.#explainsUntil = until;
    if (this.#since !== null) this.#wake(this.#since, what);
    if (host !== undefined) this.#wakeHost(node, until);
    if (!isLong || !this.#concernsAll(news, node, host)) return;
    this.#allUntil = Math.max(this.#allUntil, until);
    if (this.#awake.size < hosts.length)
      for (const other of hosts.keys()) this.#wakeHost(other, until);
  }

  #isBystander(node: NodeIndex): boolean {
    const { hosts } = this.#run;
    const host = hosts[node];
    return host !== undefined && node !== this.#engine && isBystander(host, hosts[this.#leader]);
  }

  #concernsAll(news: News, node: NodeIndex, host: HostState | undefined): boolean {
    if (news === "all" || host === undefined) return true;
    // A host that unloads a unit deletes the reports of all others, which they must write again.
    if (this.#silent.jobs > 0 && !FLEET_FIXES[host.config.fleet.profile].clearsOnlyOwn) return true;
    return news === "host" && (host.member !== null || node === this.#engine);
  }

  #reportMiss(what: string, node: NodeIndex): void {
    const { at, invariants } = this.#run;
    const who = this.#since === null ? "this host" : "the cluster";
    const detail = `a sleep of ${who} would have missed ${what}`;
    invariants.report("sleep-misses-nothing", detail, node < 0 ? [] : [node], at, -1);
  }

  #wakeHost(node: NodeIndex, until: Micros): void {
    this.#hostUntil[node] = Math.max(this.#hostUntil[node] as number, until);
    if (this.#awake.has(node)) return;
    this.#awake.add(node);
    this.#notableAwake?.add(node);
    this.#clocks?.startHost(node, this.#leader);
  }

  #wake(since: Micros, by: string): void {
    this.#since = null;
    this.#clocks?.startAll();
    this.#extra = nextBelow(this.#draws, 500_000);
    this.#run.record("", "quiet.ended", { since, by }, null);
    for (const task of this.#resting.splice(0)) task();
    this.#lookAt(this.#run.at + SECOND);
  }

  /** Replaces the next look. */
  #lookAt(at: Micros, look = () => this.#look()): void {
    const phase = ++this.#phase;
    this.#run.schedule(at, () => {
      if (phase === this.#phase) look();
    });
  }

  /** Lets all sleep that can. */
  #look(): void {
    const run = this.#run;
    const { at } = run;
    this.#lookAt(at + SECOND);
    this.#lookForSilentNews();
    if (this.#since !== null) return;
    this.#clocks?.prune(this.#watched, this.#leader);
    const forAll = at < this.#allUntil ? null : obstacleForAll(run, this.#watched);
    if (at >= this.#allUntil && forAll === null) this.#letHostsSleep();
    const obstacle =
      forAll ??
      (at < this.#busyUntil ? null : (obstacleOn(run, this.#awake) ?? this.#nothingToSkip()));
    if (obstacle !== null) this.#wakefulness.blocked(obstacle);
    else if (at < this.#busyUntil) this.#wakefulness.busy(this.#lastNews);
    else this.#sleep();
  }

  #nothingToSkip(): Obstacle | null {
    return this.#countdown > 0 ? null : { reason: "no host runs etcd or fleet", node: -1 };
  }

  #lookForSilentNews(): void {
    const { at, hosts } = this.#run;
    for (const node of this.#watched) {
      const { member, fleet } = hosts[node] as HostState;
      if (member?.run?.node.role === "leader") this.#leader = node;
      if (this.#silent.hasExpired(node))
        this.#hear(at < this.#explainsUntil ? "placement" : "all", EXPIRY, node, true);
      if (this.#silent.hasOtherOrders(node))
        this.#hear("all", "a change of fleet's units", node, true);
      // The report of a unit that is gone is deleted once more, and its new machine has to write it again.
      if (fleet !== null && [...fleet.publisher.cache.values()].includes(null)) {
        this.#hear("placement", "a deleted report of a unit", node, true);
      }
    }
  }

  #letHostsSleep(): void {
    const run = this.#run;
    for (const node of this.#watched) {
      const { member, fleet } = run.hosts[node] as HostState;
      if (fleet === null || member !== null || node === this.#engine) continue;
      if (run.at < (this.#hostUntil[node] as number) || obstacleOn(run, [node]) !== null) continue;
      this.#awake.delete(node);
      this.#notableAwake?.delete(node);
      this.#clocks?.stopHost(node);
    }
  }

  #sleep(): void {
    const run = this.#run;
    this.#since = run.at;
    this.#wakefulness.reset();
    run.record("", "quiet.began", {}, null);
    // An audit goes on looking for silent news.
    if (this.#clocks === null) return;
    this.#clocks.stopAll();
    this.#watchDrift();
  }

  /** Clocks go on drifting in a sleep, and etcd and fleet see that as a step when they wake. It has to be a small one. */
  #watchDrift(): void {
    const run = this.#run;
    const nodes = [...this.#awake].filter((node) => run.hosts[node]?.power === "up");
    const drifts = nodes.map(
      (node) => run.scenario.hosts[node]?.clock.driftPpm ?? { low: 0, high: 0 },
    );
    const ppm = drifts.reduce((most, { low, high }) => Math.max(most, -low, high), 0);
    const errorOf = (node: NodeIndex) => (run.clocks[node]?.read(run.at) ?? 0) - run.at;
    const before = nodes.map(errorOf);
    const interval = ppm === 0 ? run.scenario.duration : Math.ceil((DRIFT_MAX * 1_000_000) / ppm);
    const look = (): void => {
      const node = nodes.find((each, i) => Math.abs(errorOf(each) - (before[i] ?? 0)) >= DRIFT_MAX);
      if (node === undefined) this.#lookAt(run.at + interval, look);
      else this.#hear("placement", "the drift of a clock", node);
    };
    this.#lookAt(run.at + interval, look);
  }
}

const EXPIRY = "the expiry of a key";
