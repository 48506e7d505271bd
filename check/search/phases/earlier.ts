import type { Runner, RunVerdict, Subject } from "../../../sim/runs/index.js";
import { Tally } from "../tally.js";
import type { Accepted } from "./accepted.js";
import { withAuditAt, withLimitsFor } from "./early-audit.js";
import { withFirstRun } from "./first-run.js";
import { type Repetition, withChoices } from "./repetition.js";
import { type ShrunkFailure, singleFaultFailure } from "./shrink.js";

/** A run that failed in an earlier check. */
export interface EarlierFailure extends Repetition {
  onVerdict(verdict: RunVerdict): void;
}

/** Returns the first that still fails, or in which Orrery itself fails. Where another run has no verdict, the seeds will say why. */
export async function repeatEarlier(
  runner: Runner,
  given: Subject,
  failures: readonly EarlierFailure[],
  accepted: Accepted,
  signal: AbortSignal | undefined,
): Promise<{ readonly tally: Tally; readonly failure: ShrunkFailure | null } | null> {
  for (const { seed, plan, auditAt, onVerdict, ...choices } of failures) {
    if (signal?.aborted) break;
    const scenario = withChoices(given.scenario, {
      ...choices,
      // A user who asks about one file system does not want a failure on the other.
      fileSystem: given.scenario.fileSystem ?? choices.fileSystem,
    });
    const subject = { ...given, scenario };
    const task = {
      ...subject,
      scenario: withLimitsFor(plan, withAuditAt(subject.scenario, auditAt)),
      seed,
      plan,
      ends: "failure",
    } as const;
    const first = await runner.run(task, signal);
    // A wrong port must not be blamed on the old fault.
    const verdict = first.failed
      ? await withFirstRun({ size: 1, run: async () => first }, runner)(
          { ...task, ...subject },
          signal,
        )
      : first;
    // It may have been kept before its finding was accepted.
    if (accepted.coverOf(scenario, plan, verdict)?.rest.length === 0) continue;
    onVerdict(verdict);
    if (!verdict.failed && !verdict.doubts?.isCrash) continue;
    const tally = new Tally(subject);
    tally.add(verdict);
    if (!verdict.failed) return { tally, failure: null };
    return { tally, failure: { ...singleFaultFailure(subject, verdict, plan), auditAt } };
  }
  return null;
}
