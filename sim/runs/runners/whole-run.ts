/**
 * Leaves a whole run to the programs' thread, so that its hosts are simulated only there. If that gives no result, the caller
 * repeats the run with a simulation of its own, which can tell where a loop is and what happened before a crash.
 */
import type { LogRecord, Micros } from "../../../core/kernel/index.js";
import { drawFaultPlan } from "../../faults/index.js";
import type { PluginSpec, Scenario } from "../../scenario/index.js";
import { pathsOf, programThread } from "../../simulation/index.js";
import type { Evidence, Probe } from "../judges/evidence.js";
import type { JudgeOptions, RunVerdict } from "../judges/judge.js";
import { PropertyMistake } from "../properties/property.js";
import type { RepeatedRun, RunOrigin } from "../run.js";

/** How the thread judges a run. */
export interface VerdictOptions extends Pick<JudgeOptions, "ends" | "until" | "tracedWord"> {
  /** The modules of the properties; undefined without any. */
  readonly modules: readonly PluginSpec[] | undefined;
  /** Whether the answer has the facts too. */
  readonly keepsFacts?: boolean;
  /** See `RunTask.hashesFailure`. */
  readonly hashesFailure?: boolean;
  /** See `RunTask.hashesBefore`. */
  readonly hashesBefore?: Micros | undefined;
}

/** What the thread is asked. */
export interface WholeRun {
  readonly origin: RepeatedRun;
  /** Null asks for the facts instead of a verdict. */
  readonly options: VerdictOptions | null;
  /** Without `options`: the facts are wanted only until this time. */
  readonly until?: Micros;
  /** Without `options`: the evidence is wanted in place of the facts. */
  readonly isInspected?: true;
  /** The value whose way the evidence traces. */
  readonly followed?: string | undefined;
  readonly probes?: readonly Probe[];
  /** Without `options`: those of an earlier run, with which its system calls are compared. */
  readonly callHashes?: readonly number[] | undefined;
}

/** What the thread answers. */
export interface WholeRunResult {
  readonly verdict?: RunVerdict;
  readonly facts?: LogRecord[];
  readonly evidence?: Evidence;
  readonly endedAt?: Micros;
  readonly callHashes?: readonly number[] | undefined;
  /** The first system call that differs from the earlier run. */
  readonly differentCall?: string | undefined;
  /** The message of a `PropertyMistake`. */
  readonly mistake?: string;
  /** What properties wrote to the console. */
  readonly printed?: string;
}

/** The facts of a run that was judged, and may have ended early. */
export interface KeptFacts {
  readonly facts: LogRecord[];
  readonly endedAt: Micros;
  /** One for each system call of a native program. */
  readonly callHashes?: readonly number[] | undefined;
}

/** Scenarios with a run that gave no result. Each further attempt could cost seconds and a thread. */
const unfit = new WeakSet<Scenario>();

function ask(task: WholeRun, onProgress: () => void): WholeRunResult {
  const { scenario, seed, lastsUntil } = task.origin;
  if (scenario.programs === undefined || unfit.has(scenario)) return {};
  const plan = task.origin.plan ?? drawFaultPlan(scenario, seed);
  const paths = pathsOf(scenario);
  const setup = { scenario, seed, plan, lastsUntil, paths, suspects: [], reseeds: [] };
  const thread = programThread(null);
  thread.post({ kind: "whole-run", setup, task });
  const reply = thread.wait(onProgress);
  if (typeof reply !== "number" && reply.result !== undefined) return reply.result;
  unfit.add(scenario);
  thread.close();
  return {};
}

/** Returns the facts of a run, or none if the caller has to simulate it. @param first - the run that it repeats */
export function factsFromThread(
  origin: RepeatedRun,
  onProgress: () => void,
  first?: Partial<KeptFacts>,
): Pick<WholeRunResult, "facts" | "callHashes" | "differentCall"> {
  const { endedAt: until = Infinity, callHashes = [] } = first ?? {};
  return ask({ origin, options: null, until, callHashes }, onProgress);
}

/** The same with all that the report of a violation at `until` needs. With `Infinity`, the run ends with its scenario. */
export function evidenceFromThread(
  origin: RunOrigin,
  onProgress: () => void,
  until: Micros,
  tapped: Pick<WholeRun, "followed" | "probes"> = {},
): Evidence | null {
  const repeated = Number.isFinite(until) ? { ...origin, lastsUntil: until } : origin;
  const task = { origin: repeated, options: null, until, isInspected: true, ...tapped } as const;
  return ask(task, onProgress).evidence ?? null;
}

/**
 * Returns the same as `judge`, or null if the caller has to simulate the run.
 *
 * @param onFacts - gets the facts of the run, if the options ask for them
 * @throws PropertyMistake if a property cannot be evaluated
 */
export function verdictFromThread(
  origin: RunOrigin,
  options: VerdictOptions,
  onProgress: () => void,
  onFacts: (run: KeptFacts) => void = () => {},
): RunVerdict | null {
  const {
    verdict = null,
    facts,
    endedAt = 0,
    callHashes,
    mistake,
    printed = "",
  } = ask({ origin, options }, onProgress);
  if (printed !== "") process.stderr.write(printed);
  if (mistake !== undefined) throw new PropertyMistake(mistake);
  if (facts !== undefined) onFacts({ facts, endedAt, callHashes });
  return verdict;
}
