import { readYaml, YamlError, type YamlNode } from "../cloudconfig/index.js";
import {
  formatPath,
  type IgnitionConfig,
  isRefusal,
  type KeyPath,
  type Message,
} from "./config.js";
import { locate } from "./locate.js";
import { findDuplicates } from "./merge.js";
import { ignitionShapes, NEWEST_MINOR, type Shapes, type Struct } from "./shapes.js";
import { validateConfig } from "./validate.js";

/** A config, and what Ignition or Butane says about it. */
export interface ReadConfig {
  /** Null if it is refused. */
  readonly config: IgnitionConfig | null;
  readonly messages: readonly Message[];
  /** The text's tree, for positions. Null if it has none. */
  readonly root: YamlNode | null;
  /** Returns where a value of `config` is written in the text. */
  readonly origin: (path: KeyPath) => KeyPath;
}

/** Ignition's message for a version that it doesn't know. */
export const UNSUPPORTED = "unsupported config version";

/** Whether a text is meant as an Ignition config. */
export const isIgnition = (text: string): boolean =>
  /^\uFEFF?\s*\{/.test(text) && /"ignition"\s*:\s*\{/.test(text);

/** Whether a text is an Ignition config of specification 1 or 2, which Container Linux had. */
export const isOldIgnition = (text: string): boolean =>
  /^\uFEFF?\s*\{/.test(text) && /"version"\s*:\s*"2\.\d|"ignitionVersion"\s*:/.test(text);

/**
 * Reads an Ignition config as `ignition-validate` does.
 *
 * @param only - the only minor version to accept; by default all stable ones
 */
export function parseIgnition(text: string, only?: number): ReadConfig {
  const root = treeOf(text);
  const result = (config: IgnitionConfig | null, messages: readonly Message[]): ReadConfig => ({
    config: messages.some(isRefusal) ? null : config,
    messages: locate(messages, root),
    root,
    origin: (path) => path,
  });
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return result(null, [syntaxError(text, String(error))]);
  }
  const stub = decode(ignitionShapes(only ?? NEWEST_MINOR), json);
  if (stub.errors.length > 0) return result(null, stub.errors);
  const { version = "" } = stub.config.ignition ?? {};
  const minor = Number(/^3\.(\d)\.0$/.exec(version)?.[1]);
  if (only === undefined ? !(minor <= NEWEST_MINOR) : minor !== only) {
    const problem = isSemver(version) ? UNSUPPORTED : "invalid config version (couldn't parse)";
    return result(null, [{ severity: "error", path: ["ignition", "version"], text: problem }]);
  }
  const shapes = ignitionShapes(minor);
  const { config, unused } = decode(shapes, json);
  const messages = [...validateConfig(config, minor), ...findDuplicates(shapes, config), ...unused];
  return result(config, messages);
}

/** Whether go-semver can read a version. */
export const isSemver = (version: string): boolean =>
  /^\d+\.\d+\.\d+(?:-[\da-z.-]*)?(?:\+[\da-z.-]*)?$/i.test(version);

/** JSON is YAML, whose parser knows positions. */
function treeOf(text: string): YamlNode | null {
  try {
    return readYaml(text).root;
  } catch (error) {
    if (error instanceof YamlError) return null;
    throw error;
  }
}

/** The wording of `JSON.parse` depends on the version of Node, so only its position is used. */
function syntaxError(text: string, error: string): Message {
  const position = /position (\d+)/.exec(error)?.[1];
  const why = text.startsWith("\uFEFF") ? ": it begins with a byte-order mark" : "";
  const problem = text === "" ? "not a config (empty)" : `invalid JSON${why}`;
  const message = { severity: "fatal", path: null, text: problem } as const;
  if (position === undefined) return message;
  const lines = text.slice(0, Number(position)).split("\n");
  return { ...message, line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}

/** Keeps the known keys, as Go's `json.Unmarshal` does: it ignores their case, and null. */
function decode(shapes: Shapes, json: unknown) {
  const errors: Message[] = [];
  const unused: Message[] = [];
  const mismatch = (found: unknown, type: string, path: KeyPath): undefined => {
    const kind = Array.isArray(found) ? "array" : typeof found;
    const text = `json: cannot unmarshal ${kind} into ${formatPath(path)} of type ${type}`;
    errors.push({ severity: "fatal", path, text });
  };
  const value = (found: unknown, type: string, path: KeyPath): unknown => {
    const fields = shapes.get(type);
    if (fields === undefined) {
      const fits = type === "int" ? Number.isInteger(found) : (typeof found).startsWith(type);
      return fits ? found : found === null ? "" : mismatch(found, type, path);
    }
    if (typeof found !== "object" || Array.isArray(found)) return mismatch(found, type, path);
    const result: Record<string, unknown> = {};
    for (const { key, isRequired } of fields) if (isRequired) result[key] = "";
    for (const [name, child] of Object.entries((found ?? {}) as Struct)) {
      const field = fields.find(({ key }) => key.toLowerCase() === name.toLowerCase());
      const at = [...path, name];
      if (field?.key !== name) {
        unused.push({
          severity: "warning",
          path: at,
          text: `unused key ${name}`,
          isAboutKey: true,
        });
      }
      if (field === undefined || child === null) continue;
      if (!field.isList) result[field.key] = value(child, field.type, at);
      else if (!Array.isArray(child)) mismatch(child, `[]${field.type}`, at);
      else result[field.key] = child.map((item, i) => value(item, field.type, [...at, i]));
    }
    return result;
  };
  return { config: (value(json, "Config", []) ?? {}) as IgnitionConfig, errors, unused };
}
