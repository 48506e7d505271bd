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

/** Numbers of hosts. Those that have `failed` are among those whose update has `ended`. */
type Outcomes = Readonly<Record<"failed" | "ended" | "silent", number>>;

/** Returns the first rule that stops a rollout; null if it may go on. */
export function haltCause(rules: HaltRules, { failed, ended, silent }: Outcomes): HaltCause | null {
  const reaches = (count: number, limit = Infinity): boolean => count >= Math.max(1, limit);
  if (reaches(failed, rules.failures)) return "failures";
  if (rules.rate !== undefined && failed > 1 && failed * 1_000_000 >= rules.rate * ended) {
    return "rate";
  }
  return reaches(silent, rules.silent) ? "silent" : null;
}
