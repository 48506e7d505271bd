import { scryptSync } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import type { Parsed } from "../../../core/kernel/index.js";
import { failedIn } from "../file-error.js";
import type { Scenario } from "../scenario.js";
import { type DotenvScope, readComposeDotenv } from "./compose.js";
import { KEPT, keptKeysIn, readKept, withKeptValues } from "./kept.js";
import { KUBERNETES_SECRET, secretsInFile } from "./manifests.js";
import { readDotenv, type Variables } from "./read.js";
import { referenceTo, Secrets } from "./secrets.js";
import { secretsOfVariant, variantsIn } from "./variants.js";

/** What a scenario knows of a `.env`. */
export type DotenvSpec = NonNullable<NonNullable<Scenario["procfile"]>["dotenv"]>[number];

interface LoadedDotenv {
  /** Absolute. */
  readonly path: string;
  readonly values: Variables;
  /** The run had other values. */
  readonly isSubstitute?: true;
}

/** The files that this thread has read. */
const loaded = new Map<string, LoadedDotenv>();
const hashes = new Map<string, string>();
const NO_FILES: readonly DotenvSpec[] = [];
const secrets = new WeakMap<object, Secrets>();

/** The prefix of the references to the secrets of a Compose file. */
const SECRET = "SECRET";
/** How the prefix of a variant of `.env` begins, as in `ENV_LOCAL`. */
const VARIANT = "ENV_";
/** Docker's limit for a secret. */
const SECRET_LENGTH_MAX = 512_000;

/** How the prefixes of a next version begin. */
const NEXT = "NEXT_";

const kindOf = ({ prefix }: DotenvSpec): string => prefix.replace(NEXT, "");

/** Gives the secrets of a next version prefixes of their own, in the files' descriptions and in all references of the value. */
export function withNextSecrets<Value>(
  value: Value,
  specs: readonly DotenvSpec[],
): [value: Value, specs: DotenvSpec[]] {
  const prefixes = specs.map(({ prefix }) => prefix).join("|");
  const reference = new RegExp(`\\$\\{(?=(?:${prefixes})\\d*_)`, "g");
  const renamed = specs.map((spec) => ({ ...spec, prefix: NEXT + spec.prefix }));
  if (specs.length === 0) return [value, []];
  return JSON.parse(JSON.stringify([value, renamed]).replace(reference, `$&${NEXT}`));
}

const keyOf = ({ module, hash }: DotenvSpec): string => `${hash} ${module}`;

/** One slow hash of all values, so that none can be guessed alone. The names are the salt, because a command must repeat its log. */
function hashOf(values: Variables): string {
  const names = Object.keys(values).sort();
  const text = JSON.stringify(values, names);
  return hashes.getOrInsertComputed(text, () =>
    scryptSync(text, `orrery ${names}`, 16).toString("hex"),
  );
}

/** Describes values that were read from a file, and keeps them for this thread. */
export function keepDotenv(path: string, prefix: string, values: Variables): DotenvSpec {
  const names = Object.keys(values);
  const spec = {
    module: relative(".", path),
    prefix,
    names,
    hash: hashOf(values),
  };
  loaded.set(keyOf(spec), { path: resolve(path), values });
  return spec;
}

/** Whether the whole file is one value. */
const isSecretFile = (spec: DotenvSpec): boolean => kindOf(spec) === SECRET;

/** `keepDotenv` for a file that is a secret as a whole. */
export const keepSecretFile = (path: string, name: string): DotenvSpec =>
  keepDotenv(path, SECRET, { [name]: contentOf(path) });

const isVariant = ({ prefix }: DotenvSpec): boolean => prefix.startsWith(VARIANT);

/** Whether programs read the file themselves, so that its values are only needed to mask them. */
export const isOnlyMasked = (spec: DotenvSpec): boolean => isSecretFile(spec) || isVariant(spec);

/** `keepDotenv` for `.env.local` and the other variants of `.env` in these folders. */
export function keepVariants(folders: readonly string[]): DotenvSpec[] {
  const specs: DotenvSpec[] = [];
  for (const folder of new Set(folders)) {
    for (const name of variantsIn(folder)) {
      const path = join(folder, name);
      const values = secretsOfVariant(path);
      if (Object.keys(values).length === 0) continue;
      // A prefix has no digits, because those count words.
      let prefix = VARIANT + name.toUpperCase().replace(/^\.ENV|[^A-Z]/g, "");
      while (specs.some((spec) => spec.prefix === prefix)) prefix += "X";
      specs.push(keepDotenv(path, prefix, values));
    }
  }
  return specs;
}

/** Empty if it cannot be read, because then no program can read it either. */
function contentOf(path: string): string {
  try {
    return readFileSync(path, "utf8").slice(0, SECRET_LENGTH_MAX).trim();
  } catch {
    return "";
  }
}

/** A scenario, or those of its parts that are known so far. */
type Referring = Pick<Scenario, "procfile" | "pods"> & {
  readonly programs?: readonly object[] | undefined;
  readonly workload?: object | undefined;
};

const specsByScenario = new WeakMap<Referring, readonly DotenvSpec[]>();

/** A kept value is a file of its own, and its reference says all about it. */
const keptSpecOf = (key: string): DotenvSpec => ({
  module: referenceTo(KEPT, key),
  prefix: KEPT,
  names: [key],
  hash: "",
});

/** The files whose values a scenario refers to, with those of the private store. */
export function dotenvsOf(scenario: Referring): readonly DotenvSpec[] {
  const files = scenario.procfile?.dotenv ?? scenario.pods?.dotenv ?? NO_FILES;
  if ((scenario.programs ?? scenario.workload) === undefined) return files;
  let specs = specsByScenario.get(scenario);
  if (specs === undefined) {
    const kept = keptKeysIn(JSON.stringify(scenario)).sort().map(keptSpecOf);
    specs = kept.length === 0 ? files : [...files, ...kept];
    specsByScenario.set(scenario, specs);
  }
  return specs;
}

function loadKept(spec: DotenvSpec, elsewhere: readonly string[]): Parsed<unknown> {
  const key = spec.names.join();
  const read = readKept(key, elsewhere);
  if (read.ok)
    loaded.set(keyOf(spec), { path: read.value.path, values: { [key]: read.value.value } });
  return read;
}

/** Reads the values of a scenario again, and returns the paths of their files. @param elsewhere - more paths to try */
export function loadDotenvs(
  scenario: Referring,
  elsewhere: (spec: DotenvSpec) => readonly string[] = () => [],
): Parsed<string[]> {
  const specs = dotenvsOf(scenario);
  // The other files may use these values.
  for (const spec of specs) {
    if (spec.prefix !== KEPT || loaded.has(keyOf(spec))) continue;
    const read = loadKept(spec, elsewhere(spec));
    if (!read.ok) return read;
  }
  for (const spec of specs) {
    const known = loaded.get(keyOf(spec));
    if (known !== undefined && (!known.isSubstitute || isOptional(spec, scenario))) continue;
    const paths = [spec.module, ...elsewhere(spec)].filter((path) => existsSync(path));
    const file = paths
      .map((path) => readNames(path, spec, specs.slice(0, specs.indexOf(spec))))
      .find(({ values }) => hashOf(values) === spec.hash);
    if (file !== undefined) loaded.set(keyOf(spec), file);
    else if (isOptional(spec, scenario)) loaded.set(keyOf(spec), substituteFor(spec, paths));
    else return refusal(spec, paths[0]);
  }
  return { ok: true, value: specs.map((spec) => loadedDotenv(spec).path), warnings: [] };
}

/** A variant is seldom committed, so other machines lack it. Only a run whose requests refer to its values needs it. */
const isOptional = (spec: DotenvSpec, scenario: object): boolean =>
  isVariant(spec) && !JSON.stringify(scenario).includes(`\${${spec.prefix}_`);

/** Programs read this machine's own variant, if it has one, so those values must be masked. */
function substituteFor({ module }: DotenvSpec, paths: readonly string[]): LoadedDotenv {
  const path = resolve(paths.findLast((each) => basename(each) === basename(module)) ?? module);
  return { path, values: secretsOfVariant(path), isSubstitute: true };
}

/**
 * What the values of a file in the syntax of Compose may use. Its description has that, with references in place of secrets. So a log
 * of 0.5.0, in which a file could use only `.env` and `--env`, keeps its reading.
 *
 * @param before - the files that are read before it. If the first is `.env`, it may use those values too
 */
export function scopeOf(
  { compose, earlier, is_raw: isRaw }: Pick<DotenvSpec, "compose" | "earlier" | "is_raw">,
  before: readonly DotenvSpec[],
): DotenvScope {
  const known = new Secrets(
    before.map((spec) => ({ prefix: spec.prefix, values: loadedDotenv(spec).values })),
  );
  const revealed = (variables: Variables = {}): Variables =>
    Object.fromEntries(
      Object.entries(variables).map(([name, text]) => [name, withKeptValues(known.reveal(text))]),
    );
  const [first] = before;
  const ofDotenv = first && kindOf(first) === "DOTENV" ? loadedDotenv(first).values : {};
  return { outer: { ...ofDotenv, ...revealed(compose) }, earlier: revealed(earlier), isRaw };
}

function readNames(path: string, spec: DotenvSpec, before: readonly DotenvSpec[]): LoadedDotenv {
  const { names, compose } = spec;
  if (isSecretFile(spec))
    return { path: resolve(path), values: { [names.join()]: contentOf(path) } };
  if (isVariant(spec)) return { path: resolve(path), values: secretsOfVariant(path) };
  if (kindOf(spec) === KUBERNETES_SECRET)
    return { path: resolve(path), values: secretsInFile(path) };
  const own = before.filter(
    ({ prefix }) => prefix.startsWith(NEXT) === spec.prefix.startsWith(NEXT),
  );
  const read = compose ? readComposeDotenv(path, scopeOf(spec, own)) : readDotenv(path);
  const entries = Object.entries(read.ok ? read.value : {}).filter(([name]) =>
    names.includes(name),
  );
  return { path: resolve(path), values: Object.fromEntries(entries) };
}

function refusal(spec: DotenvSpec, other: string | undefined): Parsed<never> {
  const { module, names } = spec;
  const found = other === undefined ? "no such file" : "other values";
  const expected = `the run's values of ${names.join(", ")}`;
  const advice =
    isOnlyMasked(spec) || kindOf(spec) === KUBERNETES_SECRET
      ? `Logs have only the name of a secret. Put the run's file at ${module}.`
      : "Logs and queues have only the names. Put the run's .env here, or beside the log.";
  return failedIn(other ?? module, found, expected, advice, "E_PROGRAM");
}

/** @throws Error if this thread has not read it */
export function loadedDotenv(spec: DotenvSpec): LoadedDotenv {
  if (spec.prefix === KEPT && !loaded.has(keyOf(spec))) loadKept(spec, []);
  const file = loaded.get(keyOf(spec));
  if (file !== undefined) return file;
  throw new Error(`${spec.module} is not loaded; call \`await loadPlugins(scenario)\` first`);
}

/** The values behind the references of a scenario. Logs up to 0.4.0 have no references. @throws as `loadedDotenv` */
export function secretsOf(scenario: Referring): Secrets {
  const specs = dotenvsOf(scenario);
  return secrets.getOrInsertComputed(specs, () => secretsOfFiles(specs));
}

/** A thread gets a new copy of the scenario for each run, and deriving the forms of many values takes time. */
let latest: { readonly key: string; readonly secrets: Secrets } | undefined;

export function secretsOfFiles(specs: readonly DotenvSpec[]): Secrets {
  const key = JSON.stringify(specs);
  if (latest?.key !== key)
    latest = {
      key,
      secrets: new Secrets(
        specs.map((spec) => ({ ...spec, ...loadedDotenv(spec) })),
        { showsCommon: true },
      ),
    };
  return latest.secrets;
}
