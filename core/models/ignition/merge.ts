import type { IgnitionConfig, Message } from "./config.js";
import {
  type Field,
  ignitionShapes,
  NEWEST_MINOR,
  type Shapes,
  type Struct,
  walk,
} from "./shapes.js";

/** Lists that may repeat an entry. Merging appends them. */
const REPEATABLE: ReadonlySet<string> = new Set(["append", "options", "mountOptions"]);

/** Lists that share their keys: a path is a file, a directory or a link. */
const SHARED: Readonly<Record<string, string>> = {
  directories: "node",
  files: "node",
  links: "node",
  shouldExist: "argument",
  shouldNotExist: "argument",
};

/** The key that identifies an entry of a list, if it is not `name`. */
const IDENTITY: Readonly<Record<string, string>> = {
  Directory: "path",
  Disk: "device",
  File: "path",
  Filesystem: "device",
  Link: "path",
  Reference: "source",
  Tang: "url",
};

/** Two entries with the same result are the same entry. */
function identify({ key, type }: Field, entry: unknown): string {
  const list = SHARED[key] ?? key;
  if (type === "string") return `${list} ${entry}`;
  const { number, label } = entry as Struct;
  if (type !== "Partition") return `${list} ${(entry as Struct)[IDENTITY[type] ?? "name"] ?? ""}`;
  return number ? `${list} number ${number}` : `${list} label ${label ?? ""}`;
}

const entriesOf = (value: Struct, { key }: Field): readonly unknown[] =>
  (value[key] as readonly unknown[] | undefined) ?? [];

/** Reports entries that a config has twice. */
export function findDuplicates(shapes: Shapes, config: IgnitionConfig): Message[] {
  const messages: Message[] = [];
  walk(shapes, config, (value, shape, path) => {
    const seen = new Set<string>();
    for (const field of shapes.get(shape) ?? []) {
      if (!field.isList || REPEATABLE.has(field.key)) continue;
      for (const [i, entry] of entriesOf(value, field).entries()) {
        const identity = identify(field, entry);
        const text = "duplicate entry defined";
        if (seen.has(identity))
          messages.push({ severity: "error", path: [...path, field.key, i], text });
        seen.add(identity);
      }
    }
  });
  return messages;
}

/**
 * Merges two configs (config/merge). The child wins field by field. Entries with the same name or path are merged, and the
 * child's file replaces the parent's link or directory. Symbols of the objects are kept, the child's first.
 */
export function mergeConfigs(parent: IgnitionConfig, child: IgnitionConfig): IgnitionConfig {
  return merge(ignitionShapes(NEWEST_MINOR), "Config", parent as Struct, child as Struct);
}

function merge(shapes: Shapes, shape: string, parent: Struct, child: Struct): Struct {
  const result: Record<string, unknown> = { ...parent, ...child };
  const fields = shapes.get(shape) ?? [];
  const lists = fields.filter(({ isList }) => isList);
  const ofChild = new Set(
    lists.flatMap((field) => entriesOf(child, field).map((entry) => identify(field, entry))),
  );
  for (const field of fields) {
    const { key, type, isList } = field;
    if (parent[key] === undefined) continue;
    if (isList) result[key] = mergeList(shapes, field, parent, child, ofChild);
    else if (shapes.has(type) && child[key] !== undefined) {
      result[key] = merge(shapes, type, parent[key] as Struct, child[key] as Struct);
    }
  }
  return result;
}

function mergeList(
  shapes: Shapes,
  field: Field,
  parent: Struct,
  child: Struct,
  ofChild: ReadonlySet<string>,
): unknown[] {
  const [old, added] = [entriesOf(parent, field), entriesOf(child, field)];
  if (REPEATABLE.has(field.key)) return [...old, ...added];
  const twins = new Map(added.map((entry) => [identify(field, entry), entry]));
  const known = new Set(old.map((entry) => identify(field, entry)));
  const kept = old.flatMap((entry) => {
    const identity = identify(field, entry);
    const twin = twins.get(identity) as Struct | undefined;
    if (twin === undefined) return ofChild.has(identity) ? [] : [entry];
    if (field.type === "string") return [entry];
    // A header without a value removes the parent's.
    if (field.type === "HTTPHeader" && twin.value === undefined) return [];
    return [merge(shapes, field.type, entry as Struct, twin)];
  });
  return [...kept, ...added.filter((entry) => !known.has(identify(field, entry)))];
}
