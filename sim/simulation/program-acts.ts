import { type Micros, SECOND } from "../../core/kernel/index.js";
import type { ScriptStep } from "../scenario/index.js";
import { latestEndOf } from "./overtime.js";
import type { ProgramSetup, TimedAct } from "./program-protocol.js";
import { type ProgramThread, SHARED_SLOT, type ThreadSlot } from "./program-thread.js";
import { strideOf } from "./stride.js";

/** Simulated time that one request to the programs' thread covers. */
const SLICE: Micros = 5 * SECOND;

/** How the last run with an endless loop ended. Reports repeat that run, and finding the loop again would take seconds. */
let lastStuck: { readonly key: string; readonly acts: readonly TimedAct[] } | null = null;

/** An exception of our own code in the programs' thread. Its message is the stack in that thread. */
export class EngineError extends Error {
  override stack: string = this.message;
}

type Setup = Omit<ProgramSetup, "suspects" | "reseeds">;

/**
 * The acts of the programs of a run, in order of time.
 *
 * Promises cannot be awaited within `Simulation.advance`. So the programs run in another thread, with a simulation of their
 * own that has the same seed and faults. Both simulations get the same acts at the same times, and so stay equal.
 */
export class ProgramActs {
  #setup: ProgramSetup;
  #acts: readonly TimedAct[] = [];
  #next = 0;
  /** All acts up to this time have been fetched. */
  #known: Micros = -1;
  /** True once a program is in an endless loop. The run ends after the last act. */
  #isStuck = false;
  /** The steps of a test that the thread does not know yet. */
  #unsent: ScriptStep[] = [];
  /** Whether the open request repeats the run from its start. */
  #isRepeating = false;

  /**
   * @param taken - gets each act that is taken
   * @param slot - given to a run that overlaps with others, and so uses `whenReady`
   */
  constructor(
    setup: Setup,
    private readonly taken?: TimedAct[],
    private readonly slot?: ThreadSlot,
  ) {
    this.#setup = { ...setup, suspects: [], reseeds: [] };
  }

  /** No act comes before this time. */
  get nextAt(): Micros {
    return this.#acts[this.#next]?.[0] ?? this.#known + 1;
  }

  /** Whether the run cannot go on. */
  get isOver(): boolean {
    return this.#isStuck && this.#next === this.#acts.length;
  }

  /** Takes the next act, if it is due by `until`. */
  take(until: Micros): TimedAct | null {
    while (this.#next === this.#acts.length && this.#known < until && !this.#isStuck)
      this.#fetchSlice();
    const act = this.#acts[this.#next];
    if (act === undefined || act[0] > until) return null;
    this.#next++;
    this.taken?.push(act);
    return act;
  }

  /** @param step - later than all fetched acts */
  addStep(step: ScriptStep): void {
    if (step.at <= this.#known) throw new RangeError("the programs have run ahead of their test");
    const { scenario } = this.#setup;
    const script = [...(scenario.script ?? []), step];
    this.#setup = { ...this.#setup, scenario: { ...scenario, script } };
    this.#unsent.push(step);
  }

  /**
   * Fetches the acts up to a time, without working ahead, because a test may act then. Returns that time. All earlier acts must have
   * been taken.
   *
   * @param stopsAtNews - whether the next fact ends it before `until`
   */
  fetchExactly(until: Micros, stopsAtNews: boolean): Micros {
    const known = this.#known;
    while (this.#known === known && !this.#isStuck)
      this.#fetch(until, stopsAtNews ? known : undefined);
    return this.#isStuck ? until : this.#known;
  }

  /**
   * In a run that overlaps with others, begins the request that `take` would make for this time, or `fetchExactly` if `stopsAtNews`
   * is given. They don't block once the promise has resolved. It changes nothing in the run.
   */
  whenReady(until: Micros, stopsAtNews?: boolean): Promise<void> | undefined {
    const known = this.#known;
    if (this.slot === undefined || this.#isStuck || known >= Math.min(until, this.#end)) return;
    if (lastStuck !== null && lastStuck.key === this.#key()) return;
    const thread =
      stopsAtNews === undefined
        ? this.#request(this.#sliceAfter(known))
        : this.#request(until, stopsAtNews ? known : undefined);
    return thread.isWorking ? thread.settled() : undefined;
  }

  /** Puts the taken acts back. */
  rewind(): void {
    this.#acts = [...(this.taken?.splice(0) ?? []), ...this.#acts.slice(this.#next)];
    this.#next = 0;
  }

  /** Drops the acts after `at`, where the run goes on with another seed. */
  reseed(at: Micros, seed: number): void {
    this.#setup = { ...this.#setup, reseeds: [...this.#setup.reseeds, { at, seed }] };
    [this.#acts, this.#next, this.#known, this.#isStuck] = [[], 0, at, false];
    // The thread has run ahead with the old seed.
    this.#threadFor(null);
  }

  /** Lets the programs go on until a time after the end of their scenario. @param at - the present */
  prolong(at: Micros, until: Micros): void {
    if (until <= (this.#setup.lastsUntil ?? 0)) return;
    const isAtEnd = this.#known === at && at === this.#end;
    this.#setup = { ...this.#setup, lastsUntil: until };
    // A thread that stands at the present goes on with the next request.
    if (this.#known < 0 || this.#isStuck || isAtEnd) return;
    // The thread has passed the end of its simulation, so it is repeated from its start. It gives the acts after the present once more.
    this.#acts = this.#acts.filter(([time]) => time <= at);
    this.#known = Math.min(this.#known, at);
    this.#threadFor(null);
  }

  get #end(): Micros {
    return Math.max(latestEndOf(this.#setup.scenario), this.#setup.lastsUntil ?? 0);
  }

  #fetchSlice(): void {
    const until = this.#sliceAfter(this.#known);
    this.#fetch(until);
    if (this.#known < until || this.#isStuck || until >= this.#end) return;
    // The thread works on the next slice while the caller follows this one.
    this.#threadFor(this).post({ kind: "run", setup: null, until: this.#sliceAfter(until) });
  }

  #threadFor(owner: this | null): ProgramThread {
    return (this.slot ?? SHARED_SLOT).threadFor(owner);
  }

  #key(): string {
    return JSON.stringify([this.#known, { ...this.#setup, suspects: [], lastsUntil: undefined }]);
  }

  /** Posts nothing if the thread has the request already. */
  #request(until: Micros, newsAfter?: Micros): ProgramThread {
    const thread = this.#threadFor(this);
    // If another run has used the thread meanwhile, this one is repeated from its start.
    const setup = thread.owner === this ? null : this.#setup;
    thread.owner = this;
    this.#isRepeating ||= setup !== null;
    const steps = setup === null ? this.#unsent : [];
    this.#unsent = [];
    const { lastsUntil } = this.#setup;
    if (!thread.isBusy) thread.post({ kind: "run", setup, until, steps, lastsUntil, newsAfter });
    return thread;
  }

  /** Fetches nothing if a turn seems endless, which the next attempt then watches. */
  #fetch(until: Micros, newsAfter?: Micros): void {
    const known = this.#known;
    if (lastStuck !== null && lastStuck.key === this.#key()) {
      [this.#acts, this.#next, this.#isStuck] = [lastStuck.acts, 0, true];
      return;
    }
    const thread = this.#request(until, newsAfter);
    const reply = thread.wait();
    if (typeof reply === "number") {
      this.#setup = { ...this.#setup, suspects: [...this.#setup.suspects, reply] };
      return;
    }
    if (reply.error !== undefined) {
      thread.close();
      // A plugin is the user's code.
      throw reply.error.startsWith("PluginError: ")
        ? new Error(reply.error)
        : new EngineError(reply.error);
    }
    this.#acts = this.#isRepeating ? reply.acts.filter(([at]) => at > known) : reply.acts;
    this.#isRepeating = false;
    this.#next = 0;
    this.#isStuck = reply.isStuck === true;
    if (this.#isStuck) lastStuck = { key: this.#key(), acts: this.#acts };
    this.#known = reply.at ?? until;
  }

  #sliceAfter(known: Micros): Micros {
    return Math.min(Math.max(known, 0) + strideOf(this.#setup.scenario, known, SLICE), this.#end);
  }
}

/** Lets equal simulations, one after the other, follow one execution of their programs. */
export class SharedActs {
  readonly taken: TimedAct[] = [];
  #acts: ProgramActs | undefined;

  fromStart(setup: Setup): ProgramActs {
    this.#acts ??= new ProgramActs(setup, this.taken);
    this.#acts.rewind();
    return this.#acts;
  }
}
