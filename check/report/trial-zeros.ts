/** What a check with steps was asked for, and has not done, and what any trials of steps have left open. */

import { counted } from "../../core/view/index.js";
import { hasTrials, START_KILLS_MAX } from "../../sim/scenario/index.js";
import type { CheckRow } from "../subjects/index.js";
import { type Trials, withDoubts } from "../web/phases/index.js";
import { warningsOf } from "./listed.js";
import { limited } from "./tested.js";
import { leftForTime, unkilledText } from "./trials.js";
import type { Zero } from "./zeros.js";

/** By the name in `accept`. */
const DROPPED = {
  upgrades: "no host was upgraded to the next version",
  faults: "the given faults were not injected",
  rollout: "the rollout did not run",
  sweep: "no file call got a fault",
} as const;

const UNSEEN_RACES =
  "races were not tested, because SQLite's statements are not seen without its symbols";

/** What only seeds test, in a check that has only steps. */
export function droppedZeros({ tally, trials, deploy }: CheckRow): Zero[] {
  const { dropped = [] } = tally.subject.scenario.workload ?? {};
  const untested = dropped.filter((name) => name !== "upgrades" || deploy === undefined);
  return [...untested, ...(trials?.dropsSweep ? (["sweep"] as const) : [])].map((name) => ({
    name,
    text: `${DROPPED[name]}, because steps alone get only trials; add a write and a read (--write, --read), so that seeds run too`,
    isOpen: true,
    isProven: true,
  }));
}

/** The trials that the user has chosen, and that have not run. */
export function trialZeros({ tally, trials, routes }: CheckRow, isComplete: boolean): Zero[] {
  const { scenario } = tally.subject;
  const { steps, tests } = scenario.workload ?? {};
  const zero = (text: string): Zero[] => [{ name: "trials", text, isOpen: true, isProven: true }];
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
  const zero = (text: string, isOpen: boolean): Zero[] => [
    { name: "trials", text, isOpen, isProven: true },
  ];
  const rare = `${counted(unrepeated, "trial")} ended in a wrong state that did not repeat with a new key; that is a rare bug, or a view of a list with pages`;
  const cut =
    "the further trials were not run, because the service stayed down after an accepted finding";
  return [
    ...(doubts ? zero(`the trials of the write have no verdict: ${reason}`, areChosen) : []),
    ...(unrepeated > 0 ? zero(rare, true) : []),
    ...(trials.isCutShort ? zero(cut, false) : []),
  ];
}

/**
 * What the trials of steps, routes and an upgrade have left out, although they have run.
 *
 * @param areRoutesChosen - false if the check has found the routes by itself
 */
export function partialTrialZeros(row: CheckRow, areRoutesChosen: boolean): Zero[] {
  const { tally, trials, routes, deploy, findings } = row;
  const hasSteps = tally.subject.scenario.workload?.steps !== undefined;
  const ofSteps = hasSteps && trials !== routes && trials !== deploy ? trials?.result : undefined;
  const zerosOf = (name: string, texts: readonly string[] = [], isOpen = true): Zero[] =>
    texts.map((text) => ({ name, text, isOpen, isProven: true }));
  const untried = (routes?.result?.routes ?? [])
    .filter(({ untested, gaps }) => (untested ?? gaps) !== undefined)
    .filter(({ name }) => findings.every(({ ofRoute }) => ofRoute?.route !== name))
    .map(({ name }) => name);
  const ofRows = `${counted(untried.length, "route was", "routes were")} not tested in full: ${limited(untried).join(", ")}`;
  // No route of an application that keeps only files can be tried, whatever its user does. Its write has had the drills.
  const hasRoutes = routes?.result?.routes !== undefined;
  const start = ofSteps?.start;
  // More time would not help here, so the check keeps its verdict.
  const unkilled = start?.left && start.kills >= START_KILLS_MAX ? [unkilledText(start.left)] : [];
  return [
    ...zerosOf("races", ofSteps?.hasUnseenStatements ? [UNSEEN_RACES] : []),
    ...zerosOf("trials", [...(ofSteps?.gaps ?? []), ...unkilled], false),
    ...zerosOf("routes", untried.length === 0 ? [] : [ofRows], areRoutesChosen),
    ...zerosOf("routes", routes?.result?.gaps, areRoutesChosen && hasRoutes),
    ...zerosOf("upgrades", deploy?.result?.gaps),
    ...warningsOf(findings, "trials").flatMap(({ name, plainName }) => {
      const change = deploy?.result?.warnings.find(({ row }) => row === plainName);
      return change?.mayBeMeant ? zerosOf(name, [`when ${plainName}, ${change.what}`]) : [];
    }),
  ];
}
