import type { Micros } from "../../../core/kernel/index.js";

/** The limit of all runs. Events give the same answer on every machine, so time counts only if it is given. */
export interface Limit {
  /** Simulated events. Default: 15 million, which take about a minute. */
  readonly events?: number;
  /** Real time, in place of `events`. */
  readonly time?: Micros | undefined;
}

const EVENTS_DEFAULT = 15_000_000;

/** Counts runs against a limit. */
export interface Budget {
  spend(events: number): void;
  isSpent(): boolean;
  /** The same count against a share of the limit. */
  part(share: number): Budget;
}

/** A budget whose time begins now. */
export function budgetOf({ events = EVENTS_DEFAULT, time }: Limit): Budget {
  const began = Date.now();
  let spent = 0;
  const used = () => (time === undefined ? spent / events : (1_000 * (Date.now() - began)) / time);
  const spend = (more: number): void => {
    spent += more;
  };
  const part = (share: number): Budget => ({ spend, part, isSpent: () => used() > share });
  return part(1);
}
