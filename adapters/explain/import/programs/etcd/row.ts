import { type Micros, SECOND } from "../../../../../core/kernel/index.js";
import { ETCD_UNIT, type Fields, parseTime, textOf } from "../../../../../core/view/index.js";
import type { Entry } from "../../entry.js";
import { type Context, type Finding, type Message, REPEATED, type Said } from "../../program.js";

/** Returns a value of a message: a group of the row's pattern, else the first of these fields of zap that it has. */
export type Value = (group: string, ...fields: readonly string[]) => string;

export type Says = (
  value: Value,
  entry: Entry,
  memory: Context["memory"],
) => Said | readonly Said[] | null;

/**
 * A row for a message in the words of zap and of capnslog. zap has the values in fields. capnslog has them in the text,
 * where `pattern` finds them. Each fact gets the ID of its writer as `self`, if the message has it.
 */
export function row(match: string | RegExp, pattern: RegExp | null, says: Says): Message {
  return {
    match,
    says(_, entry, { memory }) {
      const groups = pattern?.exec(entry.message)?.groups;
      const value: Value = (group, ...fields) =>
        groups?.[group] ?? fields.reduce((text, name) => text || textOf(entry.fields, name), "");
      const all = says(value, entry, memory);
      if (all === null) return null;
      memory.set(HAS_WRITTEN, true);
      const self = value("self", "local-member-id");
      const told = "kind" in all ? [all] : all;
      const said = told.filter((one) => isNews(one, entry.at, memory));
      if (said.length === 0 && told.length > 0) return REPEATED;
      return self === "" ? said : said.map((one) => ({ ...one, data: { ...one.data, self } }));
    },
  };
}

/** A key in the memory of a file: etcd has written to it. */
export const HAS_WRITTEN = "etcd";

/** Kinds that a member in trouble writes up to a hundred times a second. */
const FREQUENT =
  /^etcd\.(?:request-stuck|write-refused|peer-unreachable|certificate-refused|cluster-mismatch|removed-member-refused|heartbeat-late)$/;

/** Keeps one of equal facts in a second. */
function isNews({ kind, data }: Said, at: Micros, memory: Map<string, unknown>): boolean {
  if (!FREQUENT.test(kind)) return true;
  const key = [
    kind,
    data.peer,
    data.how,
    data.problem,
    data.isClient,
    textOf(data, "url").replace(/:\d+$/, ""),
  ].join();
  const last = memory.get(key);
  if (typeof last === "number" && Math.abs(at - last) < SECOND) return false;
  memory.set(key, at);
  return true;
}

export const fact = (kind: string, data: Fields = {}): Said => ({ kind, data });

/** Links between an ID (`peer`), a URL and a name. `nameMembers` consumes them. */
export const IDENTITY = "etcd.identity";

/** A duration as Go prints it; 0 if it is none. */
export function durationOf(text: string): Micros {
  // Most are milliseconds, and a busy member writes very many.
  if (/^\d+(?:\.\d+)?ms$/.test(text)) return Math.round(Number.parseFloat(text) * 1_000);
  return parseTime(text) ?? 0;
}

/** The items of a list of zap, or of a text with commas or spaces. */
export function itemsOf(text: string, { fields }: Entry, field: string): string[] {
  const list = fields[field];
  return Array.isArray(list) ? list.map(String) : text.split(/[, ]+/).filter(Boolean);
}

/** Whether an etcd member wrote a fact. */
export const isOfEtcd = ({ kind }: Said): boolean => /^(?:etcd|raft)\./.test(kind);

/** Appends to the list of a key. */
export function append<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  lists.getOrInsert(key, []).push(item);
}

export const byTime = (a: Finding, b: Finding): number => a.at - b.at;

/** The units in which a member runs. */
export const isEtcdUnit = ({ kind, data }: Said): boolean =>
  kind === "systemd.unit" && ETCD_UNIT.test(textOf(data, "unit"));
