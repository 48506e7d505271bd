import { type RunVerdict, roomIn, surveyIn } from "../../../sim/runs/index.js";
import { withMaxWrites } from "../../../sim/scenario/index.js";
import { mainFailureOf, type PhaseOutcome, unlessAborted } from "../../search/index.js";
import { AcceptedRuns } from "../accepted.js";
import { type Drill, drillsOf, hasKeptWrites, runDrills } from "../drills/drills.js";
import { operatorDrillsOf } from "../drills/operator-drills.js";
import { lanesAfter, slowDrillsMs } from "../drills/pace.js";
import { Excuser } from "../drills/warnings.js";
import { findFitterEngine } from "../engines.js";
import { findingsOfDrills, inReportOrder } from "../findings.js";
import { mayDrill, type ProgramSearch } from "../limits.js";
import type { FirstRun, FirstRunPhase } from "./first-run-phase.js";

/** What the drills add to the row of a check. */
export interface DrillsRow {
  /** Absent if there are none. */
  readonly drills?: readonly Drill[];
  /** Present if no time was left for a seed. The tally then has the drills that have kept all writes. */
  readonly hasOnlyDrills?: true;
}

export class DrillPhases {
  #drills: readonly Drill[] = [];
  #accepted: AcceptedRuns;
  #hasOnlyDrills = false;
  #upgrade: { readonly firstRun: FirstRun | null } | undefined;

  constructor(
    private readonly search: ProgramSearch,
    private readonly first: FirstRunPhase,
  ) {
    this.#accepted = new AcceptedRuns(search.limits.accepted ?? []);
    search.accepted = this.#accepted;
  }

  get count(): number {
    return this.#drills.length;
  }

  get accepted(): AcceptedRuns {
    return this.#accepted;
  }

  get row(): DrillsRow {
    return {
      ...(this.count > 0 && { drills: this.#drills }),
      ...(this.#hasOnlyDrills && { hasOnlyDrills: true }),
    };
  }

  /** After an upgrade, the drills test the next version. @param firstRun - of that version; null if it gets no drills */
  followUpgrade(firstRun: FirstRun | null): void {
    this.#upgrade = { firstRun };
  }

  /** One drill that fails ends the check. */
  async run(): Promise<PhaseOutcome> {
    const { search } = this;
    const { subject, verdict: { audit } = {} } = this.first.result ?? {};
    if (subject === undefined || audit === undefined || subject.scenario.pods) return undefined;
    const verdicts = await this.#runAll();
    if (verdicts.length === 0) return undefined;
    const [room] = verdicts.flatMap((each) => roomIn(each.audit) ?? []);
    if (room !== undefined && subject.scenario.workload?.maxWrites === undefined) {
      search.limits.onFirstRun?.({ ...surveyIn(audit), room });
      return { ...subject, scenario: withMaxWrites(subject.scenario, room.maxWrites) };
    }
    const findings = inReportOrder(search.findingsOf());
    const failed = search.isDecided ? mainFailureOf({ findings })?.verdict : undefined;
    const decisive = failed ?? verdicts.find(({ doubts }) => doubts);
    if (decisive === undefined) return undefined;
    search.countOnly(subject, [decisive]);
    return (await findFitterEngine(search)) ?? "ended";
  }

  /** These follow the seeds. The user of manifests has asked about the rollout, so a lost node must not hide its result. */
  async runOnPods(): Promise<undefined> {
    const { search } = this;
    const [tally] = search.found.tallies;
    if (tally?.subject.scenario.pods === undefined || tally.doubts !== null) return;
    if (tally.firstFailed !== null || search.limits.signal?.aborted) return;
    const kills = operatorDrillsOf(tally.subject.scenario, tally.tested);
    const { doubts } = (await this.#runAll(kills)).find((each) => each.doubts) ?? {};
    if (doubts !== undefined) search.setDoubts(tally, doubts);
    search.count();
  }

  /** One seed starts a slow service about as often as all drills do, so the check of a folder does not exceed its usual time for one. */
  async endIfLate(): Promise<PhaseOutcome> {
    const { limits, beganMs } = this.search;
    const { alwaysDrills, hasUsualTime, seeds, timeMs = Infinity } = limits;
    const isLate = hasUsualTime && seeds === undefined && Date.now() >= beganMs + timeMs;
    const kept = this.#drills.map(({ verdict }) => verdict).filter(hasKeptWrites);
    const firstRun = this.first.result;
    // Only a seed could show that writes are kept if no drill has.
    if (!alwaysDrills || !isLate || firstRun === null || kept.length === 0) return undefined;
    // Only a seed upgrades among faults.
    if (this.#upgrade !== undefined) return undefined;
    this.search.countOnly(firstRun.subject, kept);
    this.#hasOnlyDrills = true;
    return "ended";
  }

  /** Runs the drills, and adds their findings. Returns their verdicts. @param further - those that the seeds have led to */
  async #runAll(further: readonly Drill[] = []): Promise<RunVerdict[]> {
    const { search } = this;
    const { again, limits } = search;
    const firstRun = this.#upgrade === undefined ? this.first.result : this.#upgrade.firstRun;
    const audit = firstRun?.verdict.failed === false ? firstRun.verdict.audit : undefined;
    if (!mayDrill(limits) || !again || !firstRun || !audit) return [];
    const { subject } = firstRun;
    const drills = [...drillsOf(subject.scenario, surveyIn(audit)), ...further];
    if (drills.length === 0) return [];
    const found = () => findingsOfDrills(subject, drills, limits.accepted);
    const accepted = () => new AcceptedRuns(limits.accepted ?? [], drills);
    const [lanes, beganMs] = [lanesAfter(again, firstRun.tookMs), Date.now()];
    const onDrills = (): void => {
      limits.onDrills?.(drills, found());
      if (drills.filter(({ verdict }) => verdict).length !== 1) return;
      const slowMs = slowDrillsMs(Date.now() - beganMs, drills.length - 1, lanes);
      if (slowMs !== undefined) limits.onSlowDrills?.(slowMs);
    };
    const { excuseFor } = new Excuser(again, subject, limits);
    const options = { ...limits, lanes, excuseFor, onDrills };
    const runOpen = () => unlessAborted(runDrills(again, subject, drills, options), limits);
    await runOpen();
    if (drills.every(({ verdict }) => verdict && !verdict.doubts)) {
      drills.push(...accepted().furtherDrills(subject.scenario));
      await runOpen();
    }
    this.#drills = drills;
    this.#accepted = accepted();
    search.accepted = this.#accepted;
    for (const finding of found()) search.add(finding);
    return drills.flatMap(({ verdict }) => verdict ?? []);
  }
}
