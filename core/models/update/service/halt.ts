import type { Micros } from "../../../kernel/index.js";
import { type HaltCause, type HaltRules, haltCause } from "../../../rules/policy/index.js";

/** What became of the updates of one group to one version. */
export interface UpdateOutcomes {
  /** Hosts that are updating, by their last request. The oldest is first. */
  readonly open: Map<string, Micros>;
  /** Hosts whose last update has ended, with any result. */
  readonly ended: Set<string>;
  readonly failed: Set<string>;
  halted: HaltCause | null;
}

export function newTrial(): UpdateOutcomes {
  return { open: new Map(), ended: new Set(), failed: new Set(), halted: null };
}

/** Records a request of a host that is updating. */
export function heard(trial: UpdateOutcomes, host: string, now: Micros): void {
  // A new entry is the last one.
  trial.open.delete(host);
  trial.open.set(host, now);
}

/** Records the end of an update. `null`: the result says nothing about the version. */
export function ended(trial: UpdateOutcomes, host: string, isGood: boolean | null): void {
  if (!trial.open.delete(host) || isGood === null) return;
  trial.ended.add(host);
  if (isGood) trial.failed.delete(host);
  else trial.failed.add(host);
}

/** Returns the first rule that stops a rollout; null if it may go on. */
export function haltCauseOf(
  rules: HaltRules,
  trial: UpdateOutcomes,
  updateTimeout: Micros,
  now: Micros,
): HaltCause | null {
  let silent = 0;
  // The oldest host is first, and more than the limit need not be counted.
  for (const heardAt of trial.open.values()) {
    if (silent > (rules.silent ?? -1) || now - heardAt <= updateTimeout) break;
    silent++;
  }
  return haltCause(rules, { failed: trial.failed.size, ended: trial.ended.size, silent });
}
