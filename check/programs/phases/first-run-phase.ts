import { withPeers } from "../../../sim/faults/index.js";
import { type RunVerdict, type Subject, surveyIn } from "../../../sim/runs/index.js";
import { hasTrials, withMaxWrites } from "../../../sim/scenario/index.js";
import { type PhaseOutcome, unlessAborted } from "../../search/index.js";
import { seedOfDrills, whyNoDrills } from "../drills/drills.js";
import { warmUp } from "../drills/pace.js";
import { onBothFileSystems } from "../file-systems.js";
import { explore, exploringTask } from "../first-run.js";
import { isSearch, mayDrill, type ProgramSearch } from "../limits.js";

/** A run without faults. */
export interface FirstRun {
  /** With what that run has found out. */
  readonly subject: Subject;
  readonly verdict: RunVerdict;
  /** Its real time. */
  readonly tookMs: number;
}

/** Sees that the servers work. Otherwise a wrong port or path would be blamed on a fault. In a suite, such a run precedes the first seed of each subject instead. */
export class FirstRunPhase {
  #result: FirstRun | null = null;

  constructor(private readonly search: ProgramSearch) {}

  /** Null unless the only subject has the built-in client. */
  get result(): FirstRun | null {
    return this.#result;
  }

  async run(): Promise<PhaseOutcome> {
    const { search } = this;
    const { seeds, again, limits } = search;
    if (isSearch(limits)) search.replaceSubjects(onBothFileSystems(search.subjects));
    const subject = search.onlySubject;
    // A run of trials begins by seeing that the servers work.
    if (subject?.scenario.workload === undefined || hasTrials(subject.scenario)) return undefined;
    if (subject.scenario.pods?.next?.refusals.length) return undefined;
    const { from = 1 } = limits;
    const hasDrills = again !== null && mayDrill(limits) && whyNoDrills(subject.scenario) === null;
    const hasPods = subject.scenario.pods !== undefined;
    // The seed places the pods, and a drill strikes the node that has served this run.
    const origin = { ...subject, seed: hasDrills && hasPods ? seedOfDrills(from) : from };
    const [beganMs, ended] = [Date.now(), new AbortController()];
    if (hasDrills && !hasPods)
      void warmUp(again, exploringTask(origin, limits.exploration), ended.signal);
    const verdict = await unlessAborted(
      explore(again ?? seeds, origin, limits).finally(() => ended.abort()),
      limits,
    );
    if (verdict === undefined) return undefined;
    if (limits.exploration?.beginsAgain(verdict, subject.scenario)) return "ended";
    const survey = surveyIn(verdict.audit);
    if (verdict.audit !== undefined) limits.onFirstRun?.(survey);
    this.#result = { subject, verdict, tookMs: Date.now() - beganMs };
    // What this run has found out about the read holds for the same servers with fewer writes too.
    const limited = withMaxWrites(subject.scenario, survey.room?.maxWrites);
    this.replaceSubject({ ...subject, scenario: withPeers(limited, survey.peers) });
    return undefined;
  }

  /** The later phases get this subject, for which the first run holds too. */
  replaceSubject(subject: Subject): void {
    this.search.replaceSubjects([subject]);
    this.#result &&= { ...this.#result, subject };
  }
}
