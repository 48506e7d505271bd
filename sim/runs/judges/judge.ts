import type { SituationName } from "../../../core/checks/cluster/index.js";
import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { factFields, standInWords } from "../../../core/view/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { ClaimSite } from "../../faults/index.js";
import type { Fault, Scenario, ScriptStep } from "../../scenario/index.js";
import { whyPassProvesNoFix } from "../../scenario/index.js";
import type { Run, RunObserver, SimulationOptions } from "../../simulation/index.js";
import { Simulation, strideOf } from "../../simulation/index.js";
import type { Measurement } from "../../verdict/index.js";
import { isAgentExpiry } from "../counts/count-expiries.js";
import { FaultCounter } from "../counts/count-faults.js";
import { countHistory } from "../counts/count-histories.js";
import { ProgramCounter } from "../counts/count-programs.js";
import { ReleaseCounter } from "../counts/count-releases.js";
import type { ProgramDoubts, Tested } from "../counts/tested.js";
import { type Broken, brokenByCrash, brokenIn, isProperty, labelOf } from "../properties/broken.js";
import { type Property, PropertyMistake } from "../properties/property.js";
import { createSimulation, type RunOrigin } from "../run.js";
import { auditOfFact } from "./audit-fact.js";
import type { AuditResult } from "./audit-result.js";
import type { Evidence, NumberedPoint } from "./evidence.js";
import type { Coverage } from "./property-monitor.js";
import { RECOVERY_LABEL, Recovery, timelineForRecovery } from "./recovery.js";
import { TestRun, testAmong } from "./test-run.js";
import { WatchedRun } from "./watched-run.js";

/** The verdict on a run, as campaigns collect it. */
export interface RunVerdict {
  /** @internal In a run with a purpose: the first call that only the native engine could have served. */
  readonly beyondEngine?: {
    /** The host of the program. */
    readonly host: string;
    /** What the program has asked for. */
    readonly what: string;
  };
  /** The seed of the run. */
  readonly seed: number;
  /** Whether the run has failed. */
  readonly failed: boolean;
  /** The number of simulated events. */
  readonly events: number;
  /** Violated invariants by name, failed expectations in words, and a violated property as `KIND: NAME`. */
  readonly broken: readonly string[];
  /** The one of these that ended the run, or else the first, or else the crash. Absent if nothing broke. */
  readonly first?: Broken;
  /** The word of the last claim before a property was violated. Absent without either. */
  readonly lastWord?: string;
  /** The claims with `JudgeOptions.tracedWord`. Absent without that option. */
  readonly traced?: readonly ClaimSite[];
  /** Measured values of expectations, in the order of the file. */
  readonly measured: readonly Measurement[];
  /** Whether the check of the clients' history reached its search limit without a result. */
  readonly undecided: boolean;
  /** Situations that the run reached, sorted. */
  readonly reached: readonly SituationName[];
  /** Units in expectations that no host has had. Absent if there are none. */
  readonly unseenUnits?: readonly string[];
  /** Services that matter and did nothing, in sentences. Absent if there are none. */
  readonly standIns?: readonly string[];
  /** Absent in a run without properties. */
  readonly coverage?: Coverage;
  /** What the run has tested. Absent if the simulator crashed. */
  readonly tested?: Tested;
  /** Why this verdict says nothing about the scenario's programs. Absent unless they were tried and found wanting. */
  readonly doubts?: ProgramDoubts;
  /** Hash of the facts of a failed run, if `RunTask.hashesFailure` asks for it and the programs' thread has judged. */
  readonly factsHash?: string;
  /** @internal Hash of the facts and system calls before `RunTask.hashesBefore`. */
  readonly beginningHash?: string;
  /** The log, if `RunTask.wantsRecords` asks for it. Nothing else is judged then. */
  readonly records?: readonly LogRecord[];
  /** @internal Comes with `records`. */
  readonly evidence?: Evidence;
  /** @internal The file points that a fault with `point` has counted. */
  readonly points?: readonly NumberedPoint[];
  /** @internal When faults have struck calls of programs. */
  readonly strikes?: readonly Strike[];
  /** @internal In a run that failed: the faults that a moving outage or a nemesis has made, or all that have begun among daemons alone. */
  readonly made?: readonly Fault[];
  /** @internal What the built-in client has found in a first run or a short one. */
  readonly audit?: AuditResult;
  /** @internal The steps of a test. In the scenario, they repeat the run. */
  readonly script?: readonly ScriptStep[];
  /** Simulated time at the end of the run, in µs. */
  readonly at: Micros;
  /** Stack trace if the simulator itself crashed. */
  readonly crash: string | null;
  /** Hash of the final state; "" if it was not requested. */
  readonly hash: string;
}

export interface Strike {
  readonly point: string;
  readonly fault: number;
  /** The entry of a batch's `points`. */
  readonly inBatch?: string;
  readonly at: Micros;
}

/**
 * When a run ends: with its scenario (`complete`), at the first violation or failed expectation that the scenario does
 * not expect (`failure`), or at the first of these.
 * A violated property ends it in any case.
 */
export type RunEnd = "complete" | "failure" | readonly string[];

/** Options of `judge`. */
export interface JudgeOptions {
  /** Default: `complete`. */
  readonly ends?: RunEnd;
  /**
   * The run ends at this time, and nothing is checked at its end. That saves a good part of the time of a short run, but
   * `reached` is empty.
   */
  readonly until?: Micros | null;
  /** Checked in addition to invariants, expectations and the recovery of the cluster. */
  readonly properties?: readonly Property[] | undefined;
  /** The verdict tells where and when programs said this word. */
  readonly tracedWord?: string | undefined;
  /** Called after each simulated second. */
  readonly onProgress?: () => void;
}

/**
 * Executes a run and returns its verdict. A crash of the simulator is a verdict too.
 *
 * @param hashed - whether to hash the final state, which takes as long as a short run
 * @throws PropertyMistake if a property cannot be evaluated
 * @throws Error if the run passes and its scenario has the `programRules` of another version, as in a saved test
 */
export function judge(origin: RunOrigin, hashed = false, options: JudgeOptions = {}): RunVerdict {
  const seconds = judging(origin, hashed, options);
  for (let step = seconds.next(); ; step = seconds.next()) {
    if (step.done === true) return ofThisVersion(origin, step.value);
    if (step.value !== undefined) throw new TypeError("a test with during() needs check()");
    options.onProgress?.();
  }
}

function ofThisVersion({ scenario }: RunOrigin, verdict: RunVerdict): RunVerdict {
  const doubt = whyPassProvesNoFix(scenario, { rules: scenario.programRules }, "this test");
  if (doubt !== null && !verdict.failed) throw new Error(`No verdict, because ${doubt}`);
  return verdict;
}

/** As {@link judge}, but pauses after each simulated second. The caller must await the promises that a test or a `slot` makes it yield. */
export function* judging(
  origin: RunOrigin & Pick<SimulationOptions, "slot">,
  hashed: boolean,
  options: JudgeOptions,
): Generator<Promise<void> | undefined, RunVerdict> {
  const { properties = [] } = options;
  const body = testAmong(properties);
  let test: TestRun | undefined;
  const found = new Findings(origin, options);
  let run: JudgedRun | undefined;
  try {
    const scripted = body ? { ...origin, scenario: withEmptyScript(origin.scenario) } : origin;
    run = new JudgedRun(scripted, options, createSimulation, found);
    if (body !== undefined && run.watched !== null) {
      test = new TestRun(run.watched, () => run?.nextStop ?? null);
      yield* test.drive(
        body,
        properties.some(({ kind }) => kind === "eventually"),
      );
    }
    const running = run.watched ?? run.simulation;
    const { simulation } = run;
    const whenReady = (stop: Micros): Promise<void> | undefined =>
      simulation instanceof Simulation && !simulation.isStopped
        ? simulation.whenReady(Math.min(stop, simulation.endsAt))
        : undefined;
    for (let stop = run.nextStop; stop !== null; stop = run.nextStop) {
      yield whenReady(stop);
      if (!running.advance(stop)) break;
    }
    const verdict = { ...run.verdict(hashed), ...(test && { script: test.script }) };
    const recovery = run.recoveryAfter(verdict);
    for (let stop = recovery?.nextStop ?? null; stop !== null; stop = recovery?.nextStop ?? null) {
      yield whenReady(stop);
      simulation.advance(stop);
    }
    return withRecovery(verdict, recovery);
  } catch (error) {
    if (error instanceof PropertyMistake) throw error;
    return {
      ...verdictOf(origin.seed, brokenByCrash(error, run?.simulation.at ?? 0)),
      ...found.summary(),
      ...(test && { script: test.script }),
    };
  }
}

/** Much is cached for each scenario, so all runs of a test share one. */
const unscripted = new WeakMap<Scenario, Scenario>();

const withEmptyScript = (scenario: Scenario): Scenario =>
  unscripted.getOrInsertComputed(scenario, () => ({ ...scenario, script: [] }));

/** A run with all that its verdict needs. The caller advances it, because the programs' thread cannot do that synchronously. */
export class JudgedRun {
  readonly simulation: Run;
  /** Null without properties and programs. */
  readonly watched: WatchedRun | null;
  readonly #seed: number;
  readonly #options: JudgeOptions;
  readonly #found: Findings;
  readonly #faults: FaultCounter;

  constructor(
    origin: RunOrigin,
    options: JudgeOptions,
    create: typeof createSimulation,
    found: Findings = new Findings(origin, options),
  ) {
    const { properties = origin.scenario.programs && [], ends = "complete", until } = options;
    const asksForRecovery =
      (typeof ends === "string" || ends.includes(RECOVERY_LABEL)) &&
      (until ?? Infinity) >= origin.scenario.duration;
    if (asksForRecovery) found.timeline = timelineForRecovery(origin);
    this.watched =
      properties === undefined ? null : new WatchedRun(origin, properties, found, create);
    this.simulation = this.watched?.simulation ?? create(origin, found);
    this.#seed = origin.seed;
    this.#options = options;
    this.#found = found;
    this.#faults = new FaultCounter(origin, this.simulation);
    found.onEnd = () => this.simulation.stop();
  }

  /** The time to advance to, at most a second ahead; null if the verdict needs no more. */
  get nextStop(): Micros | null {
    const { at, isStopped, script } = this.simulation;
    // The programs of a test that was stopped must not go on for a slice.
    if (isStopped && script !== null) return null;
    if (this.watched?.judges.some(({ isDone }) => isDone)) return null;
    const end = this.#options.until ?? Number.POSITIVE_INFINITY;
    return at < end && this.#violated === null
      ? Math.min(at + strideOf(this.simulation.scenario, at, SECOND), end)
      : null;
  }

  get #violated(): Broken | null {
    const broken = this.watched?.monitor.broken ?? null;
    return broken !== null && isProperty(broken) ? broken : null;
  }

  /** Ends the run. */
  verdict(hashed: boolean): RunVerdict {
    const { simulation, watched } = this;
    const { until = null, tracedWord } = this.#options;
    const found = this.#found;
    watched?.monitor.judgeHistories(simulation.at);
    const property = this.#violated;
    if (property !== null) found.blame(property);
    const summary = until === null && property === null ? simulation.finish(hashed) : null;
    if (simulation.at >= simulation.endsAt) found.programs.finish(simulation.at);
    const findings = found.summary();
    const whole = simulation instanceof Simulation ? simulation : null;
    const { unseenUnits, standIns } = lacksIn(simulation);
    const { workload } = simulation.scenario;
    const lastWord = property === null ? null : found.programs.lastWordBy(property.at);
    const failed = summary === null ? findings.broken.length > 0 : summary.verdict === "violated";
    const { made, moves, steps } = this.#faults;
    const daemons = [...simulation.daemonWork].map(([program, hasWorked]) => ({
      program,
      worked: Number(hasWorked),
    }));
    const isIdle = daemons.length > 0 && daemons.every(({ worked }) => worked === 0);
    const isDrill =
      workload?.auditAt || simulation.plan.faults.some(({ kind }) => kind === "kill-operator");
    return {
      seed: this.#seed,
      failed,
      events: simulation.events,
      at: simulation.at,
      ...findings,
      ...(lastWord === null ? {} : { lastWord }),
      ...(tracedWord === undefined ? {} : { traced: found.programs.traced }),
      ...(found.programs.beyondEngine && { beyondEngine: found.programs.beyondEngine }),
      ...(found.points.length === 0 ? {} : { points: found.points }),
      ...(found.strikes.length === 0 ? {} : { strikes: found.strikes }),
      ...(failed && made.length > 0 && { made }),
      ...(found.audit &&
        (workload?.purpose || isDrill || workload?.trial) && { audit: found.audit }),
      reached: summary?.reached ?? [],
      ...(unseenUnits.length === 0 ? {} : { unseenUnits }),
      ...(standIns.length === 0 ? {} : { standIns }),
      ...(watched === null ? {} : { coverage: watched.monitor.coverage }),
      tested: {
        runs: 1,
        faults: this.#faults.counts,
        ...(moves > 0 && { moves: { runs: 1, count: moves } }),
        ...(steps && { steps }),
        programs: found.programs.counts,
        properties: watched?.monitor.tested ?? [],
        histories: whole && countHistory(whole, found.isHistoryDecided),
        ...(found.releases && { releases: found.releases.counts }),
        ...(watched !== null && found.hasAgentExpired && { agentExpiries: 1 }),
        ...(watched !== null && daemons.length > 0 && { daemons }),
        ...(watched !== null && isIdle && { idleRuns: 1 }),
        ...Object.assign({}, ...(watched?.judges ?? []).map(({ tested }) => tested)),
      },
      crash: null,
      hash: summary?.hash ?? "",
    };
  }

  /** Begins to judge the recovery of a run that has reached its end, and has violated nothing else. Null for any other. */
  recoveryAfter({ failed }: RunVerdict): Recovery | null {
    const { simulation } = this;
    const { timeline } = this.#found;
    const isWhole = !simulation.isStopped && simulation.at >= simulation.endsAt;
    return failed || !isWhole || timeline === null ? null : Recovery.of(simulation, timeline);
  }
}

/** Adds harm that has lasted to the verdict on a run. */
export function withRecovery(verdict: RunVerdict, recovery: Recovery | null): RunVerdict {
  const { result } = recovery ?? {};
  if (result === undefined || result.kind === "stopped") return verdict;
  const { tested } = verdict;
  if (result.kind !== "broken")
    return { ...verdict, ...(tested && { tested: { ...tested, recoveries: 1 } }) };
  return { ...verdict, failed: true, first: result.broken, broken: [labelOf(result.broken)] };
}

function isEnd(ends: RunEnd, broken: string): boolean {
  switch (ends) {
    case "complete":
      return false;
    case "failure":
      return true;
    default:
      return ends.includes(broken);
  }
}

/** Whether a run with a smaller plan fails for one of the original reasons. */
export function sameFailure(candidate: RunVerdict, original: RunVerdict): boolean {
  if (original.crash !== null) return candidate.crash !== null;
  return candidate.broken.some((name) => original.broken.includes(name));
}

/** Returns the verdict on a run that ended without one. */
export function verdictOfCrash(seed: number, crash: string): RunVerdict {
  return verdictOf(seed, brokenByCrash(crash, 0));
}

/** Returns the verdict on a run of which only this is known: what broke first, if anything did. */
export function verdictOf(seed: number, first: Broken | null): RunVerdict {
  const isCrash = first?.kind === "crash";
  return {
    seed,
    failed: first !== null,
    events: 0,
    at: first?.at ?? 0,
    broken: first === null || isCrash ? [] : [labelOf(first)],
    ...(first === null ? {} : { first }),
    measured: [],
    undecided: false,
    reached: [],
    crash: isCrash ? first.detail : null,
    hash: "",
  };
}

/** Collects what a run finds. */
class Findings implements RunObserver {
  readonly #needsHosts: boolean;
  readonly skipsDaemonSteps = true;
  readonly programs: ProgramCounter;
  /** Null unless the recovery of the run is judged. */
  timeline: Timeline | null = null;
  readonly releases: ReleaseCounter | null;
  hasAgentExpired = false;
  readonly points: NumberedPoint[] = [];
  readonly strikes: Strike[] = [];
  audit: AuditResult | null = null;
  /** Null until the history of the clients is checked. */
  isHistoryDecided: boolean | null = null;
  /** Called for a violation or a failed expectation that ends the run. */
  onEnd: () => void = () => {};
  readonly #ends: RunEnd;
  #broken: Broken[] = [];
  readonly #measured: Measurement[] = [];
  readonly #expected: ReadonlySet<string>;

  constructor(origin: RunOrigin, { ends = "complete", tracedWord, properties }: JudgeOptions) {
    const { scenario, seed } = origin;
    const { expect, programs } = scenario;
    const releases = new ReleaseCounter(scenario);
    // Expectations say themselves what must become of a release.
    const isCounted = releases.hasOffers && (expect.length === 0 || Boolean(properties?.length));
    this.releases = isCounted ? releases : null;
    // The start of a program is a fact of its host.
    this.#needsHosts = programs !== undefined || isCounted;
    this.programs = new ProgramCounter(seed, tracedWord);
    this.#ends = ends;
    this.#expected = new Set(
      expect.flatMap((e) => (e.kind === "invariant" && e.is === "violated" ? [e.name] : [])),
    );
  }

  get skipsHosts(): boolean {
    return !this.#needsHosts && this.timeline === null;
  }

  record(record: LogRecord): void {
    this.programs.record(record);
    this.timeline?.append(record);
    this.releases?.record(record);
    this.hasAgentExpired ||= isAgentExpiry(record);
    if (record.kind === "program.reached") this.points.push(record.data as NumberedPoint);
    if (record.kind === "program.audited") this.audit = auditOfFact(record.data);
    if (record.kind === "program.struck") {
      const { fault, point, inBatch } = factFields(record.kind, record.data);
      this.strikes.push({ fault, point, at: record.at, ...(inBatch !== "" && { inBatch }) });
    }
    if (record.kind === "history.checked" || record.kind.startsWith("expectation.")) {
      // Only the simulator records these kinds, with this data.
      const data = record.data as { measured?: Measurement; linearizable?: string };
      if (data.linearizable !== undefined) this.isHistoryDecided = data.linearizable !== "unknown";
      if (data.measured !== undefined) this.#measured.push(data.measured);
    }
    const broken = brokenIn(record, this.#expected);
    if (broken === null || this.#broken.some(({ name }) => name === broken.name)) return;
    this.#broken.push(broken);
    if (isEnd(this.#ends, broken.name)) this.onEnd();
  }

  communicated(host: string, unit: string): void {
    this.programs.communicated(host, unit);
  }

  reachedPoint(host: string, unit: string, point: string): void {
    this.programs.reachedPoint(host, unit, point);
  }

  /** Makes a violated property the only finding. Others came later in the same second, or it would not have been evaluated. */
  blame(property: Broken): void {
    this.#broken = [property];
  }

  summary(): Pick<RunVerdict, "broken" | "first" | "measured" | "undecided"> {
    const first = this.#broken.find(({ name }) => isEnd(this.#ends, name)) ?? this.#broken[0];
    return {
      broken: this.#broken.map(labelOf),
      ...(first === undefined ? {} : { first }),
      measured: this.#measured.sort((left, right) => left.line - right.line),
      undecided: this.isHistoryDecided === false,
    };
  }
}

/** The units in expectations that no host has had, and in words what the hosts have had in place of a real program. */
export function lacksIn(run: Run): {
  readonly unseenUnits: readonly string[];
  readonly standIns: readonly string[];
} {
  // A world of daemons alone has neither units nor an OS.
  if (!(run instanceof Simulation)) return { unseenUnits: [], standIns: [] };
  const standIns = run.hosts
    .flatMap((host) => host.standIns ?? [])
    .flatMap((one) => standInWords(one)?.text ?? []);
  return { unseenUnits: run.expectations.unseenUnits, standIns: [...new Set(standIns)] };
}
