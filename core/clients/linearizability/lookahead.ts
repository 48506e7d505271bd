import type { Interner } from "./interner.js";
import { type MemoryBudget, PairMap } from "./memory.js";
import type { Foresight, History, Operation } from "./model.js";
import { NEVER, type Schedule } from "./schedule.js";

/** Only results called within this many positions after the first open return are considered. */
const HORIZON = 1024;

/**
 * Most pairs of a change and a result to compare in advance. Larger partitions are searched without
 * lookahead.
 */
const PAIRS_MAX = 16_000_000;

/** The part of a search that a lookahead reads; both change while it runs. */
export interface Progress {
  /** Linked lists of operations that are not placed yet; `reads` is the head of the list of results. */
  readonly next: Int32Array;
  readonly reads: number;
  readonly placed: Uint8Array;
}

/**
 * Detects dead ends early: if a result is still to be explained, the current state does not lead to it, and
 * no remaining operation supplies it, the search can turn back.
 */
export interface Lookahead {
  place(op: number): void;
  takeBack(op: number): void;
  /**
   * What the remaining results allow from this state, if the first `deadline` operations to return are
   * placed.
   *
   * @throws OutOfMemory
   */
  outlook(state: number, deadline: number): Outlook;
  free(): void;
}

/**
 * - `hopeless`: a result can never be explained.
 * - `forgotten`: no result will ever observe this state, so all such states are equivalent.
 * - `open`: neither is known.
 */
export type Outlook = "hopeless" | "forgotten" | "open";

/** Used if the model has no `foresight`, or if there are too many pairs. */
const BLIND: Lookahead = {
  place() {},
  takeBack() {},
  outlook: () => "open",
  free() {},
};

/** @throws OutOfMemory */
export function lookahead<State, Input, Output>(
  foresight: Foresight<State, Input, Output> | undefined,
  history: History<Input, Output>,
  plan: Schedule,
  progress: Progress,
  interner: Interner<State, Input, Output>,
  memory: MemoryBudget,
): Lookahead {
  if (foresight === undefined) return BLIND;
  const operation = (op: number) => operationAt(history, plan.source[op] ?? -1);
  const supply = supplyOf(foresight, operation, plan);
  if (supply === null) return BLIND;
  const { suppliers, supplied } = supply;
  const resets = Uint8Array.from(plan.source, (_, op) => {
    const { input, output } = operation(op);
    return foresight.resets(input, output) ? 1 : 0;
  });
  const known = new PairMap(memory);
  const leads = (op: number, state: number): boolean => {
    const kind = plan.kind[op] ?? 0;
    const answer = known.get(state, kind);
    if (answer >= 0) return answer === 1;
    const { input, output } = operation(op);
    const can = foresight.leadsTo(interner.state(state), input, output);
    known.set(state, kind, can ? 1 : 0);
    return can;
  };
  return {
    place(op) {
      const results = supplied[op];
      if (results === undefined) return;
      for (let i = 0; i < results.length; i++) add(suppliers, results[i] ?? 0, -1);
    },
    takeBack(op) {
      const results = supplied[op];
      if (results === undefined) return;
      for (let i = 0; i < results.length; i++) add(suppliers, results[i] ?? 0, 1);
    },
    outlook(state, deadline) {
      const { next, reads } = progress;
      const horizon = horizonOf(plan, deadline);
      const reset = resetBefore(horizon, plan, progress.placed, resets, deadline);
      let forgotten = true;
      for (let op = next[reads] ?? reads; op !== reads; op = next[op] ?? reads) {
        const call = plan.call[op] ?? NEVER;
        if (call > horizon) return forgotten && reset === NEVER ? "open" : outlookOf(forgotten);
        const alone = suppliers[op] === 0;
        const shows = forgotten && call < reset;
        if (!alone && !shows) continue;
        if (!leads(op, state)) {
          if (alone) return "hopeless";
        } else if (shows) forgotten = false;
      }
      return outlookOf(forgotten);
    },
    free: () => known.free(),
  };
}

function add(counts: Int32Array, index: number, by: number): void {
  counts[index] = (counts[index] ?? 0) + by;
}

const outlookOf = (forgotten: boolean): Outlook => (forgotten ? "forgotten" : "open");

/** The last position at which a result is still considered. */
function horizonOf(plan: Schedule, deadline: number): number {
  const first = plan.byReturn[deadline];
  return first === undefined ? NEVER : (plan.return[first] ?? NEVER) + HORIZON;
}

/**
 * The first return within the horizon of an unplaced operation that resets the state, or `NEVER`. Operations
 * called later cannot observe the current state.
 */
function resetBefore(
  horizon: number,
  plan: Schedule,
  placed: Uint8Array,
  resets: Uint8Array,
  deadline: number,
): number {
  for (let rank = deadline; rank < plan.byReturn.length; rank++) {
    const op = plan.byReturn[rank] ?? 0;
    const end = plan.return[op] ?? NEVER;
    if (end > horizon) return NEVER;
    if (resets[op] === 1 && placed[op] === 0) return end;
  }
  return NEVER;
}

/**
 * For every result the number of operations that supply it, and for every operation the results it supplies,
 * except for operations that are placed before the result is considered. Null if there are too many pairs.
 */
function supplyOf<State, Input, Output>(
  foresight: Foresight<State, Input, Output>,
  operation: (op: number) => Operation<Input, Output>,
  plan: Schedule,
): { readonly suppliers: Int32Array; readonly supplied: readonly Int32Array[] } | null {
  const suppliers = new Int32Array(plan.source.length);
  const supplied: Int32Array[] = [];
  const awaited = Array.from(plan.readOnly.keys()).filter((op) => plan.readOnly[op] === 1);
  let pairs = 0;
  let first = 0;
  for (let change = 0; change < plan.source.length; change++) {
    if (plan.readOnly[change] === 1) continue;
    const by = operation(change);
    const call = plan.call[change] ?? 0;
    const end = plan.return[change] ?? NEVER;
    const results: number[] = [];
    while (first < awaited.length && (plan.return[awaited[first] ?? 0] ?? 0) < call) first++;
    for (let i = first; i < awaited.length; i++) {
      const result = awaited[i] ?? 0;
      if ((plan.call[result] ?? 0) - HORIZON > end) break;
      if (++pairs > PAIRS_MAX) return null;
      if ((plan.return[result] ?? 0) < call) continue;
      const { input, output } = operation(result);
      if (!foresight.supplies(by.input, by.output, input, output)) continue;
      add(suppliers, result, 1);
      results.push(result);
    }
    supplied[change] = Int32Array.from(results);
  }
  return { suppliers, supplied };
}

function operationAt<Input, Output>(
  history: History<Input, Output>,
  index: number,
): Operation<Input, Output> {
  const operation = history[index];
  if (operation === undefined) throw new RangeError(`no operation ${index} in the history`);
  return operation;
}
