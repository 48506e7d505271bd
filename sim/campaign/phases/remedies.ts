/** After a rehearsed rollout has failed, looks for a more careful policy that passes. */
import { SECOND } from "../../../core/kernel/index.js";
import type { DriverPolicy } from "../../../core/operate/rollout/index.js";
import { OWN_PORTS } from "../../scenario/index.js";
import { isAudited } from "../counts/tested.js";
import { ROLLOUT_IS_DONE } from "../judges/rollouts.js";
import type { Runner, Subject } from "../runners/runner.js";
import { runSeeds } from "./seeds.js";
import type { ShrunkFailure } from "./shrink.js";

/** A policy that was tried. */
export interface Remedy {
  /** What differs from the user's policy, with its keys. */
  readonly changes: readonly string[];
  readonly seeds: number;
  /** Why it is no remedy; null if all seeds have passed. */
  readonly failure: string | null;
}

const SEEDS = 5;
const WAIT_SECONDS = 30;

/** From the least to the most costly for a real rollout. Each is added to those before it, and null means that the policy has it. */
const CHANGES: Readonly<Record<string, (policy: DriverPolicy) => Partial<DriverPolicy> | null>> = {
  "reboot.max_reboots: 1": ({ maxReboots }) => (maxReboots > 1 ? { maxReboots: 1 } : null),
  "reboot.healthy.port for the server's ports": ({ gates }) =>
    gates.every(({ kind }) => kind === "unit")
      ? { gates: [...gates, { kind: "port", port: OWN_PORTS }] }
      : null,
  [`reboot.wait: ${WAIT_SECONDS}s`]: ({ healthyFor }) =>
    healthyFor < WAIT_SECONDS * SECOND ? { healthyFor: WAIT_SECONDS * SECOND } : null,
};

/** Each policy begins with the seed that has failed. The list ends with the first one that passes. */
export async function tryRemedies(
  runner: Runner,
  subject: Subject,
  { verdict, first }: ShrunkFailure,
  signal?: AbortSignal,
): Promise<Remedy[]> {
  const { scenario } = subject;
  const tried: Remedy[] = [];
  let { rehearsal } = scenario;
  // More care does not make a gate pass.
  if (rehearsal === undefined || first.name === ROLLOUT_IS_DONE || verdict.crash !== null)
    return tried;
  for (const [words, changeOf] of Object.entries(CHANGES)) {
    const change = changeOf(rehearsal.policy);
    if (change === null) continue;
    rehearsal = { ...rehearsal, policy: { ...rehearsal.policy, ...change } };
    const changed = { ...subject, scenario: { ...scenario, rehearsal } };
    const [tally] = (
      await runSeeds(runner, [changed], { from: verdict.seed, seeds: SEEDS, signal })
    ).tallies;
    if (tally === undefined || signal?.aborted) break;
    const { runs, firstFailed, tested } = tally;
    const isJudged = isAudited(tested) && tested.rollouts?.done !== 0;
    const doubt = isJudged ? null : "there was no verdict";
    const failure =
      firstFailed === null
        ? doubt
        : `"${firstFailed.first?.name}" failed in seed ${firstFailed.seed}`;
    tried.push({ changes: [...(tried.at(-1)?.changes ?? []), words], seeds: runs, failure });
    if (failure === null) break;
  }
  return tried;
}
