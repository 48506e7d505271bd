/** The client's work in a run of trials, from the start of the servers to its result. */

import { SECOND } from "../../../../core/kernel/index.js";
import { outside } from "../../../../sim/programs/runtime/index.js";
import { type AuditResult, NO_TRIALS, type TrialsResult } from "../../../../sim/runs/index.js";
import {
  purposeOf,
  startTimeOf,
  type TrialChoice,
  type TrialRange,
  trialRequestsOf,
} from "../../../../sim/scenario/index.js";
import type { Client, Lives } from "../../../client/index.js";
import { needsHelp, PATIENCE, settle, unfit } from "../../../client/index.js";
import { Driver, NoVerdict } from "./driver.js";
import { isStartWrite, killFirstStarts } from "./first-start.js";
import { Judge } from "./judge.js";
import {
  boundsOf,
  isInSqlite,
  planTrials,
  restartsProcess,
  tellingFileCalls,
  unseenSqlite,
} from "./kinds.js";
import { type Learned, learn, showsEffect } from "./learn.js";
import { type Obstacle, obstacleWithin } from "./ready.js";
import { Series } from "./series.js";
import { varyingName } from "./views/index.js";
import { Wire } from "./wire.js";

class OutOfTime extends NoVerdict {}

const NO_POINTS =
  "the steps cause no statement to another host and no change of a file, so nothing could be struck. Give each database or mock its own Procfile entry, reach it by TCP, and leave its port out of --ports";

export async function runTrials(
  client: Client,
  lives: Lives,
  { kind, range }: Extract<TrialChoice, { kind: "steps" | "start" }>,
): Promise<AuditResult> {
  const { purpose } = client.workload;
  const { deadlineMs = Infinity } = purposeOf(client.workload, "trials") ?? {};
  const driver = new Driver(client, new Wire(client), trialRequestsOf(client.workload));
  // Only a check has a deadline. It prints the numbers of the trials that have run, so its commands repeat without one.
  const isOverdue = (): boolean => outside(() => Date.now()) > deadlineMs;
  try {
    return await (kind === "start" && purpose?.kind !== "first-run"
      ? tryStart(driver, lives, range, isOverdue)
      : trySteps(driver, lives, range, isOverdue));
  } catch (error) {
    if (!(error instanceof NoVerdict)) throw error;
    return withoutVerdict(error.message, NO_TRIALS);
  }
}

export const withoutVerdict = (limit: string, trials: TrialsResult): AuditResult => ({
  outcome: "no-verdict",
  limit,
  trials,
});

export function resultOf(trials: TrialsResult): AuditResult {
  const [failure] = trials.failures;
  return {
    outcome: failure ? "wrong" : "right",
    detail: failure?.what ?? "the trials are done",
    trials,
  };
}

const notWorking = (lives: Lives, { problem, exchanges, hasReplied }: Obstacle): AuditResult =>
  unfit(lives, `Even without faults, ${problem}.`, exchanges, hasReplied);

async function tryStart(
  driver: Driver,
  lives: Lives,
  range: TrialRange,
  isOverdue: () => boolean,
): Promise<AuditResult> {
  const { kills, left, failure, obstacle } = await killFirstStarts(driver, lives, range, isOverdue);
  if (obstacle !== undefined) return notWorking(lives, obstacle);
  const findings = failure ? { failures: [failure] } : {};
  return resultOf({ ...NO_TRIALS, start: { kills, left }, ...findings });
}

async function trySteps(
  driver: Driver,
  lives: Lives,
  range: TrialRange,
  isOverdue: () => boolean,
): Promise<AuditResult> {
  const { client, wire, requests } = driver;
  const trialLimits = purposeOf(client.workload, "trials");
  let writesAtStart = false;
  wire.onPoint = (point) => {
    writesAtStart ||= isStartWrite(point);
    return false;
  };
  await settle(client, lives);
  const end = startTimeOf(client.process.run.simulation.scenario) + PATIENCE;
  while (
    client.now < end &&
    (client.servers.length === 0 || lives.problem !== null) &&
    !needsHelp(client, lives)
  )
    await client.sleep(SECOND / 2);
  wire.onPoint = null;
  wire.followSqlite();
  const obstacle = await obstacleWithin(driver, lives, Math.max(end - client.now, PATIENCE / 2));
  if (obstacle !== null) return notWorking(lives, obstacle);
  if (purposeOf(client.workload, "first-run")) return { outcome: "ready" };
  if (!requests.areChosen)
    driver.onBegin = () => {
      if (isOverdue()) throw new OutOfTime("the check had no time left; give more with --for");
    };
  wire.syncedLogs.clear();
  const learned = await learn(driver);
  driver.onBegin = () => {};
  const about = { ...NO_TRIALS, ...pointsOf(learned), ...(writesAtStart ? { writesAtStart } : {}) };
  if (about.statements + about.fileCalls === 0) throw new NoVerdict(NO_POINTS);
  const front = client.servers.map(({ host }) => host);
  const planned = planTrials(learned, front);
  const bounds = [
    ...boundsOf(learned, front),
    ...[...wire.syncedLogs].map(
      (file) => `${client.hide(file)} was taken for a log, so its syncs got no kill`,
    ),
  ];
  const trials = planned.filter(({ number }) => number >= range.first && number <= range.last);
  const [firstTrial] = trials;
  if (firstTrial === undefined)
    throw new NoVerdict(`there are only ${planned.length} trials; give --trial a smaller number`);
  if (trialLimits?.calmExecutions !== undefined)
    return withoutFaults(driver, learned, firstTrial.step, trialLimits.calmExecutions);
  const series = new Series(driver, learned);
  let done = 0;
  for (const trial of trials) {
    if (series.isBroken || (series.failures.length > 0 && !trialLimits?.keepsGoing)) break;
    if ((restartsProcess(trial.kind) || !requests.areChosen) && done > 0 && isOverdue()) break;
    await series.run(trial, trials.length === 1);
    done++;
  }
  if (series.failures.length === 0 && !series.isBroken) await series.lookAgain();
  const { counts, failures, warnings } = series;
  const result = {
    ...about,
    ...counts,
    failures,
    warnings,
    last: trials[done - 1]?.number,
    left: trials.length - done,
    ...gapsOf(driver, learned, series.judge),
    ...(trialLimits && bounds.length > 0 && { bounds }),
  };
  if (failures.length === 0 && 2 * counts.missed > counts.trials)
    return withoutVerdict(
      `${counts.missed} of ${counts.trials} trials missed their statement, because the steps do not repeat their statements`,
      result,
    );
  return resultOf(result);
}

function pointsOf({ usuals }: Learned): Pick<TrialsResult, "statements" | "fileCalls"> {
  return {
    statements: usuals
      .flatMap(({ points }) => points)
      .filter((point) => point.kind === "request" || isInSqlite(point)).length,
    fileCalls: usuals.flatMap(({ points }) => tellingFileCalls(points)).length,
  };
}

/** What a pass does not cover. */
function gapsOf(
  driver: Driver,
  { comparer, usuals }: Learned,
  { skipped }: Judge,
): Pick<TrialsResult, "varying" | "gaps" | "hasUnseenStatements"> {
  const { client, requests } = driver;
  const viewOf = (view: number): string => `"${client.hide(requests.views[view] ?? "")}"`;
  const isOpaque = usuals.some(({ points }) =>
    points.some(({ statement }) => statement.text === "encrypted data"),
  );
  const unseen = unseenSqlite(usuals.flatMap(({ points }) => points));
  return {
    ...(unseen.length > 0 && { hasUnseenStatements: true }),
    varying: [...new Set([...comparer.varying.map(varyingName), ...requests.ignore])].map(
      client.hide,
    ),
    gaps: [
      ...usuals.flatMap((usual, step) =>
        showsEffect(comparer, usual)
          ? []
          : `no view shows an effect of ${driver.nameOf(step)}, so only the later steps judge it`,
      ),
      ...[...skipped].map(
        ([view, count]) =>
          `${viewOf(view)} was skipped after ${count} failed ${count === 1 ? "request" : "requests"}, which gave no id. Add a view of a list, which shows what they left behind`,
      ),
      ...unseen,
      ...(isOpaque
        ? ["TLS hides some statements, so their trials are coarse; turn it off for the check"]
        : []),
    ],
  };
}

/** A service may stop working as usual without any fault, as when a list has filled its page, or a stock is sold out. */
async function withoutFaults(
  driver: Driver,
  learned: Learned,
  step: number,
  executions: number,
): Promise<AuditResult> {
  const judge = new Judge(driver, learned);
  while (driver.executionCount <= executions) {
    const problem = await judge.judgeRecovery(step, 0);
    if (problem === null || (await judge.judgeRecovery(step, 0)) === null) continue;
    const evidence =
      problem.evidence ??
      problem.found?.after.flatMap((look) => (look ? driver.describe(look) : [])).join("; ");
    throw new NoVerdict(
      `even without faults, ${driver.nameOf(step)} has another result once it was sent many times: ${evidence}. If a list has pages, read one entry or the newest first. If something is used up, let an earlier step make it for each {key}`,
    );
  }
  return resultOf(NO_TRIALS);
}
