/**
 * Turns the moving outage of a failed run into a few ordinary faults. Dropping one of its recorded faults seldom works, because the
 * times of all later ones then no longer fit the servers. So the outage itself is shortened first: it still times its moves.
 */

import { type RunVerdict, sameFailure } from "../../../sim/runs/index.js";
import { type Fault, type FaultPlan, faultPlan } from "../../../sim/scenario/index.js";

type MovingOutage = Extract<Fault, { readonly kind: "moving-outage" }>;

/**
 * How many of the last moves are tried alone. The timeouts of servers are random, so the same moves fail only at some attempts.
 * Each attempt at a length begins at another time.
 */
const TAILS = [1, 2, 3, 4, 3, 4, 5, 6, 4, 5, 8, 6, 12, 8] as const;
/** Between the beginnings of two attempts, in µs. It is no multiple of a usual heartbeat. */
const SHIFT = 137_000;

interface Failing {
  readonly outage: MovingOutage;
  readonly verdict: RunVerdict;
}

/**
 * Returns a plan that fails like `original`: the recorded faults of the shortest such outage, or that outage if its record does not
 * repeat the failure. A nemesis of hosts is replaced by its faults too. Any other plan is returned as it is.
 *
 * @param isSpent - whether the runs for shrinking are used up; one more is made after that
 */
export async function recordMade(
  plan: FaultPlan,
  original: RunVerdict,
  run: (plan: FaultPlan) => Promise<RunVerdict>,
  isSpent: () => boolean,
): Promise<FaultPlan> {
  if (original.tested?.steps !== undefined) {
    const others = plan.faults.filter(({ kind }) => kind !== "nemesis");
    const recorded = faultPlan([...others, ...(original.made ?? [])]);
    return sameFailure(await run(recorded), original) ? recorded : plan;
  }
  const [outage, second] = plan.faults.filter((fault) => fault.kind === "moving-outage");
  const moves = original.tested?.moves?.count;
  if (outage === undefined || second !== undefined || moves === undefined) return plan;
  const beside = (faults: readonly Fault[]): FaultPlan =>
    faultPlan([...plan.faults.filter((fault) => fault !== outage), ...faults]);
  const attempt = async (changed: MovingOutage): Promise<Failing | null> => {
    const verdict = isSpent() ? null : await run(beside([changed]));
    return verdict && sameFailure(verdict, original) ? { outage: changed, verdict } : null;
  };
  const head = await shortestHead({ outage, verdict: original }, moves, attempt);
  const shortest = await shortestTail(head, attempt);
  const recorded = beside(shortest.verdict.made ?? []);
  return sameFailure(await run(recorded), original) ? recorded : beside([shortest.outage]);
}

type Attempt = (outage: MovingOutage) => Promise<Failing | null>;

/** Bisects the number of moves. Up to its last move the run stays the same, and later moves seldom undo the damage. */
async function shortestHead(whole: Failing, moves: number, attempt: Attempt): Promise<Failing> {
  let best = whole;
  for (let [passes, fails] = [0, moves + 1]; fails - passes > 1;) {
    const middle = Math.floor((passes + fails) / 2);
    const found = await attempt({ ...whole.outage, moves: middle });
    if (found === null) passes = middle;
    else [best, fails] = [found, middle];
  }
  return best;
}

async function shortestTail(head: Failing, attempt: Attempt): Promise<Failing> {
  const { skip, at, duration } = head.outage;
  const all = head.outage.moves || (head.verdict.tested?.moves?.count ?? 0);
  for (const [i, moves] of TAILS.entries()) {
    const shift = i * SHIFT;
    if (moves >= all || shift >= duration) continue;
    const time = { at: at + shift, duration: duration - shift };
    const found = await attempt({ ...head.outage, ...time, skip: skip + all - moves, moves });
    if (found !== null) return found;
  }
  return head;
}
