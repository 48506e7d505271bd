import type { Micros } from "../../../kernel/index.js";
import { findNode, isFailure, PARKED, type V2TreeNode } from "./tree.js";

/** A deadline. It is outdated once its number is no longer in `live`. */
interface Deadline {
  readonly at: Micros;
  readonly seq: number;
  readonly key: string;
}

/**
 * The deadlines of nodes: a binary heap ordered by time, then by key. etcd leaves the order of equal times
 * open; here it does not depend on whether a member was restored from a snapshot. Outdated deadlines stay in
 * the heap until they come up, or until they outnumber the live ones.
 */
export interface V2Expiry {
  heap: Deadline[];
  nextSeq: number;
  /** Numbers of the current deadlines, one for each node that expires. */
  live: Set<number>;
  /** Absent until a key has had the deadline `PARKED`. */
  hasParked?: true;
}

export function createExpiry(): V2Expiry {
  return { heap: [], nextSeq: 1, live: new Set() };
}

/** Sets or moves the deadline of a node; null makes the node permanent. */
export function setDeadline(expiry: V2Expiry, node: V2TreeNode, at: Micros | null): void {
  if (node.expiresAt !== null) expiry.live.delete(node.ttlSeq);
  node.expiresAt = at;
  node.ttlSeq = 0;
  if (at === null) return;
  if (at === PARKED) expiry.hasParked = true;
  node.ttlSeq = expiry.nextSeq++;
  expiry.live.add(node.ttlSeq);
  push(expiry.heap, { at, seq: node.ttlSeq, key: node.shown.key });
}

/** The node with the earliest deadline, or null if none is due by `cutoff`. */
export function firstToExpire(
  expiry: V2Expiry,
  root: V2TreeNode,
  cutoff: Micros,
): V2TreeNode | null {
  for (;;) {
    const first = expiry.heap[0];
    if (first === undefined) return null;
    if (expiry.live.has(first.seq)) {
      if (first.at > cutoff) return null;
      const node = findNode(root, first.key, 0);
      return isFailure(node) ? null : node;
    }
    pop(expiry.heap);
  }
}

/** A key whose renewals a simulator skips. While `until` is null it is parked, and `ttl` is what it has left. */
export interface SparedKey {
  readonly ttl: Micros;
  readonly until: Micros | null;
}

/** Such keys by their names. Real etcd has nothing like this. */
export type SparedKeys = ReadonlyMap<string, SparedKey>;

/** The spared keys of each store's last call. With the same ones no parked key can have woken, so this only saves a search. */
const lastSpared = new WeakMap<V2Expiry, SparedKeys>();

const NONE: SparedKeys = new Map();

/** Parks or extends the spared keys that are due by `cutoff`, and lets the others expire again. No index or event shows it. */
export function spareKeys(
  expiry: V2Expiry,
  root: V2TreeNode,
  cutoff: Micros,
  spared: SparedKeys = NONE,
): void {
  if (expiry.hasParked && lastSpared.get(expiry) !== spared) {
    lastSpared.set(expiry, spared);
    unpark(expiry, root, cutoff, spared);
  }
  if (spared.size === 0) return;
  const others: Deadline[] = [];
  for (
    let node = firstToExpire(expiry, root, cutoff);
    node !== null;
    node = firstToExpire(expiry, root, cutoff)
  ) {
    const life = spared.get(node.shown.key);
    const at = life === undefined ? cutoff : (life.until ?? PARKED);
    if (at <= cutoff) others.push(expiry.heap[0] as Deadline);
    pop(expiry.heap);
    if (at > cutoff) setDeadline(expiry, node, at);
  }
  for (const deadline of others) push(expiry.heap, deadline);
}

/** Whether `spareKeys` and an expiry with this cutoff would both change nothing. */
export function isNothingToExpire(
  expiry: V2Expiry,
  root: V2TreeNode,
  cutoff: Micros,
  spared: SparedKeys = NONE,
): boolean {
  const mayUnpark = expiry.hasParked === true && lastSpared.get(expiry) !== spared;
  return !mayUnpark && firstToExpire(expiry, root, cutoff) === null;
}

function unpark(expiry: V2Expiry, root: V2TreeNode, cutoff: Micros, spared: SparedKeys): void {
  const woken = expiry.heap.filter(
    ({ at, key, seq }) => at === PARKED && spared.get(key)?.until !== null && expiry.live.has(seq),
  );
  // The order of the heap differs after a restore.
  for (const key of woken.map((each) => each.key).sort()) {
    const node = findNode(root, key, 0);
    if (!isFailure(node)) setDeadline(expiry, node, spared.get(key)?.until ?? cutoff);
  }
}

/** Removes outdated deadlines once they are most of the heap. */
export function trimDeadlines(expiry: V2Expiry): void {
  if (expiry.heap.length < 64 || expiry.heap.length < 2 * expiry.live.size) return;
  const kept: Deadline[] = [];
  for (const deadline of expiry.heap) {
    if (expiry.live.has(deadline.seq)) push(kept, deadline);
  }
  expiry.heap = kept;
}

function before(left: Deadline, right: Deadline): boolean {
  if (left.at !== right.at) return left.at < right.at;
  return left.key !== right.key ? left.key < right.key : left.seq < right.seq;
}

function push(heap: Deadline[], deadline: Deadline): void {
  let hole = heap.length;
  heap.push(deadline);
  while (hole > 0) {
    const parent = (hole - 1) >> 1;
    const above = heap[parent];
    if (above === undefined || !before(deadline, above)) break;
    heap[hole] = above;
    hole = parent;
  }
  heap[hole] = deadline;
}

function pop(heap: Deadline[]): void {
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return;
  let hole = 0;
  for (;;) {
    let child = 2 * hole + 1;
    let below = heap[child];
    if (below === undefined) break;
    const right = heap[child + 1];
    if (right !== undefined && before(right, below)) {
      child++;
      below = right;
    }
    if (!before(below, last)) break;
    heap[hole] = below;
    hole = child;
  }
  heap[hole] = last;
}
