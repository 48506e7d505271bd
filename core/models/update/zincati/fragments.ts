import { parse, TomlError } from "smol-toml";
import type { ZincatiSettings } from "./settings.js";

/** Zincati's directories. Of two fragments with one name, that in the later directory counts. */
const FRAGMENT = /^\/(?:usr\/lib|run|etc)\/zincati\/config\.d\/([^./][^/]*\.toml)$/;

/** Whether Zincati reads the file at this path. */
export const isFragment = (path: string): boolean => FRAGMENT.test(path);

/** The keys that Zincati knows, with their types (src/config/fragments.rs). It ignores all others. */
const KEYS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    agent: "table",
    "agent.timing": "table",
    "agent.timing.steady_interval_secs": "number",
    cincinnati: "table",
    "cincinnati.base_url": "string",
    identity: "table",
    "identity.group": "string",
    "identity.node_uuid": "string",
    "identity.rollout_wariness": "number",
    updates: "table",
    "updates.allow_downgrade": "boolean",
    "updates.enabled": "boolean",
    "updates.strategy": "string",
    "updates.fleet_lock": "table",
    "updates.fleet_lock.base_url": "string",
    "updates.periodic": "table",
    "updates.periodic.time_zone": "string",
    "updates.periodic.window": "windows",
  }),
);

/** The fragments of a host, merged. */
export type ReadFragments =
  | {
      readonly ok: true;
      readonly settings: ZincatiSettings;
      /** Keys that Zincati doesn't know. */
      readonly ignored: readonly { readonly path: string; readonly key: string }[];
    }
  /** Zincati doesn't start. */
  | { readonly ok: false; readonly path: string; readonly error: string };

type Table = Record<string, unknown>;

/**
 * Merges the fragments among a host's files in the order of their names. A later value wins, but windows add up.
 *
 * @param files - paths and texts
 */
export function readFragments(files: Iterable<readonly [string, string]>): ReadFragments {
  const byName = new Map<string, readonly [string, string]>();
  for (const file of files) {
    const name = FRAGMENT.exec(file[0])?.[1];
    if (name !== undefined && !byName.get(name)?.[0].startsWith("/etc/")) byName.set(name, file);
  }
  const settings: Table = {};
  const ignored: { path: string; key: string }[] = [];
  for (const [, [path, text]] of [...byName].sort(([left], [right]) => (left < right ? -1 : 1))) {
    let error: string | null;
    try {
      error = add(settings, parse(text), "", (key) => ignored.push({ path, key }));
    } catch (thrown) {
      if (!(thrown instanceof TomlError)) throw thrown;
      error = `line ${thrown.line}: ${thrown.message.split("\n")[0]}`;
    }
    if (error !== null) return { ok: false, path, error: `failed to parse ${path}: ${error}` };
  }
  return { ok: true, settings, ignored };
}

/** Returns the first value of a wrong type, in words, or null. */
function add(
  into: Table,
  table: Table,
  prefix: string,
  ignore: (key: string) => void,
): string | null {
  for (const [name, value] of Object.entries(table)) {
    const key = prefix + name;
    const type = KEYS.get(key);
    if (type === undefined) ignore(key);
    else if (type === "windows") {
      if (!Array.isArray(value) || !value.every(isWindow)) {
        return `each [[${key}]] needs days, start_time and length_minutes`;
      }
      into[name] = [...((into[name] ?? []) as unknown[]), ...value];
    } else if (type !== (isTable(value) ? "table" : typeof value)) return `${key} is not a ${type}`;
    else if (!isTable(value)) into[name] = value;
    else {
      into[name] ??= {};
      const error = add(into[name] as Table, value, `${key}.`, ignore);
      if (error !== null) return error;
    }
  }
  return null;
}

const isTable = (value: unknown): value is Table =>
  typeof value === "object" && value !== null && !Array.isArray(value);

function isWindow(value: unknown): boolean {
  if (!isTable(value)) return false;
  const { days, start_time: start, length_minutes: length } = value;
  const hasDays = Array.isArray(days) && days.every((day) => typeof day === "string");
  return hasDays && typeof start === "string" && Number.isInteger(length) && Number(length) >= 0;
}
