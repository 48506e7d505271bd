import type { Micros } from "../../core/kernel/index.js";
import type { FaultPlan, FileSystem } from "../scenario/index.js";
import { withAuditAt } from "./early-audit.js";
import { withFirstRun } from "./first-run.js";
import type { RunVerdict } from "./judge.js";
import type { Runner, Subject } from "./runner.js";
import { type ShrunkFailure, singleFaultFailure } from "./shrink.js";
import { Tally } from "./tally.js";

/** A run that failed in an earlier check. */
export interface EarlierFailure {
  readonly seed: number;
  readonly plan: FaultPlan;
  readonly fileSystem?: FileSystem | undefined;
  readonly auditAt?: Micros | undefined;
  onVerdict(verdict: RunVerdict): void;
}

/** Returns the first that still fails. Where a run has no verdict, the seeds will say why. */
export async function repeatEarlier(
  runner: Runner,
  given: Subject,
  failures: readonly EarlierFailure[],
  signal: AbortSignal | undefined,
): Promise<{ readonly tally: Tally; readonly failure: ShrunkFailure } | null> {
  for (const { seed, plan, fileSystem, auditAt, onVerdict } of failures) {
    if (signal?.aborted) break;
    const subject = {
      ...given,
      scenario: { ...(fileSystem && { fileSystem }), ...given.scenario },
    };
    const task = {
      ...subject,
      scenario: withAuditAt(subject.scenario, auditAt),
      seed,
      plan,
      ends: "failure",
    } as const;
    const first = await runner.run(task);
    // A wrong port must not be blamed on the old fault.
    const verdict = first.failed
      ? await withFirstRun({ size: 1, run: async () => first }, runner)({ ...task, ...subject })
      : first;
    onVerdict(verdict);
    if (!verdict.failed) continue;
    const tally = new Tally(subject);
    tally.add(verdict);
    return { tally, failure: { ...singleFaultFailure(subject, verdict, plan), auditAt } };
  }
  return null;
}
