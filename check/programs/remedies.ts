/** After a rehearsed rollout has failed, looks for a more careful policy, or for a change of the manifests, that passes. */

import { SECOND } from "../../core/kernel/index.js";
import type { DriverPolicy } from "../../core/operate/rollout/index.js";
import { withFixes } from "../../sim/manifests/index.js";
import type { Runner, Subject } from "../../sim/runs/index.js";
import { isAudited, ROLLOUT_IS_DONE, type Tested } from "../../sim/runs/index.js";
import { OWN_PORTS, type Scenario } from "../../sim/scenario/index.js";
import type { ShrunkFailure } from "../search/index.js";
import { runSeeds } from "../search/index.js";

/** A policy, or a change of manifests, that was tried. */
export interface Remedy {
  /** What differs from the user's policy, with its keys, or from the manifests. */
  readonly changes: readonly string[];
  /** The number of seeds that were tried. */
  readonly seeds: number;
  /** Why it is no remedy; null if all seeds have passed. */
  readonly failure: string | null;
  /** Present for a change of manifests. */
  readonly failedRequests?: number;
}

const SEEDS = 5;
/** Their runs cost more, and each has a drain of every node. */
const SEEDS_OF_PODS = 2;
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

/** Each change begins with the seed that has failed. The list ends with the first one that passes. */
export async function tryRemedies(
  runner: Runner,
  subject: Subject,
  { verdict, first }: ShrunkFailure,
  signal?: AbortSignal,
): Promise<Remedy[]> {
  let { scenario } = subject;
  let { tested } = verdict;
  const tried: Remedy[] = [];
  // More care does not make a gate pass.
  if (scenario.rehearsal === undefined || first.name === ROLLOUT_IS_DONE || verdict.crash !== null)
    return tried;
  for (
    let next = nextChange(scenario, tested);
    next !== null;
    next = nextChange(scenario, tested)
  ) {
    scenario = next.scenario;
    const limits = { from: verdict.seed, seeds: scenario.pods ? SEEDS_OF_PODS : SEEDS, signal };
    const [tally] = (await runSeeds(runner, [{ ...subject, scenario }], limits)).tallies;
    if (tally === undefined || signal?.aborted) break;
    const { runs, firstFailed } = tally;
    tested = tally.tested;
    const isJudged = isAudited(tested) && tested.rollouts?.done !== 0;
    const doubt = isJudged ? null : "there was no verdict";
    const detail = scenario.pods ? `: ${firstFailed?.first?.detail}` : "";
    const failure =
      firstFailed === null
        ? doubt
        : `"${firstFailed.first?.name}" failed in seed ${firstFailed.seed}${detail}`;
    const changes = [...(tried.at(-1)?.changes ?? []), ...next.changes];
    const failedRequests = scenario.pods && tested.rollouts?.requests?.failed;
    tried.push({
      changes,
      seeds: runs,
      failure,
      ...(failedRequests !== undefined && { failedRequests }),
    });
    if (failure === null) break;
  }
  return tried;
}

/** Null if nothing is left to try. @param tested - of the latest runs, which may suggest changes of pods */
function nextChange(
  scenario: Scenario,
  tested: Tested | undefined,
): { readonly scenario: Scenario; readonly changes: readonly string[] } | null {
  const { rehearsal } = scenario;
  if (scenario.pods !== undefined) {
    const { pods, changes } = withFixes(scenario.pods, tested?.pods?.fixes ?? []);
    return changes.length === 0 ? null : { scenario: { ...scenario, pods }, changes };
  }
  for (const [words, changeOf] of Object.entries(CHANGES)) {
    const change = rehearsal && changeOf(rehearsal.policy);
    if (!change) continue;
    const policy = { ...rehearsal.policy, ...change };
    return { scenario: { ...scenario, rehearsal: { ...rehearsal, policy } }, changes: [words] };
  }
  return null;
}
