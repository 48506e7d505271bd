import { Interner, NO_STATE } from "./interner.js";
import { type Lookahead, lookahead, type Progress } from "./lookahead.js";
import { type MemoryBudget, OutOfMemory, TupleSet } from "./memory.js";
import type { History, Model } from "./model.js";
import { NEVER, type Schedule, schedule } from "./schedule.js";

/** State of a search. All but `running` are final. */
export type SearchStatus = "running" | "linearizable" | "not-linearizable" | "out-of-memory";

/** Replaces every state that no result will observe. Other states count from 1. */
const FORGOTTEN = -1;

/**
 * A depth-first search for a linearization of one partition, after Wing and Gong with Lowe's cache of
 * configurations. It can run in slices. It adds to the published algorithm:
 *
 * - Read-only operations are placed as soon as they are legal, and never moved: in any
 *   linearization they can be moved forward to that place.
 * - The search ends when every operation that returned is placed. The others may never have happened.
 * - Operations of one kind are ordered by their intervals (`Schedule.twin`).
 * - An operation that never returned is left out if the next change has the same effect without it.
 * - The search turns back if a pending result can no longer be explained, and treats states that no
 *   result will observe as one (`Lookahead`).
 *
 * None of this changes the answer: of the linearizations with the fewest operations that never returned, one
 * satisfies all these rules.
 */
export class Search<State, Input, Output> implements Progress {
  private readonly plan: Schedule;
  private readonly interner: Interner<State, Input, Output>;
  private readonly ahead: Lookahead;
  private readonly seen: TupleSet;
  private readonly tuple: Int32Array;
  /** Three circular lists of unplaced operations, in the order of their calls. */
  readonly next: Int32Array;
  private readonly previous: Int32Array;
  readonly reads: number;
  private readonly writes: number;
  private readonly unreturned: number;
  readonly placed: Uint8Array;
  /** The placed operations in order, with the state and the deadline before each. */
  private readonly stack: Int32Array;
  private readonly stateBefore: Int32Array;
  private readonly deadlineBefore: Int32Array;
  private depth = 0;
  private state: number;
  /**
   * Rank of the first unplaced operation to return. Operations called after its return cannot be placed
   * before it.
   */
  private deadline = 0;
  private cursor: number;
  private standing: SearchStatus = "running";
  private readonly longest: (readonly number[] | undefined)[] | null;
  /** Candidates tried so far. */
  steps = 0;

  /**
   * With `explain` it uses no lookahead, and keeps the longest partial linearizations.
   *
   * @throws OutOfMemory if even empty tables do not fit
   */
  constructor(
    model: Model<State, Input, Output>,
    history: History<Input, Output>,
    members: readonly number[],
    memory: MemoryBudget,
    explain: boolean,
  ) {
    const plan = schedule(model, history, members);
    const n = plan.source.length;
    this.plan = plan;
    this.interner = new Interner(model, history, plan.example, memory);
    this.tuple = new Int32Array(2 + Math.ceil(plan.bits / 32));
    this.seen = new TupleSet(this.tuple.length, memory);
    this.reads = n;
    this.writes = n + 1;
    this.unreturned = n + 2;
    this.next = new Int32Array(n + 3);
    this.previous = new Int32Array(n + 3);
    this.placed = new Uint8Array(n);
    const foresight = explain ? undefined : model.foresight;
    this.ahead = lookahead(foresight, history, plan, this, this.interner, memory);
    this.stack = new Int32Array(n);
    this.stateBefore = new Int32Array(n);
    this.deadlineBefore = new Int32Array(n);
    this.longest = explain ? new Array(n).fill(undefined) : null;
    this.link();
    this.state = this.interner.initial();
    this.cursor = this.writes;
    this.placeReads();
    this.cursor = this.next[this.writes] ?? 0;
    if (this.complete()) this.standing = "linearizable";
  }

  /** Tries up to `steps` more candidates. */
  run(steps: number): SearchStatus {
    if (this.standing !== "running") return this.standing;
    try {
      this.standing = this.advance(steps);
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
      this.standing = "out-of-memory";
    }
    return this.standing;
  }

  /**
   * The operations placed so far, as indexes in the history; a linearization once the search has found it.
   */
  placedNow(): number[] {
    return Array.from(this.stack.subarray(0, this.depth), (op) => this.plan.source[op] ?? 0);
  }

  /** The longest partial linearizations that include each operation, without duplicates. */
  partials(): (readonly number[])[] {
    const found = new Set(this.longest?.filter((list) => list !== undefined));
    return [...found].sort((a, b) => b.length - a.length);
  }

  /** Frees the memory. The state and the linearizations stay. */
  free(): void {
    this.seen.free();
    this.ahead.free();
    this.interner.free();
  }

  private advance(steps: number): SearchStatus {
    const { plan, next, placed, interner } = this;
    const end = this.steps + steps;
    while (this.steps < end) {
      const op = this.cursor;
      if (op === this.unreturned) {
        if (!this.backtrack()) return "not-linearizable";
        continue;
      }
      if (op === this.writes || (plan.call[op] ?? NEVER) > this.bound()) {
        // After the last candidate of one list comes the list of operations that never returned.
        const second = op === this.writes || (plan.rank[op] ?? -1) >= 0;
        this.cursor = second ? (next[this.unreturned] ?? 0) : this.unreturned;
        continue;
      }
      this.steps++;
      const twin = plan.twin[op] ?? -1;
      if (twin < 0 || placed[twin] === 1) {
        const after = interner.next(this.state, plan.kind[op] ?? 0);
        if (after !== NO_STATE && !this.redundant(op, after)) {
          this.place(op, after);
          this.placeReads();
          if (this.complete()) return "linearizable";
          if (this.promising(op)) this.cursor = next[this.writes] ?? 0;
          else this.backtrack();
          continue;
        }
      }
      this.cursor = next[op] ?? 0;
    }
    return "running";
  }

  /** Operations called after this position cannot be placed next. */
  private bound(): number {
    const { byReturn, return: returns } = this.plan;
    return this.deadline < byReturn.length ? (returns[byReturn[this.deadline] ?? 0] ?? 0) : NEVER;
  }

  private complete(): boolean {
    return this.deadline === this.plan.byReturn.length;
  }

  /**
   * Whether an operation that never returned can be left out: it changes nothing, or it was placed last and
   * `op` leads to the same state without it.
   */
  private redundant(op: number, after: number): boolean {
    const { rank, kind } = this.plan;
    if (after === this.state && (rank[op] ?? -1) < 0) return true;
    if (this.depth === 0) return false;
    const last = this.stack[this.depth - 1] ?? 0;
    if ((rank[last] ?? -1) >= 0) return false;
    return this.interner.next(this.stateBefore[this.depth - 1] ?? 0, kind[op] ?? 0) === after;
  }

  private place(op: number, after: number): void {
    const { depth, plan, next, previous, placed } = this;
    const before = previous[op] ?? 0;
    const behind = next[op] ?? 0;
    next[before] = behind;
    previous[behind] = before;
    placed[op] = 1;
    this.stack[depth] = op;
    this.stateBefore[depth] = this.state;
    this.deadlineBefore[depth] = this.deadline;
    this.depth = depth + 1;
    this.state = after;
    if (plan.readOnly[op] === 0) this.ahead.place(op);
    this.flip(op);
    while (!this.complete()) {
      const first = plan.byReturn[this.deadline] ?? 0;
      if (placed[first] === 0) break;
      this.flip(first);
      this.deadline++;
    }
  }

  private takeBack(): number {
    const { plan, next, previous, placed } = this;
    const depth = --this.depth;
    const op = this.stack[depth] ?? 0;
    const deadline = this.deadlineBefore[depth] ?? 0;
    while (this.deadline > deadline) {
      this.deadline--;
      this.flip(plan.byReturn[this.deadline] ?? 0);
    }
    this.flip(op);
    this.state = this.stateBefore[depth] ?? 0;
    placed[op] = 0;
    if (plan.readOnly[op] === 0) this.ahead.takeBack(op);
    next[previous[op] ?? 0] = op;
    previous[next[op] ?? 0] = op;
    return op;
  }

  /** Sets or clears the bit of an operation that is placed before the deadline has passed it. */
  private flip(op: number): void {
    const bit = this.plan.bit[op] ?? 0;
    const word = 2 + (bit >>> 5);
    this.tuple[word] = (this.tuple[word] ?? 0) ^ (1 << (bit & 31));
  }

  /** Whether this configuration, reached by placing `op`, is new and can still lead to a solution. */
  private promising(op: number): boolean {
    const { tuple, ahead, state } = this;
    const outlook = ahead.outlook(state, this.deadline);
    if (outlook === "hopeless") return false;
    const forgotten = outlook === "forgotten";
    // No result observes the effect of the last operation, which never returned, so it can be left out.
    if (forgotten && (this.plan.rank[op] ?? -1) < 0 && this.stack[this.depth - 1] === op) {
      return false;
    }
    tuple[0] = forgotten ? FORGOTTEN : state;
    tuple[1] = this.deadline;
    return this.seen.add(tuple);
  }

  private placeReads(): void {
    const { plan, next, reads, interner } = this;
    let op = next[reads] ?? reads;
    while (op !== reads && (plan.call[op] ?? NEVER) <= this.bound()) {
      const behind = next[op] ?? reads;
      if (interner.next(this.state, plan.kind[op] ?? 0) === this.state) this.place(op, this.state);
      op = behind;
    }
  }

  /** Undoes the last choice and moves to the next candidate; false if there was none. */
  private backtrack(): boolean {
    if (this.longest !== null) this.note(this.longest);
    while (this.depth > 0) {
      const op = this.takeBack();
      if (this.plan.readOnly[op] === 0) {
        this.cursor = this.next[op] ?? 0;
        return true;
      }
    }
    return false;
  }

  private note(longest: (readonly number[] | undefined)[]): void {
    let copy: readonly number[] | null = null;
    for (let i = 0; i < this.depth; i++) {
      const op = this.stack[i] ?? 0;
      if ((longest[op]?.length ?? 0) >= this.depth) continue;
      copy ??= this.placedNow();
      longest[op] = copy;
    }
  }

  private link(): void {
    const { plan, next, previous } = this;
    for (const head of [this.reads, this.writes, this.unreturned]) {
      next[head] = head;
      previous[head] = head;
    }
    for (let op = 0; op < plan.source.length; op++) {
      const returned = (plan.rank[op] ?? -1) >= 0;
      const head = !returned ? this.unreturned : plan.readOnly[op] === 1 ? this.reads : this.writes;
      const last = previous[head] ?? head;
      next[last] = op;
      previous[op] = last;
      next[op] = head;
      previous[head] = op;
    }
  }
}
