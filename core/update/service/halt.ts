import type { Micros } from "../../kernel/index.js";

/** Rules that stop the rollout of a version. Each of them is enough. */
export interface HaltRules {
  /** So many hosts on which the update failed. */
  readonly failures?: number;
  /** This share (ppm) of the hosts whose update has ended. A single failure is not a rate. */
  readonly rate?: number;
  /** So many hosts that got the update and have not been heard of for the update timeout. */
  readonly silent?: number;
}

export type HaltCause = keyof HaltRules;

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
  const { failures, rate, silent } = rules;
  const failed = trial.failed.size;
  if (failures !== undefined && failed >= Math.max(1, failures)) return "failures";
  if (rate !== undefined && failed > 1 && failed * 1_000_000 >= rate * trial.ended.size) {
    return "rate";
  }
  if (silent === undefined) return null;
  let missing = Math.max(1, silent);
  for (const heardAt of trial.open.values()) {
    if (now - heardAt <= updateTimeout) return null;
    missing -= 1;
    if (missing === 0) return "silent";
  }
  return null;
}
