/** The phases that run the seeds, and shrink those that fail. */
import { hasOwnCode, type Runner, type RunTask, type Subject } from "../../sim/runs/index.js";
import { findingOfRun, type SeedFinding } from "./findings.js";
import { unlessAborted } from "./interruption.js";
import { unlessLimited } from "./limited.js";
import type { Search } from "./search.js";
import { SeedLoop, type SeedOptions } from "./seeds.js";
import { differenceIn } from "./shrink/confirm.js";
import {
  type ShrinkShortcuts,
  type ShrunkFailure,
  shrinkFailure,
  singleFaultFailure,
  unshrunkFailure,
} from "./shrink/shrink.js";
import type { Tally } from "./tally.js";

/** What a kind of subject changes in its seeds. */
export interface SeedHooks extends Pick<SeedOptions, "sharesTime"> {
  /** Changes each run of a seed, such as when it ends. */
  asSeed?<Task extends Subject>(task: Task): Task;
  /** Adds runs or judgements to those of a runner. */
  around?(seeds: Runner): Runner["run"];
  /** Whether other runs have shown that the user's code repeats, so that the first seed need not. */
  isKnownToRepeat?(): boolean;
  findingOf?(phase: "seeds", failure: ShrunkFailure): SeedFinding;
  readonly shortcuts?: ShrinkShortcuts;
}

export class SeedPhases {
  #loop: SeedLoop | undefined;

  constructor(
    private readonly search: Search,
    private readonly hooks: SeedHooks = {},
  ) {}

  /** Begins, or goes on after a pause. @param pausesAfter - it returns once each subject with programs has had so many seeds */
  async run(pausesAfter?: (subject: Subject) => number): Promise<undefined> {
    const { search } = this;
    if (this.#loop !== undefined && search.isDecided) return void search.count();
    const { limits, subjects, beganMs } = search;
    this.#loop ??= new SeedLoop(this.#runner(), subjects, {
      ...limits,
      timeMs: limits.timeMs && Math.max(1, beganMs + limits.timeMs - Date.now()),
      sharesTime: this.hooks.sharesTime,
    });
    search.count(await this.#loop.run(pausesAfter));
  }

  /** Turns the first failed seed of each subject into a finding. */
  async shrink(): Promise<undefined> {
    const { findingOf = findingOfRun } = this.hooks;
    for (const tally of this.search.found.tallies) {
      const failure = await this.#failureOf(tally);
      if (failure !== null) this.search.add(findingOf("seeds", failure), tally);
    }
  }

  #asSeed<Task extends Subject>(task: Task): Task {
    return this.hooks.asSeed?.(task) ?? task;
  }

  #runner(): Runner {
    const { search, hooks } = this;
    const { seeds, again, accepted, limits } = search;
    const { from = 1, triesPrograms = false } = limits;
    const runOn =
      (runner: Runner): Runner["run"] =>
      async (task, signal) =>
        unlessLimited(await runner.run(this.#asSeed(task), signal), task.scenario);
    const plain = runOn(seeds);
    const once = hooks.around?.({ size: seeds.size, run: plain }) ?? plain;
    const run = again ? accepted.around(once, runOn(again), (known) => search.add(known)) : once;
    const isTried = ({ scenario, seed }: RunTask): boolean =>
      triesPrograms && hasOwnCode(scenario) && seed === from && !hooks.isKnownToRepeat?.();
    return {
      size: seeds.size,
      startsCold: seeds.startsCold === true,
      ...(seeds.widen && { widen: seeds.widen.bind(seeds) }),
      run: (task, signal) =>
        run({ ...task, triesPrograms: isTried(task), hashesFailure: triesPrograms }, signal),
    };
  }

  async #failureOf(tally: Tally): Promise<ShrunkFailure | null> {
    const { search } = this;
    const { again, limits, accepted } = search;
    const { subject, firstFailed: verdict, doubts } = tally;
    // What a program does wrong, such as I/O, says more than the crash that follows.
    const isCause = doubts?.difference === null && verdict?.first?.kind === "invariant";
    if (verdict === null || (doubts !== null && !isCause)) return null;
    search.setDoubts(tally, null);
    if (again === null) return unshrunkFailure(subject, verdict);
    // Shrinking tries simpler faults too, and could end at the accepted finding.
    const reduced = accepted.reducedPlans.get(verdict);
    if (reduced !== undefined) return singleFaultFailure(subject, verdict, reduced);
    // One after the other, so that no further thread has to start.
    const confirming = differenceIn(again, this.#asSeed(subject), verdict, limits);
    const difference = await unlessAborted(confirming, limits);
    if (difference === undefined) return unshrunkFailure(subject, verdict);
    if (difference !== null) {
      search.setDoubts(tally, { difference, untested: [] });
      return null;
    }
    limits.onFailure?.(verdict);
    const shrunk = await shrinkFailure(again, subject, verdict, limits, this.hooks.shortcuts);
    const hasBecomeKnown = accepted.coverOf(subject.scenario, shrunk.shrunk.plan, verdict);
    return hasBecomeKnown ? unshrunkFailure(subject, verdict) : shrunk;
  }
}
