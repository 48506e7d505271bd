import type { Machine, TimerEffect, TimerFired } from "../../core/kernel/index.js";
import type { LiveClock } from "./clock.js";
import { contentOf, type Kinded, type Recorder, WORLD_CREATED, WORLD_STARTED } from "./record.js";
import { stateToJson } from "./snapshot.js";

/** Carries out an effect. `cause` is its `seq`, for the stimuli that result from it. */
export type Perform<Effect> = (effect: Effect, cause: number) => void;

/** A machine that runs in a live world. */
export interface RunningMachine<Stimulus> {
  readonly host: string;
  /** Queues a stimulus. `cause` is the `seq` of the event that led to it, or null. */
  deliver(stimulus: Stimulus, cause: number | null): void;
  /** Stops the machine and its timers. */
  leave(): void;
}

/** A machine that a live world can run: it may use timers. */
export type LiveMachine<
  Config,
  State,
  Stimulus extends Kinded,
  Fact extends Kinded,
  Effect extends Kinded,
> = Machine<Config, State, Stimulus | TimerFired, Fact, Effect | TimerEffect>;

/**
 * Runs machines on the real world: with real timers, one queue of stimuli, and a log that stores each
 * stimulus, fact and effect. Effects are recorded before they are carried out, so the log has everything
 * that was done. The world arms and cancels timers itself; a `Perform` function carries out the other
 * effects.
 */
export class LiveWorld {
  readonly clock: LiveClock;
  readonly #recorder: Recorder;
  readonly #fail: (error: unknown) => void;
  readonly #stamp: <Stimulus extends Kinded>(stimulus: Stimulus) => Stimulus;
  readonly #queue: (() => void)[] = [];
  /** Cancels the timers of a machine, for each machine. */
  readonly #timers = new Set<() => void>();
  readonly #seats = new Set<{
    readonly host: string;
    readonly machine: string;
    readonly state: unknown;
  }>();
  #draining = false;
  #stopped = false;

  /**
   * @param fail - called with an error that ends the world: the log cannot be written, or a machine or
   * `Perform` function throws. Machines are not stepped afterwards.
   * @param stamp - adds fields to each stimulus just before it is recorded, also to those of timers
   */
  constructor(
    recorder: Recorder,
    clock: LiveClock,
    fail: (error: unknown) => void,
    stamp: <Stimulus extends Kinded>(stimulus: Stimulus) => Stimulus = (stimulus) => stimulus,
  ) {
    this.#stamp = stamp;
    this.clock = clock;
    this.#recorder = recorder;
    this.#fail = fail;
  }

  /**
   * Records that the program was started, so machines of an earlier start no longer exist.
   *
   * @param notes - more fields for readers of the log, which no machine sees
   */
  started(program: string, time: Date, notes: Readonly<Record<string, unknown>> = {}): void {
    this.#recorder.advance(this.clock.now());
    const data = { program, time: time.toISOString(), ...notes };
    this.#recorder.write({ type: "stimulus", kind: WORLD_STARTED, data }, "", null);
  }

  /** Starts a new machine on a host. It replaces a machine of the same name there. */
  run<Config, State, Stimulus extends Kinded, Fact extends Kinded, Effect extends Kinded>(
    host: string,
    machine: LiveMachine<Config, State, Stimulus, Fact, Effect>,
    config: Config,
    perform: Perform<Effect>,
    /** Called with each fact after it was recorded. */
    heard: (fact: Fact, seq: number) => void = () => {},
  ): RunningMachine<Stimulus | TimerFired> {
    this.#enqueue(() => {
      this.#recorder.advance(this.clock.now());
      const data = { machine: machine.name, config };
      this.#recorder.write({ type: "stimulus", kind: WORLD_CREATED, data }, host, null);
    });
    return this.#start(host, machine, machine.create(config), perform, heard);
  }

  /**
   * Continues a machine of an existing recording. `state` comes from a `Rederiver`, whose `untold` facts
   * and effects must have been recorded.
   */
  resume<Config, State, Stimulus extends Kinded, Fact extends Kinded, Effect extends Kinded>(
    host: string,
    machine: LiveMachine<Config, State, Stimulus, Fact, Effect>,
    state: State,
    perform: Perform<Effect>,
    heard: (fact: Fact, seq: number) => void = () => {},
  ): RunningMachine<Stimulus | TimerFired> {
    return this.#start(host, machine, state, perform, heard);
  }

  #start<Config, State, Stimulus extends Kinded, Fact extends Kinded, Effect extends Kinded>(
    host: string,
    machine: LiveMachine<Config, State, Stimulus, Fact, Effect>,
    state: State,
    perform: Perform<Effect>,
    heard: (fact: Fact, seq: number) => void,
  ): RunningMachine<Stimulus | TimerFired> {
    const timers = new Map<string, () => void>();
    const cancelAll = (): void => {
      for (const cancel of timers.values()) cancel();
      timers.clear();
    };
    this.#timers.add(cancelAll);
    const seat = { host, machine: machine.name, state };
    this.#seats.add(seat);
    let left = false;
    const deliver = (stimulus: Stimulus | TimerFired, cause: number | null): void => {
      this.#enqueue(() => {
        if (!left) step(this.#stamp(stimulus), cause);
      });
    };
    const timer = (effect: TimerEffect, seq: number): void => {
      timers.get(effect.timer)?.();
      timers.delete(effect.timer);
      if (effect.kind === "cancel-timer" || this.#stopped) return;
      const due = (): void => {
        timers.delete(effect.timer);
        deliver({ kind: "timer", timer: effect.timer }, seq);
      };
      timers.set(effect.timer, this.clock.after(effect.delay, due));
    };
    const step = (stimulus: Stimulus | TimerFired, cause: number | null): void => {
      const now = this.#recorder.advance(this.clock.now());
      const seq = this.#recorder.write(contentOf("stimulus", machine.name, stimulus), host, cause);
      const told: ({ fact: Fact } | { effect: Effect | TimerEffect })[] = [];
      machine.step(state, stimulus, now, {
        facts: { push: (fact) => told.push({ fact }) },
        effects: { push: (effect) => told.push({ effect }) },
      });
      const seqs = told.map((item) =>
        "fact" in item
          ? this.#recorder.write(contentOf("fact", machine.name, item.fact), host, seq)
          : this.#recorder.write(contentOf("effect", machine.name, item.effect), host, seq),
      );
      this.#recorder.flush();
      this.#recorder.rotateIfFull(() => [...this.#seats].map(stateToJson));
      told.forEach((item, index) => {
        const at = seqs[index] ?? seq;
        if ("fact" in item) heard(item.fact, at);
        else if (isTimer(item.effect)) timer(item.effect, at);
        else perform(item.effect, at);
      });
    };
    return {
      host,
      deliver,
      leave: () => {
        left = true;
        this.#seats.delete(seat);
        cancelAll();
        this.#timers.delete(cancelAll);
      },
    };
  }

  /** Stops all machines and timers. Queued stimuli are dropped. */
  stop(): void {
    this.#stopped = true;
    this.#queue.length = 0;
    for (const cancelAll of this.#timers) cancelAll();
    this.#timers.clear();
  }

  #enqueue(task: () => void): void {
    if (this.#stopped) return;
    this.#queue.push(task);
    if (this.#draining) return;
    this.#draining = true;
    try {
      for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) next();
    } catch (error) {
      this.stop();
      this.#fail(error);
    } finally {
      this.#draining = false;
    }
  }
}

function isTimer<Effect extends Kinded>(effect: Effect | TimerEffect): effect is TimerEffect {
  return effect.kind === "arm-timer" || effect.kind === "cancel-timer";
}
