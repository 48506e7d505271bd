import { lastIndex, termAt } from "./log.js";
import type { RawNode } from "./node.js";
import type { LogIndex, Term } from "./types.js";
import { RAFT_DETAILS } from "./violation-details.js";

/** The safety properties of the Raft paper (figure 3) that a run checks. */
export const RAFT_INVARIANTS = {
  "election-safety": "at most one leader in a term, ever",
  "log-matching": "logs that have an entry with the same index and term are equal up to it",
  "leader-completeness": "a leader has all entries that were committed before its term",
  "state-machine-safety": "members apply the same entry at an index",
} as const;

/**
 * How far a member has applied its log, and a hash in two 32-bit integers: of the last entry or, which
 * detects more, of all applied entries in order.
 */
export interface AppliedPosition {
  readonly index: LogIndex;
  readonly term: Term;
  readonly hashX: number;
  readonly hashY: number;
}

/** A violation. Members have the numbers that the caller uses. */
export interface PastViolation {
  readonly invariant: keyof typeof RAFT_INVARIANTS;
  readonly members: readonly number[];
  readonly index: LogIndex;
  readonly term: Term;
  readonly detail: string;
}

/** Default number of positions to keep. */
const KEPT = 65_536;

/**
 * Checks invariants that concern the past of a group: who led in which term, and what was applied at which
 * index. This finds violations that no single state shows, such as two leaders of one term one after the
 * other. It costs a few comparisons per event, so every run can use it. The caller numbers the members, by id
 * or by host.
 */
export class GroupHistory {
  readonly #leaders = new Map<Term, number>();
  /** A ring by index, with what the first member applied there. */
  readonly #index: Float64Array;
  readonly #term: Float64Array;
  readonly #hashX: Int32Array;
  readonly #hashY: Int32Array;
  readonly #member: Float64Array;
  readonly #mask: number;
  /** The highest index that any member has applied. */
  #lastIndex: LogIndex = 0;
  #lastTerm: Term = 0;

  /**
   * @param kept - number of latest positions to keep, a power of two. A member that is further behind is not
   * checked until it catches up
   */
  constructor(kept = KEPT) {
    this.#index = new Float64Array(kept);
    this.#term = new Float64Array(kept);
    this.#hashX = new Int32Array(kept);
    this.#hashY = new Int32Array(kept);
    this.#member = new Float64Array(kept);
    this.#mask = kept - 1;
  }

  /**
   * Must be called for every member that has just become leader. Checks that no other member led in its term
   * (election safety), and that its log has everything applied in this term or before (leader completeness).
   * A leader elected late in an old term need not have what newer terms committed.
   */
  recordLeader<D, S>(member: number, node: RawNode<D, S>, term: Term = node.term): PastViolation[] {
    const violations: PastViolation[] = [];
    const earlier = this.#leaders.get(term);
    if (earlier !== undefined && earlier !== member) {
      const members = [earlier, member];
      const detail = RAFT_DETAILS.twoLeaders.write({ term });
      violations.push({ invariant: "election-safety", members, index: 0, term, detail });
    }
    this.#leaders.set(term, member);
    const index = this.#lastIndex;
    const held = termAt(node.log, index);
    if (index === 0 || this.#lastTerm > term || held === "compacted" || held === this.#lastTerm) {
      return violations;
    }
    const detail = RAFT_DETAILS.shortLog.write({
      term,
      last: lastIndex(node.log),
      index,
      entryTerm: this.#lastTerm,
    });
    const members = [member];
    violations.push({ invariant: "leader-completeness", members, index, term, detail });
    return violations;
  }

  /**
   * Must be called when a member has applied entries. Checks that all members apply the same entry at each
   * index (state-machine safety).
   */
  recordApplied(member: number, position: AppliedPosition): PastViolation | null {
    const { index, term, hashX, hashY } = position;
    const slot = index & this.#mask;
    const known = this.#index[slot] as number;
    if (known > index) return null;
    if (known < index) {
      this.#index[slot] = index;
      this.#term[slot] = term;
      this.#hashX[slot] = hashX;
      this.#hashY[slot] = hashY;
      this.#member[slot] = member;
      if (index > this.#lastIndex) {
        this.#lastIndex = index;
        this.#lastTerm = term;
      }
      return null;
    }
    const knownTerm = this.#term[slot] as number;
    const same =
      knownTerm === term && this.#hashX[slot] === (hashX | 0) && this.#hashY[slot] === (hashY | 0);
    if (same) return null;
    const members = [this.#member[slot] as number, member];
    const detail =
      knownTerm === term
        ? `different entries were applied at index ${index} of term ${term}, or before`
        : RAFT_DETAILS.appliedTerms.write({ entryTerm: knownTerm, otherTerm: term, index });
    return { invariant: "state-machine-safety", members, index, term, detail };
  }
}
