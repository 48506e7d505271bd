/** The phase that repeats the failures of earlier checks. */
import type { Runner, RunVerdict, Subject } from "../../sim/runs/index.js";
import { findingOfRun, type SeedFinding } from "./findings.js";
import { unlessAborted } from "./interruption.js";
import { unlessLimited } from "./limited.js";
import type { PhaseOutcome } from "./run.js";
import type { Repetition, Search } from "./search.js";
import { type ShrunkFailure, singleFaultFailure } from "./shrink/shrink.js";
import { Tally } from "./tally.js";

/** How a kind of subject repeats a run. */
export interface Repeater {
  /** Also returns the subject with the choices of that run. */
  run(
    runner: Runner,
    given: Subject,
    kept: Repetition,
    signal: AbortSignal | undefined,
  ): Promise<{ readonly subject: Subject; readonly verdict: RunVerdict }>;
  /** Whether the run that ends this phase proves nothing, so that the search goes on. */
  provesNothing?(tally: Tally): Promise<boolean>;
  findingOf?(phase: "kept", failure: ShrunkFailure): SeedFinding;
}

/** For a subject for which a search chooses nothing but seed and faults. */
const PLAIN: Repeater = {
  async run(runner, subject, { seed, plan }, signal) {
    const verdict = await runner.run({ ...subject, seed, plan, ends: "failure" }, signal);
    return { subject, verdict: unlessLimited(verdict, subject.scenario) };
  },
};

/** Ends the search with the first that still fails, or in which Orrery itself fails. Where another run has no verdict, the seeds will say why. */
export async function repeatKept(
  search: Search,
  repeater: Repeater = PLAIN,
): Promise<PhaseOutcome> {
  const { again, limits } = search;
  const { earlier = [], signal } = limits;
  if (again === null || earlier.length === 0) return undefined;
  const [given] = search.subjects;
  for (const kept of earlier) {
    if (given === undefined || signal?.aborted) break;
    const repeated = await unlessAborted(repeater.run(again, given, kept, signal), limits);
    if (repeated === undefined) break;
    const { subject, verdict } = repeated;
    // It may have been kept before its finding was accepted.
    if (search.accepted.coverOf(subject.scenario, kept.plan, verdict)?.rest.length === 0) continue;
    kept.onVerdict(verdict);
    if (!verdict.failed && !verdict.doubts?.isCrash) continue;
    const tally = new Tally(subject);
    tally.add(verdict);
    if (await repeater.provesNothing?.(tally)) break;
    search.count({ tallies: [tally], failed: 0, failedAfterMs: Date.now() - search.beganMs });
    if (verdict.failed) {
      const failure = { ...singleFaultFailure(subject, verdict, kept.plan), auditAt: kept.auditAt };
      search.add((repeater.findingOf ?? findingOfRun)("kept", failure));
    }
    return "ended";
  }
  return undefined;
}
