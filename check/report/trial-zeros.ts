/** What a check with steps was asked for, and has not done. */

import { hasTrials } from "../../sim/scenario/index.js";
import type { CheckRow, Trials } from "../search/index.js";
import { leftForTime } from "./trials.js";
import type { Zero } from "./zeros.js";

/** By the name in `allow_untested`. */
const DROPPED = {
  upgrades: "no host was upgraded to the next version",
  faults: "the given faults were not injected",
  rollout: "the rollout did not run",
  sweep: "no file call was swept",
} as const;

/** What only seeds test, in a check that has only steps. */
export function droppedZeros({ tally, trials, deploy }: CheckRow): Zero[] {
  const { dropped = [] } = tally.subject.scenario.workload ?? {};
  const untested = dropped.filter((name) => name !== "upgrades" || deploy === undefined);
  return [...untested, ...(trials?.dropsSweep ? (["sweep"] as const) : [])].map((name) => ({
    name,
    text: `${DROPPED[name]}, because steps alone get only trials; add a write and a read (--write, --read), so that seeds run too`,
    fails: true,
    isProven: true,
  }));
}

/** The trials that the user has chosen, and that have not run. */
export function trialZeros({ tally, trials, routes }: CheckRow, isComplete: boolean): Zero[] {
  const { scenario } = tally.subject;
  const { steps, tests } = scenario.workload ?? {};
  const zero = (text: string): Zero[] => [{ name: "trials", text, fails: true, isProven: true }];
  const zerosOf = (what: string, done: Trials | undefined): Zero[] => {
    if (done === undefined) {
      if (!isComplete || hasTrials(scenario)) return [];
      return zero(`${what} got no trials; check this scenario alone, and choose no seed or faults`);
    }
    const left = done.limit === undefined && done.result && leftForTime(done.result);
    return left ? zero(`${left}; give more time with --for, or leave that option out`) : [];
  };
  return [
    ...(steps !== undefined || hasTrials(scenario) ? zerosOf("the steps", trials) : []),
    ...(tests !== undefined && (routes === undefined || routes !== trials)
      ? zerosOf("the routes", routes)
      : []),
  ];
}
