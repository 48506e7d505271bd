import { MemoryBudget, OutOfMemory } from "./memory.js";
import type { History, Model } from "./model.js";
import { Search, type SearchStatus } from "./search.js";

export type LinearizabilityVerdict = "linearizable" | "not-linearizable" | "unknown";

/** Limits of a check. If one is reached, the verdict is "unknown". */
export interface CheckOptions {
  /** Estimated memory for the tables and states of the search, in bytes; default 512 MiB. */
  readonly memoryBytesMax?: number;
  /** Most candidates to try, over all partitions; default no limit. */
  readonly stepsMax?: number;
  /** Called every few thousand steps; return true to stop. Use it to limit the time. */
  readonly shouldStop?: () => boolean;
  /**
   * Whether to search a refuted partition again for partial linearizations, in a limited number of steps. The
   * verdict does not depend on it.
   */
  readonly explain?: boolean;
  /** Limit of that search; default 1,000,000. */
  readonly explainStepsMax?: number;
}

/** Result of one partition. Operations are indexes in the history. */
export interface PartitionResult {
  /** The partition's key from the model; "" if the model has no partitions. */
  readonly key: string;
  readonly verdict: LinearizabilityVerdict;
  readonly operations: readonly number[];
  /**
   * An order that explains the history, or null. Operations that never returned are included only if their
   * effect was observed.
   */
  readonly linearization: readonly number[] | null;
  /**
   * With `explain`, for a refuted partition: for every operation the longest partial order that includes it,
   * longest first.
   */
  readonly partials: readonly (readonly number[])[];
}

export interface CheckResult {
  readonly verdict: LinearizabilityVerdict;
  /** Why the verdict is "unknown", or null. */
  readonly bound: "memory" | "steps" | "stopped" | null;
  readonly steps: number;
  readonly partitions: readonly PartitionResult[];
}

const MEMORY_BYTES = 512 * 2 ** 20;
/** Steps of a partition before the next one gets its turn. */
const TURN = 2048;
/** Limit of the search for partial linearizations, which does not affect the verdict. */
const EXPLAIN_STEPS = 1_000_000;

interface Part<State, Input, Output> {
  readonly key: string;
  readonly members: readonly number[];
  search: Search<State, Input, Output> | null;
  standing: SearchStatus;
}

/**
 * Checks whether a history is linearizable for a model. Partitions are searched in turns, so one that is
 * quickly refuted ends the check, however hard the others are.
 *
 * @throws RangeError if an operation returns before it is called, or has no valid time
 */
export function checkLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  options: CheckOptions = {},
): CheckResult {
  refuseBadTimes(history);
  const parts = partsOf(model, history);
  const memory = new MemoryBudget(options.memoryBytesMax ?? MEMORY_BYTES);
  const { steps, bound } = searchInTurns(model, history, parts, memory, options);
  const refuted = parts.some((part) => part.standing === "not-linearizable");
  const proved = parts.every((part) => part.standing === "linearizable");
  const verdict = refuted ? "not-linearizable" : proved ? "linearizable" : "unknown";
  return {
    verdict,
    bound: verdict === "unknown" ? bound : null,
    steps,
    partitions: parts.map((part) =>
      resultOf(part, options.explain === true ? explain(model, history, part, options) : []),
    ),
  };
}

function refuseBadTimes<Input, Output>(history: History<Input, Output>): void {
  history.forEach((operation, index) => {
    const end = operation.return ?? operation.call;
    if (!(operation.call <= end)) {
      throw new RangeError(`operation ${index} is called at ${operation.call}, returns at ${end}`);
    }
  });
}

function partsOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
): Part<State, Input, Output>[] {
  const keys = history.map(({ input }) => model.partition?.(input) ?? "");
  const byKey = Map.groupBy(keys.keys(), (index) => keys[index] ?? "");
  return [...byKey]
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    .map(([key, members]) => ({ key, members, search: null, standing: "running" }));
}

function searchInTurns<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  parts: readonly Part<State, Input, Output>[],
  memory: MemoryBudget,
  options: CheckOptions,
): { readonly steps: number; readonly bound: CheckResult["bound"] } {
  const stepsMax = options.stepsMax ?? Number.POSITIVE_INFINITY;
  let steps = 0;
  let bound: CheckResult["bound"] = null;
  let waiting = [...parts];
  while (waiting.length > 0) {
    for (const part of waiting) {
      if (steps >= stepsMax) return { steps, bound: "steps" };
      if (options.shouldStop?.() === true) return { steps, bound: "stopped" };
      steps += takeTurn(model, history, part, memory, Math.min(TURN, stepsMax - steps));
      if (part.standing === "out-of-memory") bound = "memory";
      if (part.standing === "not-linearizable") return { steps, bound };
    }
    waiting = waiting.filter((part) => part.standing === "running");
  }
  return { steps, bound };
}

/**
 * Continues the search in one partition, and frees its memory once it is decided. Returns the number of
 * steps.
 */
function takeTurn<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  part: Part<State, Input, Output>,
  memory: MemoryBudget,
  steps: number,
): number {
  const search = part.search ?? begin(model, history, part, memory);
  if (search === null) {
    part.standing = "out-of-memory";
    return 0;
  }
  const before = search.steps;
  part.standing = search.run(steps);
  if (part.standing !== "running") search.free();
  return search.steps - before;
}

function begin<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  part: Part<State, Input, Output>,
  memory: MemoryBudget,
): Search<State, Input, Output> | null {
  try {
    part.search = new Search(model, history, part.members, memory, false);
    return part.search;
  } catch (error) {
    if (error instanceof OutOfMemory) return null;
    throw error;
  }
}

/**
 * Partial linearizations of a refuted partition. Searched without `Lookahead`, which would stop too early.
 */
function explain<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  part: Part<State, Input, Output>,
  options: CheckOptions,
): (readonly number[])[] {
  if (part.standing !== "not-linearizable") return [];
  const memory = new MemoryBudget(options.memoryBytesMax ?? MEMORY_BYTES);
  try {
    const search = new Search(model, history, part.members, memory, true);
    const stepsMax = options.explainStepsMax ?? EXPLAIN_STEPS;
    while (search.steps < stepsMax && options.shouldStop?.() !== true) {
      if (search.run(TURN) !== "running") break;
    }
    return search.partials();
  } catch (error) {
    if (error instanceof OutOfMemory) return [];
    throw error;
  }
}

function resultOf<State, Input, Output>(
  part: Part<State, Input, Output>,
  partials: (readonly number[])[],
): PartitionResult {
  const { key, members, search, standing } = part;
  const found = standing === "linearizable";
  return {
    key,
    verdict: found || standing === "not-linearizable" ? standing : "unknown",
    operations: members,
    linearization: found && search !== null ? search.placedNow() : null,
    partials,
  };
}
