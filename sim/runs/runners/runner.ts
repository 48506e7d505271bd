import { setImmediate } from "node:timers/promises";
import { PluginError } from "../../../core/checks/cluster/index.js";
import { formatDiagnostic, type Micros } from "../../../core/kernel/index.js";
import type { FaultPlan, Scenario } from "../../scenario/index.js";
import { loadPlugins, type ThreadSlot } from "../../simulation/index.js";
import type { ProgramDoubts } from "../counts/tested.js";
import { judging, type RunEnd, type RunVerdict, verdictOf } from "../judges/judge.js";
import { testAmong } from "../judges/test-run.js";
import type { PropertySet } from "../properties/property-module.js";
import type { RunOrigin } from "../run.js";
import { hashedBeginning, tryPrograms } from "./try-programs.js";
import { evidenceFromThread, verdictFromThread } from "./whole-run.js";

/** What is checked with many seeds. */
export interface Subject {
  readonly scenario: Scenario;
  readonly properties?: PropertySet | undefined;
}

/** One run. */
export interface RunTask extends Subject {
  readonly seed: number;
  /** Null: the plan that the scenario gives for the seed. */
  readonly plan: FaultPlan | null;
  readonly ends: RunEnd;
  /** See `JudgeOptions.until`. */
  readonly until?: Micros | null;
  /** See `JudgeOptions.tracedWord`. */
  readonly tracedWord?: string | undefined;
  /** Whether to see that the scenario's programs run and repeat, which takes up to two more runs. */
  readonly triesPrograms?: boolean;
  /** Asks for `RunVerdict.factsHash`, with which one more run shows that a failure repeats. */
  readonly hashesFailure?: boolean;
  /** Asks for `RunVerdict.beginningHash`, which covers the time before this. */
  readonly hashesBefore?: Micros | undefined;
  /** Asks for the log and the evidence of a run of programs up to `until`. A runner that has no warm thread for them ignores it. */
  readonly wantsRecords?: boolean;
  /** With that, the value whose way is traced. */
  readonly followed?: string | undefined;
}

/** Executes runs, `size` at a time: in threads, in this thread, on the workers of a queue, or in real time. */
export interface Runner {
  readonly size: number;
  /** Each further run at a time needs a new thread, which takes seconds to get warm. */
  readonly startsCold?: boolean;
  /** With `startsCold`, the threads that have started so far. */
  readonly started?: number;
  /** Whether other machines help, so that even a few runs are worth starting side by side. */
  readonly isShared?: boolean;
  /**
   * Prepares for runs that would take so long one after the other, and returns how many of them it can execute at a time by now.
   * Absent if that is always `size`.
   */
  widen?(workMs: number): number;
  /** Rejects if `signal` aborts before the run has ended, and with a `PropertyMistake`. */
  run(task: RunTask, signal?: AbortSignal): Promise<RunVerdict>;
}

/** Real time between two looks at the signal, in ms. */
const SLICE_MS = 50;

/** Executes runs in this thread, for properties and plugins that are no modules. */
export const THIS_THREAD: Runner = {
  size: 1,
  async run(task, signal) {
    // A run blocks the process, so timers and the messages of a test runner get through in between.
    await setImmediate();
    return execute(task, { signal });
  },
};

const withDoubts = (verdict: RunVerdict, doubts: ProgramDoubts | null): RunVerdict =>
  doubts === null ? verdict : { ...verdict, doubts };

interface Execution {
  /** Called while simulated time passes. */
  readonly onProgress?: () => void;
  readonly signal?: AbortSignal | undefined;
  /** Whether the programs' thread may judge. That blocks for the whole run, and the caller must watch for a property that hangs. */
  readonly mayDelegate?: boolean;
  /** The run has the thread of this slot to itself, and lets other runs go on while that works. */
  readonly slot?: ThreadSlot;
}

/**
 * Loads the code of a run, and judges it. Without a signal or a slot, the run does not pause: two runs of programs that took turns
 * in one thread would each begin again after every pause.
 *
 * @throws PluginError if a plugin or a program cannot be loaded
 */
export async function execute(
  task: RunTask,
  { onProgress = () => {}, signal, mayDelegate = false, slot }: Execution,
): Promise<RunVerdict> {
  const { scenario, seed, plan, ends, until = null, properties, tracedWord } = task;
  const loaded = await loadPlugins(scenario);
  if (!loaded.ok) throw new PluginError(loaded.diagnostics.map(formatDiagnostic).join("\n"));
  const origin = { scenario, seed, ...(plan === null ? {} : { plan }) };
  if (mayDelegate && task.wantsRecords === true) {
    const evidence = evidenceFromThread(origin, onProgress, until ?? Infinity, {
      followed: task.followed,
    });
    if (evidence !== null) return { ...verdictOf(seed, null), records: evidence.records, evidence };
  }
  const keepsFacts = task.triesPrograms === true;
  const modules = properties?.modules;
  const { hashesBefore } = task;
  if (mayDelegate && modules !== null) {
    const hashesFailure = task.hashesFailure === true;
    const options = { ends, until, tracedWord, modules, keepsFacts, hashesFailure, hashesBefore };
    let doubts: ProgramDoubts | null = null;
    const verdict = verdictFromThread(origin, options, onProgress, (first) => {
      doubts = tryPrograms(origin, onProgress, first);
    });
    if (verdict !== null) return withDoubts(verdict, doubts);
  }
  const repeat = (same: RunOrigin): Pick<RunVerdict, "doubts" | "beginningHash"> => {
    const doubts = keepsFacts ? tryPrograms(same, onProgress) : null;
    return {
      ...(doubts && { doubts }),
      ...(hashesBefore !== undefined && hashedBeginning(same, onProgress, hashesBefore)),
    };
  };
  // A run with a test can be repeated only once its steps are known.
  const repeated = testAmong(properties?.list) ? null : repeat(origin);
  const seconds = judging({ ...origin, slot }, false, {
    ends,
    until,
    tracedWord,
    properties: properties?.list,
  });
  for (let step = seconds.next(), lookedMs = Date.now(); ; step = seconds.next()) {
    if (step.done === true) {
      const { script } = step.value;
      return {
        ...step.value,
        ...(repeated ?? repeat({ ...origin, scenario: { ...scenario, script } })),
      };
    }
    if (step.value !== undefined) await step.value;
    // The slot may have been given up meanwhile.
    if (slot !== undefined) signal?.throwIfAborted();
    onProgress();
    if (signal === undefined || Date.now() - lookedMs < SLICE_MS) continue;
    await setImmediate(undefined, { signal });
    lookedMs = Date.now();
  }
}
