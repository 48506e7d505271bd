import type { Micros } from "../../../kernel/index.js";
import type { Revision, V2Action, V2Command, V2Request } from "../../../models/etcd/index.js";

/** A file or directory. */
export interface V2Item {
  readonly key: string;
  /** null for a directory. */
  readonly value: string | null;
  readonly created: Revision;
  readonly modified: Revision;
  /** null for a permanent item. */
  readonly expires: Micros | null;
}

/** All items below the root, by key. Immutable. */
export type V2Items = ReadonlyMap<string, V2Item>;

/** One change of the store. */
export interface V2Change {
  readonly action: V2Action;
  /** What the response shows. A deleted item has no value and no time to live. */
  readonly item: V2Item;
  readonly isDeleted: boolean;
  readonly before: V2Item | null;
  /** Watchers don't receive a change of the time to live only. */
  readonly refresh: boolean;
  readonly items: V2Items;
}

export interface V2Refusal {
  readonly errorCode: number;
  readonly cause: string;
}

/**
 * The effect of a command on a store in which `index` will be the next index. Written from etcd's description of the v2 API
 * (Documentation/v2/api.md, errorcode.md), and independent of `core/models/etcd`, so that the two can be compared. It is simple
 * rather than fast: a store is a flat list of paths.
 */
export function changeV2(
  items: V2Items,
  command: V2Command,
  index: Revision,
): V2Change | V2Refusal {
  if (command.op === "get") return { errorCode: 0, cause: "" };
  const isInOrder = command.op === "create-in-order";
  const name = String(index).padStart(20, "0");
  const key = isInOrder ? `${command.key === "/" ? "" : command.key}/${name}` : command.key;
  if (key === "/") return { errorCode: 107, cause: "/" };
  const existing = items.get(key);
  switch (command.op) {
    case "create":
    case "create-in-order":
    case "set": {
      const { dir, life } = command;
      const isRefresh = command.op === "set" && life.refresh;
      if (isRefresh && existing === undefined) return missing(items, key);
      const file = pathOf(key).find((path) => (items.get(path)?.value ?? null) !== null);
      if (file !== undefined) return { errorCode: 104, cause: file };
      if (existing !== undefined && command.op !== "set") return { errorCode: 105, cause: key };
      if (existing?.value === null) return { errorCode: 102, cause: key };
      const value = isRefresh ? (existing?.value ?? "") : command.value;
      const item: V2Item = {
        key,
        value: dir ? null : value,
        created: index,
        modified: index,
        expires: life.expiresAt,
      };
      const after = new Map(items);
      for (const path of pathOf(key)) {
        if (after.has(path)) continue;
        after.set(path, {
          key: path,
          value: null,
          created: index,
          modified: index,
          expires: null,
        });
      }
      after.set(key, item);
      const action = command.op === "set" ? "set" : "create";
      const before = existing ?? null;
      return { action, item, isDeleted: false, before, refresh: isRefresh, items: after };
    }
    case "update":
    case "compare-and-swap": {
      if (existing === undefined) return missing(items, key);
      const isDirectory = existing.value === null;
      const isUpdate = command.op === "update";
      if (isDirectory && (!isUpdate || command.value !== "")) return { errorCode: 102, cause: key };
      const difference = isUpdate ? null : differenceOf(existing, command.expected);
      if (difference !== null) return { errorCode: 101, cause: difference };
      const { refresh, expiresAt: expires } = command.life;
      const value = isDirectory ? null : refresh ? existing.value : command.value;
      const item: V2Item = { key, value, created: existing.created, modified: index, expires };
      const after = new Map(items);
      // The directory itself keeps the index of its last change, which is that of its creation.
      after.set(key, isDirectory ? { ...item, modified: existing.modified } : item);
      const action = isUpdate ? "update" : "compareAndSwap";
      return { action, item, isDeleted: false, before: existing, refresh, items: after };
    }
    case "delete": {
      if (existing === undefined) return missing(items, key);
      if (existing.value === null && !command.recursive) {
        if (!command.dir) return { errorCode: 102, cause: key };
        if (below(items, key).length > 0) return { errorCode: 108, cause: key };
      }
      return removeItem(items, existing, "delete", index);
    }
    case "compare-and-delete": {
      if (existing === undefined) return missing(items, key);
      if (existing.value === null) return { errorCode: 102, cause: key };
      const difference = differenceOf(existing, command.expected);
      if (difference !== null) return { errorCode: 101, cause: difference };
      return removeItem(items, existing, "compareAndDelete", index);
    }
  }
}

/** The first item that has expired by `cutoff`, or null. Of those that expire together the first key is first. */
export function firstExpired(items: V2Items, cutoff: Micros): V2Item | null {
  let first: V2Item | null = null;
  for (const item of items.values()) {
    if (item.expires === null || item.expires > cutoff) continue;
    const isEarlier = first?.expires == null || item.expires < first.expires;
    if (isEarlier || (item.expires === first?.expires && item.key < first.key)) first = item;
  }
  return first;
}

/** Deletes an item with everything below it. */
export function removeItem(
  items: V2Items,
  before: V2Item,
  action: "delete" | "compareAndDelete" | "expire",
  index: Revision,
): V2Change {
  const after = new Map(items);
  after.delete(before.key);
  for (const { key } of below(items, before.key)) after.delete(key);
  const item: V2Item = { ...before, modified: index, expires: null };
  return { action, item, isDeleted: true, before, refresh: false, items: after };
}

/** What a get of a missing item returns: the first part of its path that is missing, or is not a directory. */
export function missing(items: V2Items, key: string): V2Refusal {
  for (const path of [...pathOf(key), key]) {
    const item = items.get(path);
    if (item === undefined) return { errorCode: 100, cause: path };
    if (item.value !== null && path !== key) return { errorCode: 104, cause: path };
  }
  return { errorCode: 100, cause: key };
}

/** The directories above a key, from the top. */
export function pathOf(key: string): string[] {
  const names = key.split("/").slice(1, -1);
  return names.map((_, depth) => `/${names.slice(0, depth + 1).join("/")}`);
}

/** Whether `key` lies below `directory`. */
export function isUnder(directory: string, key: string): boolean {
  return directory === "/" ? key !== "/" : key.startsWith(`${directory}/`);
}

export function below(items: V2Items, directory: string): V2Item[] {
  return [...items.values()].filter(({ key }) => isUnder(directory, key));
}

function differenceOf(
  { value, modified }: V2Item,
  { prevValue, prevIndex }: { readonly prevValue: string; readonly prevIndex: Revision },
): string | null {
  const causes: string[] = [];
  if (prevValue !== "" && prevValue !== value) causes.push(`[${prevValue} != ${value}]`);
  if (prevIndex !== 0 && prevIndex !== modified) causes.push(`[${prevIndex} != ${modified}]`);
  return causes.length === 0 ? null : causes.join(" ");
}

/**
 * The command that a request stands for. `expires` is when the written item expires. Refused requests never reach the
 * store: 201 for an empty prevValue, 211 and 212 for a refresh with a value or without a time to live.
 */
export function commandFor(request: V2Request, expires: Micros | null): V2Command | V2Refusal {
  switch (request.op) {
    case "get":
    case "watch":
      return { op: "get", key: request.key, recursive: false, sorted: false };
    case "post": {
      const { key, value, dir = false } = request;
      return {
        op: "create-in-order",
        key,
        value,
        dir,
        life: { expiresAt: expires, refresh: false },
      };
    }
    default:
      break;
  }
  const { key, prevValue, prevIndex = 0, dir = false } = request;
  const isCompared = prevValue !== undefined || prevIndex !== 0;
  const expected = { prevValue: prevValue ?? "", prevIndex };
  if (prevValue === "") return { errorCode: 201, cause: '"prevValue" cannot be empty' };
  if (request.op === "delete") {
    const { recursive = false } = request;
    if (isCompared) return { op: "compare-and-delete", key, expected };
    return { op: "delete", key, dir, recursive };
  }
  const { value = "", refresh = false, prevExist, ttl } = request;
  if (refresh && value !== "") {
    return { errorCode: 211, cause: "A value was provided on a refresh" };
  }
  if (refresh && (ttl === undefined || ttl === "")) {
    return { errorCode: 212, cause: "No TTL value set" };
  }
  const life = { expiresAt: expires, refresh };
  if (prevExist === false) return { op: "create", key, value, dir, life };
  if (isCompared) return { op: "compare-and-swap", key, value, expected, life };
  if (prevExist === true) return { op: "update", key, value, life };
  return { op: "set", key, value, dir, life };
}
