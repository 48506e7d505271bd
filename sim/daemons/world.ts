import { guarded, JsonCopier, ownStateOf } from "../../core/checks/guard/index.js";
import type {
  AnyDaemon,
  AnyEffect,
  AnyStimulus,
  DaemonFact,
  HostFact,
  HostStimulus,
} from "../../core/host/index.js";
import {
  createGenerator,
  type Generator,
  hashState,
  MILLISECOND,
  type Micros,
  type NodeIndex,
  SECOND,
  unreachable,
} from "../../core/kernel/index.js";
import { fieldsOf, snapshotOf } from "../../core/view/index.js";
import { Agenda, PACKET, STIMULUS, SYNCED, TASK, TIMER } from "../agenda/index.js";
import { type Action, eachLink, type FaultPlan, type Scenario } from "../scenario/index.js";
import {
  Journal,
  pluginsOf,
  prolongationMaxOf,
  type Run,
  type RunSummary,
  reseed,
  Script,
  type SimulationOptions,
  StormWatch,
} from "../simulation/index.js";
import {
  type Clock,
  createClocks,
  Disks,
  drawSpan,
  LOST,
  linkModels,
  Network,
} from "../world/index.js";
import { DaemonOperator } from "./actions.js";
import { Copy, type Letter, type Process, type Timer } from "./copy.js";
import { DaemonFaults, type FaultyWorld } from "./faults.js";
import { DaemonHosts, type HostWorld } from "./hosts.js";
import { DaemonInvariants } from "./invariants.js";
import { type Layout, layoutOf, needsOs } from "./layout.js";
import { siteAfter, siteBefore } from "./sites.js";

/** Few events wait at a time, and a run is too short to pay for large arrays. */
const AGENDA_CAPACITY = 128;

/** For the bandwidth of links. Measuring each message would cost more than its step. */
const MESSAGE_BYTES = 120;

/** A client whose connection is refused tries again after this time. */
const REQUEST_RETRY: Micros = 100 * MILLISECOND;

/** A log says how long a message has taken if that is longer. */
const LATE: Micros = 50 * MILLISECOND;

/** Beyond so many timers, a daemon probably names them after its rounds, and those that have fired are dropped. */
const IDLE_TIMERS_MAX = 8;

/** Walking a state costs more than most steps. It is a prime, so that the checks do not fall into step with a protocol. */
const STATE_CHECK_INTERVAL = 61;

/** A run of daemons alone. Create it with `createSimulation`, which chooses it if the run `needsNoOs`. */
export class DaemonWorld implements Run, FaultyWorld, HostWorld {
  readonly scenario: Scenario;
  readonly plan: FaultPlan;
  readonly hosts: readonly Copy[];
  readonly network: Network;
  readonly disks = new Disks();
  readonly clocks: readonly Clock[];
  readonly connections = { resendPrograms: null };
  readonly faults: DaemonFaults;
  readonly isLogged: boolean;
  readonly script: Script | null = null;
  readonly daemonWork = new Map<string, boolean>();
  events = 0;
  isStopped = false;
  /** Called after each step, before its effects. */
  onStep:
    | ((copy: Copy, facts: readonly DaemonFact[], effects: readonly AnyEffect[]) => void)
    | null = null;

  readonly #layout: Layout;
  readonly #agenda = new Agenda(AGENDA_CAPACITY);
  readonly #journal: Journal;
  readonly #lives: DaemonHosts;
  readonly #invariants: DaemonInvariants;
  readonly #storm: StormWatch;
  readonly #draws: { readonly network: Generator; readonly disk: Generator };
  readonly #copier = new JsonCopier();
  #lastsUntil: Micros;

  constructor({ scenario, seed, plan, observer, lastsUntil = 0 }: SimulationOptions) {
    const layout = layoutOf(scenario);
    if (layout === null) throw new RangeError("this scenario needs whole hosts");
    const { length } = layout.places;
    this.scenario = scenario;
    this.plan = plan;
    this.#layout = layout;
    this.#lastsUntil = lastsUntil;
    this.#journal = new Journal(observer);
    this.isLogged = this.#journal.daemonStepRecords === "whole";
    this.#draws = {
      network: createGenerator(seed, "network"),
      disk: createGenerator(seed, "disk"),
    };
    // A fault that isolates hosts also names the node of the operator.
    this.network = new Network(length + 1, linkModels(scenario), this.#draws.network);
    this.clocks = createClocks(scenario, length, createGenerator(seed, "clock"));
    const daemons = this.#guardedDaemons(seed);
    this.hosts = layout.places.map(
      (place, node) =>
        new Copy(place, daemons.get(place.program) as AnyDaemon, this.clocks[node] as Clock),
    );
    this.#storm = StormWatch.ofDaemons(length);
    this.#lives = new DaemonHosts(this, seed);
    this.#invariants = new DaemonInvariants(this);
    this.faults = new DaemonFaults(this, plan);
    const operator = new DaemonOperator(this, this.#lives);
    for (const { at, action } of scenario.timeline) {
      if (action.kind === "request") this.#request(at, action);
      else this.schedule(at, () => operator.perform(action));
    }
    if (scenario.script !== undefined)
      this.script = new Script(scenario, {
        record: (...fact) => this.record(...fact),
        operate: (action) =>
          action.kind === "request" ? this.#request(this.at, action) : operator.perform(action),
        strike: (fault) => this.faults.beginOwn(fault),
      });
    this.schedule(0, () => {
      for (const copy of this.hosts) this.#lives.powerOn(copy);
    });
  }

  #guardedDaemons(seed: number): Map<string, AnyDaemon> {
    const peers = [...this.#layout.nodes.keys()];
    const steps = this.#journal.daemonStepRecords;
    const all = new Map<string, AnyDaemon>();
    for (const { daemons = [], facts: sentences } of pluginsOf(this.scenario)) {
      for (const daemon of daemons as readonly AnyDaemon[]) {
        const onStep = (hasWorked: boolean) => void this.daemonWork.set(daemon.program, hasWorked);
        const options = {
          sentences,
          peers,
          steps,
          onStep,
          checksStateEvery: STATE_CHECK_INTERVAL,
          checkOffset: seed,
        };
        all.set(daemon.program, guarded(daemon, options));
      }
    }
    return all;
  }

  get at(): Micros {
    return this.#agenda.at;
  }

  get nextAt(): Micros {
    return Math.min(this.#agenda.nextAt, this.script?.nextAt ?? Infinity);
  }

  get daemonSteps(): number {
    return this.events;
  }

  get scenarioEndsAt(): Micros {
    return this.script?.endsAt ?? this.scenario.duration;
  }

  get endsAt(): Micros {
    return Math.max(this.scenarioEndsAt, this.#lastsUntil);
  }

  get latestEnd(): Micros {
    const { scenario } = this;
    return Math.max(this.scenarioEndsAt + prolongationMaxOf(scenario) + SECOND, this.#lastsUntil);
  }

  needsOs(action: Action): boolean {
    return needsOs(action, this.#layout.places);
  }

  prolong(until: Micros): void {
    this.#lastsUntil = until;
  }

  reseed(seed: number): void {
    reseed(this.#draws, seed);
  }

  stop(): void {
    this.isStopped = true;
  }

  advance(until: Micros): boolean {
    const { endsAt, script } = this;
    const end = Math.min(until, endsAt);
    while (script !== null && script.nextAt <= end && !this.isStopped) {
      this.#takeEvents(script.nextAt);
      if (!this.isStopped) script.performNext();
    }
    this.#takeEvents(end);
    return !this.isStopped && until < endsAt;
  }

  #takeEvents(end: Micros): void {
    const agenda = this.#agenda;
    while (!this.isStopped) {
      const payload = agenda.take(end);
      if (payload === null) break;
      this.#journal.endAction();
      this.#dispatch(agenda.what, agenda.node, payload, agenda.cause, agenda.guard);
    }
    if (!this.isStopped) agenda.skipTo(end);
  }

  finish(hashed = true): RunSummary {
    const { violations } = this.#invariants;
    const { at, events } = this;
    const verdict = violations.length > 0 ? "violated" : at >= this.endsAt ? "held" : "stopped";
    const hash = hashed ? this.#stateHash() : "";
    const summary = {
      verdict,
      events,
      at,
      hash,
      violations,
      failedExpectations: 0,
      reached: [],
    } as const;
    this.#journal.end(summary);
    return summary;
  }

  #stateHash(): string {
    // The state of a daemon that has broken a rule may be no plain data, but its process has ended.
    const states = this.hosts.map(({ process, stored }) => [snapshotOf(process?.state), stored]);
    return hashState([JSON.stringify(states), this.#draws, this.at]);
  }

  statesOf(program: string): unknown[] {
    const states: unknown[] = [];
    for (const { place, process, pauses } of this.hosts) {
      if (process !== null && pauses === 0 && place.program === program)
        states.push(ownStateOf(process.state));
    }
    return states;
  }

  #dispatch(what: number, node: NodeIndex, payload: unknown, cause: number, guard: number): void {
    if (what === TASK) {
      (payload as () => void)();
      return;
    }
    const copy = this.hosts[node] as Copy;
    if (what === PACKET) {
      const letter = payload as Letter;
      if (copy.process === null) return;
      if (!letter.isPastCuts && this.network.isCut(letter.from, node)) return;
      letter.isPastCuts = true;
    } else if (what !== TIMER && guard !== copy.life) return;
    if (copy.pauses > 0)
      copy.deferred.push(() => this.#agenda.add(0, what, node, payload, cause, guard));
    else if (what === PACKET) this.#receive(copy, payload as Letter);
    else if (what === TIMER) this.#fire(copy, payload as Timer, guard);
    else if (what === SYNCED) this.#finishStore(copy, cause);
    else (payload as () => void)();
  }

  #receive(copy: Copy, letter: Letter): void {
    const from = (this.hosts[letter.from] as Copy).name;
    (letter.original ?? letter).arrivals++;
    this.step(copy, { kind: "message", from, message: letter.message }, letter.cause, letter);
  }

  #fire(copy: Copy, timer: Timer, generation: number): void {
    const timers = copy.process?.timers;
    if (timer.generation !== generation || timers?.get(timer.name) !== timer) return;
    timer.queuedFor = Infinity;
    if (timer.dueAt > this.at && timer.dueAt < Infinity) {
      this.#queue(copy, timer);
      return;
    }
    if (timers.size > IDLE_TIMERS_MAX) timers.delete(timer.name);
    if (timer.dueAt === Infinity) return;
    timer.dueAt = Infinity;
    this.step(copy, { kind: "timer", timer: timer.name }, timer.cause);
  }

  #finishStore(copy: Copy, cause: number): void {
    copy.stored = copy.process?.stores.shift();
    this.step(copy, { kind: "stored", value: this.#copier.copy("stored", copy.stored) }, cause);
  }

  /** Delivers a stimulus to the process of a copy, records its facts, lets a fault strike, and carries out its effects. */
  step(copy: Copy, stimulus: AnyStimulus, cause: number, letter?: Letter): void {
    const { process } = copy;
    if (process === null) return;
    const { at } = this.#agenda;
    const journal = this.#journal;
    const seq = journal.wantsStimuli
      ? journal.stimulus(at, copy.name, hostStimulusOf(copy, stimulus, letter), cause)
      : journal.skip();
    const isAimed = this.faults.isAimingAt(at);
    const before = isAimed ? siteBefore(stimulus) : 0;
    const facts: DaemonFact[] = [];
    const effects: AnyEffect[] = [];
    this.events++;
    copy.daemon.step(process.state, stimulus, copy.clock.read(at), { facts, effects });
    this.onStep?.(copy, facts, effects);
    for (const fact of facts) {
      if (fact.kind !== "host.daemon-stepped") this.report(copy, fact, seq);
      else if (!this.isLogged) journal.skip();
      else journal.hostFact(at, copy.name, { ...fact, ...oddsOf(letter, at) } as HostFact, seq);
    }
    const sent = this.#lettersOf(copy, effects, seq);
    const beginFault = isAimed
      ? this.faults.strike({
          copy,
          stimulus,
          effects,
          site: siteAfter(before, facts, effects),
          sent,
          seq,
        })
      : null;
    for (const each of sent) this.#send(each);
    for (const effect of effects) this.#perform(copy, process, effect, seq);
    // These come last, so that a step can store a value and then exit.
    for (const effect of effects) {
      if (effect.kind === "exit") this.#lives.exit(copy, effect.code, seq);
      else if (effect.kind === "reboot" && copy.process !== null)
        this.#lives.reboot(copy, effect.reason, seq);
    }
    beginFault?.();
    const storm = this.#storm.add(1, at);
    if (storm === null) return;
    this.#invariants.violate("no-event-storm", storm, [], seq);
    this.stop();
  }

  #lettersOf({ node: from }: Copy, effects: readonly AnyEffect[], cause: number): Letter[] {
    const letters: Letter[] = [];
    for (const effect of effects) {
      if (effect.kind !== "send") continue;
      letters.push({
        from,
        // The guard has checked the name.
        to: this.#layout.nodes.get(effect.to) as NodeIndex,
        message: effect.message,
        sentAt: this.#agenda.at,
        cause,
        delay: 0,
        isPastCuts: false,
        original: null,
        arrivals: 0,
      });
    }
    return letters;
  }

  #send(letter: Letter): void {
    const { network } = this;
    const { from, to, sentAt } = letter;
    this.faults.noteLetter(letter);
    if (letter.delay === LOST) return;
    const latency = network.delay(from, to, MESSAGE_BYTES, sentAt);
    if (latency === LOST) return;
    this.post(letter, latency + letter.delay);
    if (!network.duplicates(from, to)) return;
    const again = network.delay(from, to, MESSAGE_BYTES, sentAt);
    if (again !== LOST) this.post(this.faults.duplicateOf(letter), again);
  }

  post(letter: Letter, delay: Micros): void {
    this.#agenda.add(delay, PACKET, letter.to, letter, letter.cause, 0);
  }

  #perform(copy: Copy, process: Process, effect: AnyEffect, seq: number): void {
    switch (effect.kind) {
      case "send":
      case "ready":
      case "exit":
      case "reboot":
        return;
      case "arm-timer":
        this.#arm(copy, process, effect.timer, effect.delay, seq);
        return;
      case "cancel-timer": {
        const timer = process.timers.get(effect.timer);
        if (timer !== undefined) timer.dueAt = Infinity;
        return;
      }
      case "store": {
        const { at } = this;
        const sync = drawSpan(this.#draws.disk, copy.place.host.disk.fsync);
        copy.diskFreeAt = Math.max(at, copy.diskFreeAt) + sync + this.disks.syncDelay(copy.node);
        process.stores.push(effect.value);
        this.#agenda.add(copy.diskFreeAt - at, SYNCED, copy.node, process, seq, copy.life);
        return;
      }
      case "etcd-call": {
        const { id } = effect;
        const reply = { ok: false, unreachable: "refused" } as const;
        process.calls.add(id);
        this.later(copy, MILLISECOND, () => {
          if (process.calls.delete(id)) this.step(copy, { kind: "etcd-reply", id, reply }, seq);
        });
        return;
      }
      case "etcd-cancel":
        process.calls.delete(effect.id);
        return;
      default:
        unreachable(effect);
    }
  }

  #arm(copy: Copy, { timers }: Process, name: string, delay: Micros, cause: number): void {
    let timer = timers.get(name);
    if (timer === undefined) {
      timer = { name, dueAt: Infinity, queuedFor: Infinity, generation: 0, cause };
      timers.set(name, timer);
    }
    timer.dueAt = this.#agenda.at + copy.clock.trueDelay(delay);
    timer.cause = cause;
    if (timer.dueAt < timer.queuedFor) this.#queue(copy, timer);
    for (const nemesis of this.faults.nemeses) nemesis.notePace(delay);
  }

  #queue({ node }: Copy, timer: Timer): void {
    timer.queuedFor = timer.dueAt;
    this.#agenda.add(timer.dueAt - this.#agenda.at, TIMER, node, timer, -1, ++timer.generation);
  }

  /** A request waits until its daemon runs, so that none is lost in silence. */
  #request(at: Micros, action: { host: NodeIndex; program: string; request: unknown }): void {
    this.schedule(at, () => {
      const copy = this.hosts[action.host] as Copy;
      if (copy.process === null || copy.pauses > 0 || copy.place.program !== action.program)
        this.#request(at + REQUEST_RETRY, action);
      else
        this.step(
          copy,
          { kind: "request", request: this.#copier.copy("request", action.request) },
          -1,
        );
    });
  }

  report({ name: host }: Copy, fact: DaemonFact, cause: number): number {
    const { at } = this;
    const given = cause < 0 ? this.#journal.action : cause;
    // `HostFact` lists the kinds that the host's own code reads. All others only pass through.
    const seq = this.#journal.hostFact(at, host, fact as HostFact, given < 0 ? null : given);
    this.#check(seq, host, fact.kind, fact);
    return seq;
  }

  record(host: string, kind: string, data: unknown, cause: number | null): number {
    const seq = this.#journal.fact(this.at, host, kind, data, cause);
    if (kind === "fault.struck") this.faults.noteStrike(fieldsOf(data).id);
    this.#check(seq, host, kind, data);
    return seq;
  }

  #check(seq: number, host: string, kind: string, data: unknown): void {
    if (this.#invariants.reads(kind))
      this.#invariants.observe({ seq, at: this.at, host, type: "fact", kind, data });
  }

  name(node: NodeIndex): string {
    return this.hosts[node]?.name ?? "?";
  }

  schedule(at: Micros, task: () => void): void {
    this.#agenda.add(at - this.at, TASK, 0, task, -1, 0);
  }

  later(copy: Copy, delay: Micros, task: () => void): void {
    this.#agenda.add(delay, STIMULUS, copy.node, task, -1, copy.life);
  }

  whileAlive(node: NodeIndex, delay: Micros, task: () => void): void {
    this.later(this.hosts[node] as Copy, delay, task);
  }

  /** Of the stimuli of faults, only those of a kill concern a host without an OS. */
  deliver(node: NodeIndex, stimulus: HostStimulus): void {
    const copy = this.hosts[node] as Copy;
    if (!("unit" in stimulus) || stimulus.unit !== copy.place.unit) return;
    if (stimulus.kind === "hold-unit") this.#lives.kill(copy);
    else if (stimulus.kind === "release-unit") this.#lives.release(copy);
  }

  beginOutage(node: NodeIndex, loseUnsyncedPpm: number | undefined, isDiskLost: boolean): void {
    const copy = this.hosts[node] as Copy;
    copy.outages++;
    this.#lives.powerOff(copy, loseUnsyncedPpm ?? 1_000_000, isDiskLost);
  }

  endOutage(node: NodeIndex): void {
    const copy = this.hosts[node] as Copy;
    copy.outages--;
    this.#lives.powerOn(copy);
  }

  pause(node: NodeIndex): void {
    (this.hosts[node] as Copy).pauses++;
  }

  resume(node: NodeIndex): void {
    const copy = this.hosts[node] as Copy;
    if (--copy.pauses === 0) for (const queueAgain of copy.deferred.splice(0)) queueAgain();
  }

  cut(from: readonly NodeIndex[], to: readonly NodeIndex[], oneWay: boolean, by: 1 | -1): void {
    eachLink({ from, to, oneWay }, (one, other) => this.network.cut(one, other, by));
  }
}

/** What a reader could not tell from a step: that its message is a duplicate, or has taken long. */
function oddsOf(letter: Letter | undefined, at: Micros): { isRepeat?: true; age?: Micros } {
  if (letter === undefined) return {};
  const age = at - letter.sentAt;
  return {
    ...((letter.original ?? letter).arrivals > 1 && { isRepeat: true }),
    ...(age >= LATE && { age }),
  };
}

/** The stimulus that a whole host would get, for the causes in a log. */
function hostStimulusOf(
  { node, place }: Copy,
  stimulus: AnyStimulus,
  letter?: Letter,
): HostStimulus {
  switch (stimulus.kind) {
    case "message":
    case "request": {
      const packet = { kind: "daemon", program: place.program, stimulus } as const;
      return { kind: "packet", from: letter?.from ?? node, packet };
    }
    case "timer":
      return { kind: "timer", owner: "daemon", timer: stimulus.timer };
    case "stored":
      return { kind: "disk-synced", token: -1 };
    default:
      return { kind: "timer", owner: "host", timer: stimulus.kind };
  }
}
