/** Runs the trials one after the other, and keeps only the findings that repeat and that last. */

import { HOUR, MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { formatDuration } from "../../../../core/view/index.js";
import type { TrialFinding } from "../../../../sim/runs/index.js";
import { gistOf } from "../../../../sim/runs/index.js";
import { purposeOf } from "../../../../sim/scenario/index.js";
import type { Driver, Execution } from "./driver.js";
import { Judge, type Problem } from "./judge.js";
import { strikesConnection, type Trial } from "./kinds.js";
import { type Learned, showsEffect } from "./learn.js";
import { PATIENCE } from "./retries.js";
import { Story } from "./story.js";
import { strike } from "./strike.js";
import { differenceLines, type State } from "./views/index.js";

/** One try of a trial. */
interface Attempt {
  readonly trial: Trial;
  readonly cause: string;
  readonly story: Story;
  readonly endedAt: Micros;
}

interface Examined {
  readonly problem: Problem;
  readonly finding: TrialFinding;
  readonly hasHealed: boolean;
}

/** A confirmed request, whose views are read again at the end. */
interface Watched extends Attempt {
  readonly execution: Execution;
  readonly state: State;
}

/**
 * A job that mends leftovers often runs every five minutes, and spares those that are younger than that. Many caches live for an hour.
 * An idle hour takes seconds of CPU.
 */
export const HEALING_TIMES = { usual: 15 * MINUTE, ofCache: HOUR } as const;
/** Workers that poll make a wait slower still, so it ends after so many of their statements. */
export const HEALING_STATEMENTS_MAX = 3000;

export class Series {
  readonly failures: TrialFinding[] = [];
  readonly warnings: TrialFinding[] = [];
  readonly counts = { trials: 0, missed: 0, unrepeated: 0 };
  readonly judge: Judge;
  /** True after a failure from which the service does not recover. */
  isBroken = false;
  /** The kinds of each step that have had their finding. Their other points would mostly repeat it. */
  readonly #settled: Trial[] = [];
  readonly #watched: Watched[] = [];

  constructor(
    private readonly driver: Driver,
    private readonly learned: Learned,
  ) {
    this.judge = new Judge(driver, learned);
    driver.wire.onExecuted = (executed) => driver.story?.executed(executed);
  }

  /** @param isAlone - whether it is the run's only trial, which has then been seen to repeat in the check's whole run */
  async run(trial: Trial, isAlone: boolean): Promise<void> {
    if (this.#settled.some(({ step, kind }) => step === trial.step && kind === trial.kind)) return;
    const first = await this.#attempt(trial, isAlone);
    this.counts.trials++;
    if (first === "missed") this.counts.missed++;
    if (first === "missed" || first === "right") return;
    if (first.problem.isWarning) return this.#add(this.warnings, first.finding);
    // A list may just have got a further page. That would not happen again with the next key.
    const last = first.problem.isFinal || isAlone ? first : await this.#attempt(trial, true);
    if (typeof last === "string" || last.problem.isWarning) return void this.counts.unrepeated++;
    this.#settled.push(trial);
    this.isBroken ||= last.problem.isFinal === true && !last.hasHealed;
    this.#add(this.#fails(last) ? this.failures : this.warnings, last.finding);
  }

  #fails({ problem, hasHealed }: Examined): boolean {
    return this.#mayFail(problem) && !hasHealed;
  }

  /** If the check has found the requests by itself, a refusal may only show that it has lost its session. */
  #mayFail({ isOutage, isRefusal, isWarning }: Problem): boolean {
    const { client, requests } = this.driver;
    const mayLackSession = isRefusal === true || client.replay?.obstacle !== undefined;
    return !isWarning && (requests.areChosen || isOutage === true || !mayLackSession);
  }

  /** @param waits - whether to see if the problem lasts. Further executions would change the views, so that cannot be done later */
  async #examine(attempt: Attempt, problem: Problem, waits: boolean): Promise<Examined> {
    const { client } = this.driver;
    const finding = this.#findingOf(attempt, problem);
    // Old data may be acceptable for a while, but not a service that is down, or that waits for one reply, for minutes.
    const mayHeal = problem.isOutage !== true && attempt.trial.kind.fault !== "silence";
    const isDue =
      waits &&
      mayHeal &&
      this.#mayFail(problem) &&
      !purposeOf(client.workload, "trials")?.skipsHealing;
    const hasHealed = isDue && (await this.#heals(problem));
    const lasted = client.now - attempt.endedAt;
    if (hasHealed)
      return {
        problem,
        hasHealed,
        finding: { ...finding, what: `${finding.what}, for up to ${formatDuration(lasted)}` },
      };
    return {
      problem,
      hasHealed,
      finding: { ...finding, ...(problem.hasHealed && !problem.isWarning && { lasted }) },
    };
  }

  async #heals({ hasHealed }: Problem): Promise<boolean> {
    const { client, wire, requests } = this.driver;
    const countBefore = wire.statementCount;
    if (hasHealed === undefined) return false;
    if (await hasHealed()) return true;
    // A view that now needs no statement comes from a cache in the server's memory.
    const isCached =
      wire.statementCount - countBefore < requests.views.length &&
      this.learned.usuals.some(({ viewPoints }) => viewPoints.length > 0);
    const end =
      client.now + (wire.mayExpire || isCached ? HEALING_TIMES.ofCache : HEALING_TIMES.usual);
    const statementsMax = wire.statementCount + HEALING_STATEMENTS_MAX;
    // A cache that is renewed by each read would never expire, so the pauses grow.
    for (
      let pause = PATIENCE;
      client.now < end && wire.statementCount < statementsMax;
      pause *= 2
    ) {
      const next = Math.min(end, client.now + pause);
      while (client.now < next && wire.statementCount < statementsMax)
        await client.sleep(PATIENCE / 8);
      if (await hasHealed()) return true;
    }
    return false;
  }

  /** One cause is told once. */
  #add(list: TrialFinding[], finding: TrialFinding): void {
    if (list.every((each) => gistOf(each) !== gistOf(finding))) list.push(finding);
  }

  /** @param isLast - whether its finding will be told. It then gets the user's line, and the time to heal */
  async #attempt(trial: Trial, isLast: boolean): Promise<Examined | "missed" | "right"> {
    const { driver, judge, learned } = this;
    const { kind, step } = trial;
    const story = new Story(driver.client, String(trial.number), isLast);
    const done = await strike(driver, learned, trial, () => {
      driver.story = story;
    });
    const { cause, execution, replies, undo } = done;
    const attempt = {
      trial,
      cause: cause ?? "an earlier trial had its fault",
      story,
      endedAt: driver.client.now,
    };
    const problem = cause === null ? null : await judge.judge(trial, done);
    driver.story = null;
    const own = problem && (await this.#examine(attempt, problem, isLast));
    if (
      cause !== null &&
      !own &&
      kind.fault &&
      replies[0]?.isConfirmed &&
      learned.usuals[step]?.isLate
    )
      this.#watched.push({ ...attempt, execution, state: await driver.look(execution) });
    const lasting = kind.fault || own ? await judge.judgeRecovery(step) : null;
    const later = lasting && (await this.#examine(attempt, lasting, true));
    undo?.();
    // A slow recovery is only a warning, which must not take the place of a failure.
    if (later?.hasHealed && own && this.#fails(own)) {
      this.#add(this.warnings, later.finding);
      return own;
    }
    return later ?? own ?? (cause === null ? "missed" : "right");
  }

  /** A job that has stalled may be done again minutes later. Only words that have multiplied since then count, because much else may age. */
  async lookAgain(): Promise<void> {
    const { driver, learned } = this;
    if (this.#watched.length > 0) await driver.client.sleep(PATIENCE);
    for (const { execution, state, ...attempt } of this.#watched) {
      const found = await driver.look(execution);
      const hasGrown = learned.comparer
        .differences(found, state)
        .some((each) => each.aspect === "word" && each.found > each.expected && each.expected > 0);
      if (!hasGrown) continue;
      const what = `${driver.nameOf(attempt.trial.step)} was confirmed, and took effect again minutes later`;
      const finding = this.#findingOf(attempt, { what, found, allowed: [state] });
      return this.#add(this.failures, finding);
    }
  }

  #findingOf(
    { trial, cause, story }: Attempt,
    { what, found, allowed = [], evidence, isFinal, isOutage }: Problem,
  ): TrialFinding {
    const { driver } = this;
    const { comparer, usuals } = this.learned;
    const lines = found
      ? differenceLines(comparer, found, allowed, (look) => driver.describe(look))
      : [];
    const shown = usuals.filter((usual) => showsEffect(comparer, usual));
    const ignore =
      found && !isOutage && lines.length > 0
        ? comparer.fieldsToIgnore(found, allowed, (other) =>
            shown.every((usual) => showsEffect(other, usual)),
          )
        : [];
    const staysDown = isFinal && driver.client.workload.purpose?.kind === "trials";
    return {
      trial: String(trial.number),
      what,
      cause,
      rows: story.rows,
      evidence: [...(evidence ? [evidence] : []), ...lines].map(driver.client.hide),
      ...(ignore.length > 0 && { ignore }),
      ...(staysDown && { staysDown }),
      ...(staysDown && !strikesConnection(trial.kind) && { sparesConnections: true }),
      ...(isFinal && !isOutage && { executions: driver.executionCount }),
    };
  }
}
