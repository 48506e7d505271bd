import { type Micros, SECOND } from "../../../kernel/index.js";
import type { Revision, V2Node, V2Request, V2Response } from "../../../models/etcd/index.js";
import type { ExploredRequest } from "./explored-request.js";
import {
  below,
  changeV2,
  commandFor,
  missing,
  type V2Item,
  type V2Items,
  type V2Refusal,
} from "./v2-model.js";
import { overdueAt, type V2Moment, type V2Timeline } from "./v2-timeline.js";

const ROOT: V2Item = { key: "/", value: null, created: 0, modified: 0, expires: null };

/** When a request was made and answered. A time to live in the reply was counted in between. */
export interface Exchange {
  readonly asked: Micros;
  readonly answered: Micros;
}

/**
 * Compares the reply to a read or a write with what the model says about the store at the reply's index. Returns what is
 * wrong, or null.
 */
export function wrongReply(
  {
    request,
    asked,
    told,
  }: ExploredRequest & { readonly request: Exclude<V2Request, { op: "watch" }> },
  timeline: V2Timeline,
): string | null {
  const { moments, clockError } = timeline;
  const first = told[0];
  if (first === undefined || "unreachable" in first.reply || !("status" in first.reply))
    return null;
  const reply = first.reply;
  const exchange = { asked: asked - clockError, answered: first.at + clockError };
  // Errors from 300 on say nothing about the store.
  if (!reply.ok && reply.errorCode >= 300) return null;
  const expires = reply.ok ? (reply.node.expiration ?? null) : null;
  const command = commandFor(request, expires);
  if ("errorCode" in command) return refusalMismatch(reply, command, 0);
  const index = reply.ok ? reply.etcdIndex : reply.index;
  const moment = moments[index];
  if (moment === undefined) return `the reply has index ${index}, which the store never had`;
  const isRead = request.op === "get";
  // Everything that any member had applied before the request comes first in the log.
  const floor = isRead && request.quorum !== true ? 0 : timeline.indexAt(asked);
  if (index < floor) return `the reply has index ${index}, but the store already had ${floor}`;
  if (isRead) return wrongRead(request, reply, moment.items, exchange);
  const before = reply.ok ? moments[index - 1] : moment;
  if (before === undefined) return `a change without an index`;
  const change = changeV2(before.items, command, index);
  if ("errorCode" in change) return refusalMismatch(reply, change, index);
  if (!reply.ok) return `got error ${reply.errorCode} (${reply.cause}) instead of ${change.action}`;
  const overdue = overdueAt(before, moment, exchange.asked);
  if (overdue !== null) return `${overdue.key} still existed long after it had expired`;
  if (request.op !== "delete" && (request.ttl ?? "") !== "") {
    const ttl = Number(request.ttl) * SECOND;
    if (expires === null) return "the item does not expire";
    const { asked: earliest, answered: latest } = exchange;
    if (expires < earliest + ttl || expires > latest + ttl) return "the time to live is wrong";
  }
  if (reply.raftIndex !== undefined && reply.raftIndex !== moment.entry) {
    return `the reply has raft index ${reply.raftIndex}, but entry ${moment.entry} made the change`;
  }
  const isNew = change.before === null && !change.isDeleted;
  if (reply.status !== (isNew ? 201 : 200)) return `the status is ${reply.status}`;
  return changeMismatch(reply, { ...moment, change }, exchange);
}

/** Compares action, node and previous node. `exchange` is null if it is unknown when times to live were counted. */
export function changeMismatch(
  { action, node, prevNode }: Extract<V2Response, { readonly ok: true }>,
  { change }: Pick<V2Moment, "change">,
  exchange: Exchange | null,
): string | null {
  if (change === null) return `${action} of ${node.key}, but no key had changed`;
  if (action !== change.action) return `the action is ${action} instead of ${change.action}`;
  const wrong = itemMismatch(node, change.item, change.isDeleted, exchange);
  if (wrong !== null) return wrong;
  if (prevNode === undefined) return change.before === null ? null : "the previous node is missing";
  if (change.before === null) return "there was no previous node";
  const wrongBefore = itemMismatch(prevNode, change.before, false, exchange);
  return wrongBefore === null ? null : `previous node: ${wrongBefore}`;
}

function refusalMismatch(
  reply: V2Response,
  { errorCode, cause }: V2Refusal,
  index: Revision,
): string | null {
  const expected = `error ${errorCode} (${cause})`;
  if (reply.ok) return `${reply.action} instead of ${expected}`;
  const isSame = reply.errorCode === errorCode && reply.cause === cause && reply.index === index;
  return isSame ? null : `got error ${reply.errorCode} (${reply.cause}) instead of ${expected}`;
}

function wrongRead(
  { key, recursive = false, sorted = false }: Extract<V2Request, { readonly op: "get" }>,
  reply: V2Response,
  items: V2Items,
  exchange: Exchange,
): string | null {
  const item = key === "/" ? ROOT : items.get(key);
  if (item === undefined) {
    const index = reply.ok ? reply.etcdIndex : reply.index;
    return refusalMismatch(reply, missing(items, key), index);
  }
  if (!reply.ok) return `got error ${reply.errorCode} (${reply.cause}), but the key exists`;
  if (reply.action !== "get") return `the action is ${reply.action}`;
  return listMismatch(reply.node, item, items, { recursive, sorted, depth: 0 }, exchange);
}

interface Listing {
  readonly recursive: boolean;
  readonly sorted: boolean;
  readonly depth: number;
}

function listMismatch(
  node: V2Node,
  item: V2Item,
  items: V2Items,
  listing: Listing,
  exchange: Exchange,
): string | null {
  const wrong = itemMismatch(node, item, false, exchange);
  if (wrong !== null) return wrong;
  const { recursive, sorted, depth } = listing;
  const isListed = item.value === null && (recursive || depth === 0);
  const children = isListed ? visibleChildren(items, item.key) : [];
  const nodes = [...(node.nodes ?? [])];
  if (!sorted) nodes.sort((left, right) => (left.key < right.key ? -1 : 1));
  const found = nodes.map((child) => child.key).join(" ");
  const expected = children.map((child) => child.key).join(" ");
  if (found !== expected) return `${item.key} contains ${found} instead of ${expected}`;
  for (const [i, child] of children.entries()) {
    const shown = nodes[i];
    if (shown === undefined) continue;
    const inside = listMismatch(shown, child, items, { ...listing, depth: depth + 1 }, exchange);
    if (inside !== null) return inside;
  }
  return null;
}

/** The items directly in a directory, without those whose names begin with an underscore, ordered by key. */
function visibleChildren(items: V2Items, directory: string): V2Item[] {
  const prefix = directory === "/" ? "/" : `${directory}/`;
  return below(items, directory)
    .filter(({ key }) => !key.includes("/", prefix.length) && key[prefix.length] !== "_")
    .sort((left, right) => (left.key < right.key ? -1 : 1));
}

function itemMismatch(
  node: V2Node,
  item: V2Item,
  isDeleted: boolean,
  exchange: Exchange | null,
): string | null {
  const { key, created, modified, value, expires } = item;
  if (node.key !== (key === "/" ? "" : key)) return `the key is ${node.key} instead of ${key}`;
  if (node.createdIndex !== created)
    return `${key} was created at ${created}, not ${node.createdIndex}`;
  if (node.modifiedIndex !== modified) {
    return `${key} was changed at ${modified}, not ${node.modifiedIndex}`;
  }
  if ((node.dir === true) !== (value === null))
    return `${key} should ${value === null ? "" : "not "}be a directory`;
  const expectedValue = isDeleted ? undefined : (value ?? undefined);
  if (node.value !== expectedValue) return `${key} is ${node.value} instead of ${expectedValue}`;
  if ((node.expiration ?? null) !== expires) {
    return `${key} expires at ${node.expiration ?? "no time"} instead of ${expires ?? "no time"}`;
  }
  if (expires === null || exchange === null) return null;
  const most = secondsLeft(expires, exchange.asked);
  const least = secondsLeft(expires, exchange.answered);
  const ttl = node.ttl ?? 0;
  return ttl >= least && ttl <= most ? null : `${key} has ${ttl} s left instead of ${least}`;
}

/** Seconds until an item expires, rounded up. */
function secondsLeft(expires: Micros, now: Micros): number {
  return Math.ceil((expires - now) / SECOND);
}
