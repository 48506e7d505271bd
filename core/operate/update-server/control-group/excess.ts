import { MINUTE } from "../../../kernel/index.js";
import type { Comparison, Losses } from "../state.js";
import { WATCHED_FOR } from "./lifetime.js";

/** The chance of a false alarm in one test. A rollout has several tests every few minutes, which mostly see the same losses. */
const FALSE_ALARM = 1e-4;

/** Losses that are less likely than this are not shown to be usual. The bar is lower than for an alarm, because the release must earn it. */
const UNUSUAL = 1e-3;

/** A release must multiply the usual losses by more than this, because no two sets of hosts are quite alike. */
const TOLERATED_RATIO = 1.5;

/** Whether most updated hosts are lost. That needs no control group, unless it shows that hosts are short-lived anyway. */
export function isMostLost({ updated, usual }: Comparison): boolean {
  // A single loss is no rate.
  const rate = usual.lost < 2 ? 0 : usual.lost / Math.max(1, usual.minutes);
  const expected = updated.hosts * rate * (WATCHED_FOR / MINUTE);
  return 2 * updated.lost > updated.hosts && updated.lost > 2 * expected;
}

/** Whether the hosts without a release have losses of their own, and so many that chance explains those of the updated hosts. */
export function isUsual(updated: Losses, control: Losses): boolean {
  return control.lost > 0 && !isExcess(updated, control, UNUSUAL);
}

/**
 * Whether the updated hosts have lost too many for chance. If both sets had the same rate, each loss would fall to a set by its
 * share of the time at risk, so this is the exact binomial test for two Poisson rates. It needs no history, and no guess of a rate.
 *
 * It uses only the four basic operations, whose results are the same on every machine.
 */
export function isExcess(updated: Losses, control: Losses, chance: number = FALSE_ALARM): boolean {
  const odds = (TOLERATED_RATIO * updated.minutes) / control.minutes;
  if (!(odds > 0 && updated.lost > odds * control.lost)) return false;
  const all = updated.lost + control.lost;
  // The chances of all counts, as multiples of the chance of the count that was seen.
  let [atLeast, fewer] = [0, 0];
  for (let n = updated.lost, term = 1; n <= all; n++) {
    atLeast += term;
    term *= (odds * (all - n)) / (n + 1);
  }
  for (let n = updated.lost, term = 1; n > 0; n--) {
    term *= n / (odds * (all - n + 1));
    fewer += term;
  }
  return atLeast < chance * (atLeast + fewer);
}
