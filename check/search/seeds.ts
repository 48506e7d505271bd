import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { Runner, RunVerdict, Subject } from "../../sim/runs/index.js";
import { earlyEndOf } from "./early-end.js";
import { Tally } from "./tally.js";
import { areaOf, estimatedMs, nextTurn, shareOf, type Turns } from "./turns.js";

/** Which seeds to run. At least one of `seeds` and `timeMs` must be given. */
export interface SeedOptions {
  /** First seed of each subject. Default: 1. */
  readonly from?: number | undefined;
  /** Most seeds of each subject. Default: as many as there is time for. */
  readonly seeds?: number | undefined;
  /** Whether a subject needs no more seeds, although it has had fewer than `seeds`. */
  readonly isEnough?: ((tally: Tally) => boolean) | undefined;
  /** No run but the first begins after so many ms of real time. Default: no limit. */
  readonly timeMs?: number | undefined;
  /** Whether other work on a subject needs the second half of that time. */
  readonly sharesTime?: ((tally: Tally) => boolean) | undefined;
  /** Whether to continue after a failure, to count failures. */
  readonly keepGoing?: boolean | undefined;
  /** Called for each run that counts, with the position of its subject, and what is known of that with this run. */
  readonly onVerdict?: ((subject: number, verdict: RunVerdict, tally: Tally) => void) | undefined;
  /** Ends the runs early. Those that are in progress don't count. */
  readonly signal?: AbortSignal | undefined;
}

/** The result of `runSeeds`. */
export interface SeedResult {
  /** One for each subject that was opened, in their order. */
  readonly tallies: readonly Tally[];
  /** Position of the subject that failed first; -1 if none failed. */
  readonly failed: number;
  /** Real time until the first failure, in ms; null if none failed. */
  readonly failedAfterMs: number | null;
}

/** Most bugs of programs show in the first seeds, before a second thread would be warm. So the first is alone until one of these limits. */
const ALONE = { runs: 5, cpuMicros: 20_000_000, lookMs: 50 } as const;

const NO_PAUSE = (_: Subject): number => Number.POSITIVE_INFINITY;

/** A subject whose seeds are running. */
interface Track extends Turns {
  readonly index: number;
  readonly tally: Tally;
  /** Verdicts that wait for those of earlier seeds. */
  readonly early: Map<number, RunVerdict>;
  nextSeed: number;
  /** Whether no more of its verdicts count. */
  isDecided: boolean;
  /** What its earliest seed without a verdict has thrown. */
  thrown?: { readonly seed: number; readonly error: unknown };
}

/**
 * The one loop over seeds. Each subject gets one seed first, the cheapest subjects of each area first; then those whose
 * seeds differ most get the largest share of the time. It ends at the first failure, or at doubts about programs.
 *
 * The verdicts of a subject count in the order of its seeds, and none counts after the one that ends the loop. So the tally
 * of a single subject does not depend on the runner or its size.
 *
 * @param subjects - opened one after the other, while the first ones run already
 */
export function runSeeds(
  runner: Runner,
  subjects: Iterable<Subject>,
  options: SeedOptions,
): Promise<SeedResult> {
  return new SeedLoop(runner, subjects, options).run();
}

/** `runSeeds`, but it can pause for other work. */
export class SeedLoop {
  readonly #runner: Runner;
  readonly #subjects: Iterable<Subject>;
  readonly #options: SeedOptions;
  readonly #tracks: Track[] = [];
  readonly #beganMs = Date.now();
  readonly #cpuBefore = process.cpuUsage();
  readonly #deadlineMs: number;
  readonly #from: number;
  readonly #lastSeed: number;
  #opening: Promise<void> | undefined;
  /** Those of the present call of `run`. */
  #lanes: Promise<void>[] = [];
  /** How many seeds of a subject with programs run before the next call of `run`. */
  #pausesAfter = NO_PAUSE;
  #isOpen = false;
  #isStopped = false;
  #failed = -1;
  #failedAfterMs: number | null = null;

  constructor(runner: Runner, subjects: Iterable<Subject>, options: SeedOptions) {
    const { timeMs, seeds, from = 1 } = options;
    if (timeMs === undefined && seeds === undefined) {
      throw new TypeError("a suite needs timeMs, seeds or both");
    }
    this.#runner = runner;
    this.#subjects = subjects;
    this.#options = options;
    this.#deadlineMs = this.#beganMs + (timeMs ?? Number.POSITIVE_INFINITY);
    this.#from = from;
    this.#lastSeed = from - 1 + (seeds ?? Number.POSITIVE_INFINITY);
  }

  /** Begins, or goes on after a pause. @param pausesAfter - it returns once each subject with programs has had so many seeds */
  async run(pausesAfter = NO_PAUSE): Promise<SeedResult> {
    this.#pausesAfter = pausesAfter;
    this.#opening ??= this.#open(this.#subjects);
    this.#lanes = Array.from({ length: this.#runner.size }, (_, i) => this.#runLane(i === 0));
    try {
      await this.#opening;
      // A lane may add further ones.
      for (const lane of this.#lanes) await lane;
    } catch (error) {
      // The other lanes must not go on.
      this.#isStopped = true;
      throw error;
    }
    // One run after the other, a failure would have ended the loop before a later seed could throw.
    for (const { thrown, isDecided, tally } of this.#tracks)
      if (thrown && !(isDecided && this.#from + tally.runs <= thrown.seed)) throw thrown.error;
    // After an interruption, the earlier seeds never come, but a failure that was found still counts.
    for (const track of this.#tracks) {
      const late = [...track.early.values()].sort((left, right) => left.seed - right.seed);
      for (const verdict of late) this.#count(track, verdict);
    }
    const tallies = this.#tracks.map(({ tally }) => tally);
    return { tallies, failed: this.#failed, failedAfterMs: this.#failedAfterMs };
  }

  async #open(subjects: Iterable<Subject>): Promise<void> {
    for (const subject of subjects) {
      const { scenario } = subject;
      this.#tracks.push({
        index: this.#tracks.length,
        tally: new Tally(subject),
        early: new Map(),
        nextSeed: this.#from,
        isDecided: false,
        area: areaOf(scenario),
        isVariant: this.#tracks.some(({ tally }) => tally.subject.scenario.name === scenario.name),
        share: shareOf(scenario),
        costMs: estimatedMs(scenario),
        spentMs: 0,
        hasBegun: false,
      });
      // Verdicts of the runs in progress come in between.
      await setImmediate();
      // When the time is up, the rest is still opened, so that the result shows what has not run.
      if (this.#isEnded) return;
    }
    this.#isOpen = true;
  }

  get #isEnded(): boolean {
    return this.#isStopped || this.#options.signal?.aborted === true;
  }

  get #isOver(): boolean {
    // However short the time is, a check without a run would say nothing.
    const isLate = Date.now() >= this.#deadlineMs && this.#tracks.some(({ hasBegun }) => hasBegun);
    const { sharesTime } = this.#options;
    const isPastHalf =
      2 * Date.now() >= this.#beganMs + this.#deadlineMs &&
      this.#tracks.every(({ hasBegun }) => hasBegun);
    return (
      this.#isEnded ||
      isLate ||
      (isPastHalf && this.#tracks.some(({ tally }) => sharesTime?.(tally)))
    );
  }

  #isHeld({ tally, nextSeed }: Track): boolean {
    const { subject } = tally;
    return (
      subject.scenario.programs !== undefined && nextSeed >= this.#from + this.#pausesAfter(subject)
    );
  }

  get #isPaused(): boolean {
    const ofPrograms = this.#tracks.filter(({ tally }) => tally.subject.scenario.programs);
    return this.#isOpen && ofPrograms.length > 0 && ofPrograms.every((each) => this.#isHeld(each));
  }

  #isYoung({ tally }: Track): boolean {
    const mayEndSoon =
      tally.subject.scenario.programs !== undefined && this.#options.keepGoing !== true;
    const { startsCold, widen } = this.#runner;
    const isCostly = (startsCold === true || widen !== undefined) && this.#tracks.length === 1;
    return (
      mayEndSoon &&
      isCostly &&
      tally.runs < ALONE.runs &&
      process.cpuUsage(this.#cpuBefore).user < ALONE.cpuMicros
    );
  }

  /** Executes runs, one after the other, until the loop is over. */
  async #runLane(isFirst: boolean): Promise<void> {
    while (!this.#isOver && !this.#isPaused) {
      const hasMore = (each: Track) =>
        each.nextSeed <= this.#lastSeed &&
        !this.#isHeld(each) &&
        this.#options.isEnough?.(each.tally) !== true;
      const track = nextTurn(this.#tracks, hasMore);
      if (track !== null && !isFirst && this.#isYoung(track)) await sleep(ALONE.lookMs);
      else if (track !== null) await this.#runNext(track);
      else if (this.#isOpen) return;
      else await setImmediate();
    }
  }

  async #runNext(track: Track): Promise<void> {
    const seed = track.nextSeed++;
    try {
      await this.#runSeed(track, seed);
      this.#widen(track);
    } catch (error) {
      if (this.#options.signal?.aborted === true) return;
      this.#isStopped = true;
      if (seed < (track.thrown?.seed ?? Infinity)) track.thrown = { seed, error };
    }
  }

  /** Adds the lanes that the runner has for the remaining seeds. */
  #widen(track: Track): void {
    const { tally, costMs, nextSeed } = track;
    if (tally.subject.scenario.programs === undefined || this.#isYoung(track)) return;
    // The first runs are slow, and a single one may be.
    const seedMs = Math.min(costMs, tally.spentMs / Math.max(tally.runs, 1));
    const workMs = Math.min(
      seedMs * (this.#lastSeed - nextSeed + 1),
      this.#deadlineMs - Date.now(),
    );
    const width = this.#isOver ? 0 : (this.#runner.widen?.(workMs) ?? 0);
    while (this.#lanes.length < width) this.#lanes.push(this.#runLane(false));
  }

  async #runSeed(track: Track, seed: number): Promise<void> {
    const { keepGoing, signal } = this.#options;
    track.hasBegun = true;
    // Until the run ends, the other lanes count it with its estimated cost.
    const estimateMs = track.costMs;
    track.spentMs += estimateMs;
    const startedMs = Date.now();
    // Later measurements of a failed run count too.
    const ends = keepGoing === true ? "complete" : "failure";
    const until = earlyEndOf(track.tally.subject, seed - this.#from);
    const task = { ...track.tally.subject, seed, plan: null, ends, until } as const;
    const verdict = await this.#runner.run(task, signal);
    track.costMs = Math.max(Date.now() - startedMs, 1);
    track.spentMs += track.costMs - estimateMs;
    track.tally.spentMs += track.costMs;
    track.early.set(seed, verdict);
    this.#isStopped ||= this.#ends(verdict);
    const next = () => track.early.get(this.#from + track.tally.runs);
    for (let due = next(); due !== undefined; due = next()) this.#count(track, due);
  }

  #ends({ failed, doubts }: RunVerdict): boolean {
    return doubts !== undefined || (failed && this.#options.keepGoing !== true);
  }

  #count(track: Track, verdict: RunVerdict): void {
    const { index, tally } = track;
    track.early.delete(verdict.seed);
    if (track.isDecided) return;
    track.isDecided = this.#ends(verdict);
    // One failure was asked for, and another subject has it.
    if (track.isDecided && verdict.failed && this.#failed >= 0) return;
    tally.add(verdict);
    if (verdict.failed && this.#failed < 0) {
      this.#failed = index;
      this.#failedAfterMs = Date.now() - this.#beganMs;
    }
    this.#options.onVerdict?.(index, verdict, tally);
  }
}
