import { type Micros, SECOND } from "../../../kernel/index.js";
import type { Revision, V2Node } from "../api/index.js";
import { type V2Failure, v2Failure } from "../api/index.js";
import { isHiddenAt, pathOf } from "./path.js";

/** A node of the v2 key tree. */
export interface V2TreeNode {
  /** The node as responses show it, without expiration and children. Replaced as a whole, never changed. */
  shown: V2Node;
  /** null for a file. */
  children: Map<string, V2TreeNode> | null;
  /** null for a permanent node. */
  expiresAt: Micros | null;
  /** Number of its deadline in the expiry heap; 0 for a permanent node. */
  ttlSeq: number;
}

/** The deadline of a key whose writer sleeps in a simulation. Replies show it without a time to live. */
export const PARKED: Micros = 2 ** 52;

/** A file node that does not expire. */
export function fileNode(key: string, value: string, index: Revision): V2TreeNode {
  return {
    shown: { key, value, modifiedIndex: index, createdIndex: index },
    children: null,
    expiresAt: null,
    ttlSeq: 0,
  };
}

/** An empty directory that does not expire. The root's key is "". */
export function directoryNode(key: string, index: Revision): V2TreeNode {
  return {
    shown: { key, dir: true, modifiedIndex: index, createdIndex: index },
    children: new Map(),
    expiresAt: null,
    ttlSeq: 0,
  };
}

/**
 * The node at a clean key, or etcd's error: 100 with the first missing path, 104 with the file that is in the
 * place of a directory.
 */
export function findNode(root: V2TreeNode, key: string, index: Revision): V2TreeNode | V2Failure {
  const { names, above } = pathOf(key);
  let node = root;
  for (let i = 0; i < names.length; i++) {
    if (node.children === null) return v2Failure(104, node.shown.key, index);
    const child = node.children.get(names[i] as string);
    if (child === undefined) return v2Failure(100, above[i] ?? key, index);
    node = child;
  }
  return node;
}

/** Distinguishes an error from a node. */
export function isFailure(found: V2TreeNode | V2Failure): found is V2Failure {
  return "errorCode" in found;
}

/** The node without its children, as events and `prevNode` show it. */
export function showNode(node: V2TreeNode, now: Micros): V2Node {
  return isTimeless(node) ? node.shown : withExpiry(node.shown, node.expiresAt as Micros, now);
}

const isTimeless = ({ expiresAt }: V2TreeNode): boolean =>
  expiresAt === null || expiresAt === PARKED;

/** `shown` with its expiration, and with the seconds left unless they round up to 0. */
function withExpiry(shown: V2Node, expiration: Micros, now: Micros): V2Node {
  const ttl = Math.ceil((expiration - now) / SECOND);
  const { key, value, modifiedIndex, createdIndex } = shown;
  // Object literals, because spreads are too slow for listings of a thousand machine states.
  if (value === undefined) {
    return ttl === 0
      ? { key, dir: true, expiration, modifiedIndex, createdIndex }
      : { key, dir: true, expiration, ttl, modifiedIndex, createdIndex };
  }
  return ttl === 0
    ? { key, value, expiration, modifiedIndex, createdIndex }
    : { key, value, expiration, ttl, modifiedIndex, createdIndex };
}

/**
 * The node as a get shows it. A directory comes with its visible children, or everything below it if
 * `recursive`. etcd lists children in the random order of a Go map unless `sorted`; here they are in order of
 * creation.
 */
export function listNode(
  node: V2TreeNode,
  recursive: boolean,
  sorted: boolean,
  now: Micros,
): V2Node {
  const shown = showNode(node, now);
  if (node.children === null || node.children.size === 0) return shown;
  if (recursive && sorted && node.children.size > LARGE)
    return listLarge(shown, node.children, now);
  // An empty list would reserve space for 17 items at its first push.
  const nodes = new Array<V2Node>(node.children.size);
  const nameAt = shown.key.length + 1;
  let count = 0;
  for (const child of node.children.values()) {
    if (isHiddenAt(child.shown.key, nameAt)) continue;
    const isListed = recursive && child.children !== null;
    nodes[count++] = isListed ? listNode(child, true, sorted, now) : showNode(child, now);
  }
  if (count === 0) return shown;
  if (count < nodes.length) nodes.length = count;
  if (sorted) sortByKey(nodes, nameAt);
  if (node.expiresAt !== null) return { ...shown, nodes };
  const { key, modifiedIndex, createdIndex } = shown;
  return { key, dir: true, modifiedIndex, createdIndex, nodes };
}

/** From this size on, a directory remembers its last listing. */
const LARGE = 64;

/** A child of a large directory, with its last listing. That holds while it has the one timeless key `only`. */
interface Row {
  readonly child: V2TreeNode;
  of: V2Node | null;
  only: V2Node | null;
  listing: V2Node;
}

/** By the children of a directory: these in the order of the map, and the visible ones by key. A copied state has none. */
const listings = new WeakMap<
  object,
  { readonly order: readonly V2TreeNode[]; readonly rows: readonly Row[] }
>();

/** A sorted, recursive listing. fleet's engine asks for all machines every few seconds, while few of them change. */
function listLarge(shown: V2Node, children: ReadonlyMap<string, V2TreeNode>, now: Micros): V2Node {
  const nodes = rowsOf(children, shown.key.length + 1).map((row) => {
    const { child } = row;
    const key = child.children?.size === 1 ? child.children.values().next().value : undefined;
    const only = key?.children === null && isTimeless(key) && isTimeless(child) ? key.shown : null;
    if (only === null || only !== row.only || child.shown !== row.of) {
      row.of = child.shown;
      row.only = only;
      row.listing = listNode(child, true, true, now);
    }
    return row.listing;
  });
  return nodes.length === 0 ? shown : { ...shown, nodes };
}

function rowsOf(children: ReadonlyMap<string, V2TreeNode>, nameAt: number): readonly Row[] {
  const known = listings.get(children);
  const order = [...children.values()];
  if (known?.order.length === order.length && order.every((child, i) => child === known.order[i]))
    return known.rows;
  const present = new Set(order);
  const kept = (known?.rows ?? []).filter(({ child }) => present.delete(child));
  const added = [...present]
    .filter((child) => !isHiddenAt(child.shown.key, nameAt))
    .map((child): Row => ({ child, of: null, only: null, listing: child.shown }));
  const rows = [...kept, ...added].sort((a, b) => byKey(a.child.shown, b.child.shown));
  listings.set(children, { order, rows });
  return rows;
}

/** Insertion sort for short lists, because most directories are nearly sorted. */
function sortByKey(nodes: V2Node[], nameAt: number): void {
  if (nodes.length > FEW) {
    nodes.sort(byKey);
    return;
  }
  for (let i = 1; i < nodes.length; i++) {
    const node = nodes[i] as V2Node;
    let hole = i;
    for (; hole > 0; hole--) {
      const before = nodes[hole - 1] as V2Node;
      if (isBefore(before.key, node.key, nameAt)) break;
      nodes[hole] = before;
    }
    nodes[hole] = node;
  }
}

const FEW = 16;

/** Compares two keys of one directory, whose names begin at `nameAt`. Most differ in their first letter. */
function isBefore(left: string, right: string, nameAt: number): boolean {
  const difference = left.charCodeAt(nameAt) - right.charCodeAt(nameAt);
  return difference === 0 ? left < right : difference < 0;
}

function byKey(left: V2Node, right: V2Node): number {
  return left.key < right.key ? -1 : left.key > right.key ? 1 : 0;
}
