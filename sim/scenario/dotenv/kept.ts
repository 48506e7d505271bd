/**
 * The private store. It keeps the secrets that are in no file of variables, such as a value of `--env`, so that a printed command still
 * runs. A reference ends in a hash of its value, so an old command keeps its value after a check with another one.
 */
import { scryptSync } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Parsed } from "../../../core/kernel/index.js";
import { cacheFolder, replaceFile } from "../../cache/index.js";
import { failedIn } from "../file-error.js";
import { referenceTo, Secrets } from "./secrets.js";

/** The prefix of the references. */
export const KEPT = "KEPT";

/** Its group is the key of a value, such as `API_TOKEN_3fa09c`. It may be that of a word or a form of the value. */
const REFERENCE = /\$\{KEPT\d*_(\w+_[0-9a-f]{6})[\w.-]*\}/g;

const keys = new Map<string, string>();

/** The hash is slow, because a weak password could be guessed from it. It is the same on each machine, because a command must repeat its log. */
function keyOf(name: string, value: string): string {
  const known = `${name}=${value}`;
  return keys.getOrInsertComputed(
    known,
    () => `${name}_${scryptSync(value, `orrery ${name}`, 3).toString("hex")}`,
  );
}

const nameOf = (key: string): string => key.slice(0, key.lastIndexOf("_"));

/** The variable that gives a value to a machine which has not kept it. */
const variableOf = (key: string): string => `${KEPT}_${nameOf(key)}`;

export const keptPathOf = (key: string): string => join(cacheFolder("logins", "values"), key);

const contentOf = (path: string): string | undefined =>
  existsSync(path) ? readFileSync(path, "utf8") : undefined;

/** Stores a value, and returns its reference. @param name - of its variable, header or field */
export function keep(name: string, value: string): string {
  const key = keyOf(
    name.replace(/\W+/g, "_").replace(/^_|_$/g, "").toUpperCase().slice(-60) || "VALUE",
    value,
  );
  const path = keptPathOf(key);
  if (contentOf(path) !== value) replaceFile(path, value, 0o600);
  return referenceTo(KEPT, key);
}

/** The keys of the references in a text, each once. */
export const keptKeysIn = (text: string): string[] => [
  ...new Set(Array.from(text.matchAll(REFERENCE), ([, key = ""]) => key)),
];

/** The very value that a run has had. @param elsewhere - where the main thread has it, if the cache is only temporary */
export function readKept(
  key: string,
  elsewhere: readonly string[],
): Parsed<{ path: string; value: string }> {
  const given = process.env[variableOf(key)];
  if (given && keyOf(nameOf(key), given) === key) keep(nameOf(key), given);
  for (const path of [
    keptPathOf(key),
    ...elsewhere.filter((each) => each.endsWith(join("values", key))),
  ]) {
    const value = contentOf(path);
    if (value !== undefined) return { ok: true, value: { path, value }, warnings: [] };
  }
  return missing(key);
}

function missing(key: string): Parsed<never> {
  const advice = `Only the machine that was given a secret keeps it. Put the value into the variable ${variableOf(key)}, or run the original check here once.`;
  return failedIn(
    referenceTo(KEPT, key),
    "a secret that this machine has not kept",
    "its value",
    advice,
    "E_PROGRAM",
  );
}

/** Replaces the references in an option. Unlike a log, an option also takes another value from the variable. */
export function revealKept(text: string): Parsed<string> {
  const values: Record<string, string> = {};
  for (const key of keptKeysIn(text)) {
    // CI sets a secret that it does not have to the empty text.
    const value = contentOf(keptPathOf(key)) ?? (process.env[variableOf(key)] || undefined);
    if (value === undefined) return missing(key);
    values[key] = value;
  }
  const secrets = new Secrets([{ prefix: KEPT, values }]);
  return { ok: true, value: secrets.reveal(text), warnings: [] };
}

/** `revealKept` that leaves a text as it is if a value is missing. */
export function withKeptValues(text: string): string {
  const revealed = revealKept(text);
  return revealed.ok ? revealed.value : text;
}
