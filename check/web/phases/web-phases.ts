import type { Subject, TrialFinding } from "../../../sim/runs/index.js";
import {
  hasAllSteps,
  hasOnlyDeploy,
  hasRoutes,
  hasTrials,
  NO_FAULTS,
  trialOf,
  withNextOnly,
  withoutRollbacks,
} from "../../../sim/scenario/index.js";
import {
  type DrillPhases,
  explore,
  type FirstRun,
  type FirstRunPhase,
  findFitterEngine,
  findingOfTrial,
  findingOfTrialRun,
  mayDrill,
  type ProgramSearch,
  whyNoDrills,
} from "../../programs/index.js";
import {
  type Phase,
  type PhaseOutcome,
  singleFaultFailure,
  unlessAborted,
} from "../../search/index.js";
import { acceptedDrillOf, hasDeploy, isBlocked, runDeploy } from "./deploy.js";
import { areRoutesChosen, runRoutes } from "./routes.js";
import { runTrials, type Trials, type WebLimits, whyNoTrials, withDoubts } from "./trials.js";

/** What these phases add to the row of a check. Each is absent if none was due. */
export interface WebRow {
  /** Those of the steps, or whichever decide the check. The tally then has only their run. */
  readonly trials?: Trials;
  /** The trials of recorded requests. */
  readonly routes?: Trials;
  /** The drills of an upgrade. */
  readonly deploy?: Trials;
}

/** One of the ways to try requests. */
interface Way {
  readonly run: typeof runRoutes;
  readonly keptAs: keyof WebRow;
  /** Whether the check has nothing else. */
  readonly isAll: boolean;
  /** Whether the user has asked for it, so that the check has no verdict without it. */
  readonly isChosen: boolean;
}

export class WebPhases {
  readonly #row: Partial<Record<keyof WebRow, Trials>> = {};

  constructor(
    private readonly search: ProgramSearch<WebLimits>,
    private readonly first: FirstRunPhase,
    private readonly drills: DrillPhases,
  ) {}

  get row(): WebRow {
    return this.#row;
  }

  /** An upgrade comes before the phases of the drills, which then test the next version. The requests come after them. */
  around(drillPhases: readonly Phase[]): Phase[] {
    const ofOnly =
      (phase: (given: Subject) => Promise<PhaseOutcome>): Phase =>
      async () => {
        const given = this.search.onlySubject;
        return given && phase.call(this, given);
      };
    return [
      ofOnly(this.#upgrade),
      ...drillPhases,
      ofOnly(this.#tryRoutes),
      ofOnly(this.#trySteps),
      ofOnly(this.#endWithUpgrade),
    ];
  }

  async #upgrade(given: Subject): Promise<PhaseOutcome> {
    const { scenario } = given;
    if (!hasDeploy(scenario, mayDrill(this.search.limits))) return undefined;
    const isAll = scenario.pods !== undefined || trialOf(scenario)?.kind === "upgrade";
    const outcome = await this.#try(given, {
      isAll,
      isChosen: true,
      run: runDeploy,
      keptAs: "deploy",
    });
    const { deploy } = this.#row;
    if (outcome === undefined && deploy !== undefined)
      this.drills.followUpgrade(await this.#firstRunAfter(deploy));
    return outcome;
  }

  /** The next version may use other databases, and so needs a first run of its own before its drills. */
  async #firstRunAfter(deploy: Trials): Promise<FirstRun | null> {
    const { again, limits } = this.search;
    const firstRun = this.first.result;
    const hasDrills = firstRun?.verdict.audit !== undefined && again !== null && mayDrill(limits);
    if (!hasDrills || deploy.result === undefined) return firstRun;
    if (whyNoDrills(firstRun.subject.scenario) !== null) return null;
    const subject = { ...firstRun.subject, scenario: withNextOnly(firstRun.subject.scenario) };
    const origin = { ...subject, seed: limits.from ?? 1 };
    const verdict = await unlessAborted(explore(again, origin, { signal: limits.signal }), limits);
    if (verdict === undefined) return null;
    if (!verdict.failed) return { ...firstRun, subject, verdict };
    const [reason] = verdict.first?.detail.split("\n") ?? [];
    const gap = `the next version got no drills of its own, because it does not work on empty databases. ${reason}`;
    const result = { ...deploy.result, gaps: [...deploy.result.gaps, gap] };
    this.#row.deploy = { ...deploy, result };
    return null;
  }

  async #tryRoutes(given: Subject): Promise<PhaseOutcome> {
    const trial = trialOf(given.scenario);
    const hasOnlyRoutes = trial?.kind === "routes";
    const isDue =
      trial === undefined
        ? this.search.limits.sweeps || this.#row.deploy !== undefined
        : hasAllSteps(trial) || hasOnlyRoutes;
    if (!hasRoutes(given.scenario) || !isDue) return undefined;
    const way = { isAll: hasOnlyRoutes, isChosen: areRoutesChosen(given) };
    return this.#try(given, { ...way, run: runRoutes, keptAs: "routes" });
  }

  async #trySteps(given: Subject): Promise<PhaseOutcome> {
    const { scenario } = given;
    if (whyNoTrials(scenario, this.search.limits) !== null) return undefined;
    const way = { isAll: hasTrials(scenario), isChosen: scenario.workload?.steps !== undefined };
    if (hasOnlyDeploy(scenario) && !way.isAll && !way.isChosen) return undefined;
    return this.#try(given, { ...way, run: runTrials, keptAs: "trials" });
  }

  /** No seed can upgrade a Compose file, or a Procfile whose entries change. */
  async #endWithUpgrade(given: Subject): Promise<PhaseOutcome> {
    const { search } = this;
    const { deploy } = this.#row;
    if (!hasOnlyDeploy(given.scenario) || this.first.result?.verdict.failed) return undefined;
    if (deploy !== undefined) {
      this.#row.trials ??= deploy;
      search.countOnly(deploy.subject, [deploy.verdict]);
    } else if (search.limits.signal?.aborted) search.countOnly(given, []);
    else return undefined;
    return "ended";
  }

  async #try(given: Subject, { run, keptAs, isAll, isChosen }: Way): Promise<PhaseOutcome> {
    const { search } = this;
    const { again, limits, beganMs } = search;
    if (!again || this.first.result?.verdict.failed) return undefined;
    const time = { beganMs, runMs: (Date.now() - beganMs) / (this.drills.count + 1) };
    const takesAccepted = (finding: TrialFinding): boolean => {
      const name = this.drills.accepted.nameFor(given.scenario, finding);
      if (name !== undefined) search.add(findingOfTrial("failure", finding, name));
      return name !== undefined;
    };
    const trials = limits.signal?.aborted
      ? undefined
      : await unlessAborted(run(again, given, limits, time, takesAccepted), limits);
    if (trials === undefined) {
      if (!isAll) return undefined;
      search.countOnly(given, []);
      return "ended";
    }
    // A check that has only trials has had no first run.
    const isFirst = isAll || hasTrials(given.scenario);
    if (isFirst && limits.exploration?.beginsAgain(trials.verdict, given.scenario)) return "ended";
    this.#row[keptAs] = trials;
    this.#addFindings(given, trials);
    const verdict = withDoubts(trials);
    const isOpen = verdict.doubts !== undefined || trials.limit !== undefined;
    const hasFailed = verdict.failed || isBlocked(trials);
    if (!hasFailed && acceptedDrillOf(trials) !== undefined)
      this.first.replaceSubject({ ...given, scenario: withoutRollbacks(given.scenario) });
    // Nobody has asked for the trials of a write that the check has found, so the seeds go on without them.
    if (!isAll && !hasFailed && !(isOpen && isChosen)) return undefined;
    this.#row.trials = trials;
    search.countOnly(trials.subject, [verdict]);
    const fitter = await findFitterEngine(search);
    if (fitter === undefined) return "ended";
    const { programs, spins } = fitter.scenario;
    return { ...given, scenario: { ...given.scenario, programs, ...(spins && { spins }) } };
  }

  #addFindings({ scenario }: Subject, trials: Trials): void {
    const { search } = this;
    const verdict = withDoubts(trials);
    if (verdict.failed)
      search.add(
        findingOfTrialRun("trials", singleFaultFailure(trials.subject, verdict, NO_FAULTS)),
      );
    const { failures = [], warnings = [] } = trials.result ?? {};
    for (const each of failures.slice(1)) search.add(findingOfTrial("failure", each));
    for (const each of warnings) {
      const acceptedAs = this.drills.accepted.nameFor(scenario, each, "warning");
      search.add(findingOfTrial("warning", each, acceptedAs));
    }
  }
}
