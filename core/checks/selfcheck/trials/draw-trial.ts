import type { HostState } from "../../../host/index.js";
import { createGenerator, type Micros, nextBelow } from "../../../kernel/index.js";

/**
 * Draws the number of a trial, below `bound`, for the end of a run at `at`. Scenarios have different ones. Faults change
 * nothing, so that they can be left out when a failure is shrunk.
 */
export function drawTrial(
  hosts: readonly HostState[],
  at: Micros,
  about: string,
  bound: number,
): number {
  const seed = hosts[0]?.config.seed ?? 0;
  const cloudConfigs = hosts.reduce((sum, { config }) => sum + config.cloudConfig.length, 0);
  return nextBelow(createGenerator(seed, `${about} ${at} ${cloudConfigs}`), bound);
}
