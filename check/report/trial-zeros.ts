/** What a check with steps was asked for, and has not done, and what any trials of steps have left open. */

import { counted } from "../../core/view/index.js";
import { hasTrials } from "../../sim/scenario/index.js";
import { type CheckRow, type Trials, withDoubts } from "../search/index.js";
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

/** What may be a failure that the trials of steps could not show. Routes and upgrades bring their own gaps. */
export function openTrialZeros({ tally, trials, routes, deploy }: CheckRow): Zero[] {
  if (trials === undefined || trials === routes || trials === deploy) return [];
  const { doubts } = withDoubts(trials);
  // The read that a check has found may be a list with pages, which differs once at each new page.
  const areChosen = tally.subject.scenario.workload?.steps !== undefined;
  const unrepeated = areChosen ? (trials.result?.unrepeated ?? 0) : 0;
  const reason = doubts?.untested[0]?.replace(/\.$/, "") ?? "a program is not deterministic";
  const texts = [
    doubts !== undefined && `the trials of the write have no verdict: ${reason}`,
    unrepeated > 0 &&
      `${counted(unrepeated, "trial")} ended in a wrong state that did not repeat with a new key; that is a rare bug, or a view of a list with pages`,
    trials.isCutShort === true &&
      "the further trials were not run, because the service stayed down after an accepted finding",
  ];
  return texts.flatMap((text) => (text ? { name: "trials", text, fails: false } : []));
}
