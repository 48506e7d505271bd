import { type GoJson, readWholeGoJson, toBytes } from "../../../../text/go/index.js";
import type { Manifest, ManifestResult, Migration, Update, WaveStart } from "../manifest.js";
import { isVersion } from "../version.js";
import { formatInstant, parseInstant } from "./instant-text.js";

/**
 * Reads `manifest.json` as Bottlerocket's updater does: unknown fields are skipped, missing and
 * repeated ones refused, and an object may be written as a list of its fields.
 */
export function parseManifest(text: string): ManifestResult {
  const json = readWholeGoJson(toBytes(text));
  if (json === null) return { ok: false, error: "the manifest is not JSON" };
  try {
    const [updates, migrations] = fieldsOf(json, "manifest", ["updates", "migrations"]);
    return {
      ok: true,
      manifest: {
        updates: itemsOf(updates, "updates").map(readUpdate),
        migrations: readMigrations(migrations),
      },
    };
  } catch (error) {
    if (error instanceof Refused) return { ok: false, error: error.message };
    throw error;
  }
}

/** Writes a manifest as `updata` does. */
export function formatManifest({ updates, migrations }: Manifest): string {
  const keyed = migrations.map(({ from, to, run }) => [`(${from}, ${to})`, run] as const);
  const written = {
    updates: updates.map(({ variant, arch, version, maxVersion, waves, images }) => ({
      variant,
      arch,
      version,
      max_version: maxVersion,
      waves: Object.fromEntries(waves.map(({ seed, at }) => [seed, formatInstant(at)])),
      images: { boot: images.boot, root: images.root, hash: images.hash },
    })),
    migrations: Object.fromEntries(keyed.sort(([a], [b]) => (a < b ? -1 : 1))),
  };
  return JSON.stringify(written, null, 2);
}

/** Ends the parsing of a manifest that the updater refuses. */
class Refused extends Error {}

function readUpdate(json: GoJson): Update {
  const names = ["variant", "arch", "version", "max_version", "waves", "images"] as const;
  const [variant, arch, version, maxVersion, waves, images] = fieldsOf(json, "update", names);
  const [boot, root, hash] = fieldsOf(images, "images", ["boot", "root", "hash"]);
  return {
    variant: textOf(variant, "variant"),
    arch: textOf(arch, "arch"),
    version: versionOf(textOf(version, "version")),
    maxVersion: versionOf(textOf(maxVersion, "max_version")),
    waves: readWaves(waves),
    images: { boot: textOf(boot, "boot"), root: textOf(root, "root"), hash: textOf(hash, "hash") },
  };
}

const SEED = /^\+?[0-9]+$/;
const SEED_MAX = 0xffff_ffff;

function readWaves(json: GoJson | undefined): WaveStart[] {
  const waves = entriesOf(json, "waves").map(([key, value]): WaveStart => {
    const seed = SEED.test(key) ? Number(key) : Number.POSITIVE_INFINITY;
    if (seed > SEED_MAX) throw new Refused(`a wave's seed is not a number: "${key}"`);
    const at = parseInstant(textOf(value, "wave"));
    if (at === null) throw new Refused(`wave ${seed} has no valid time`);
    return { seed, at };
  });
  waves.sort((a, b) => a.seed - b.seed);
  const twice = waves.find(({ seed }, i) => waves[i + 1]?.seed === seed);
  if (twice !== undefined) throw new Refused(`two waves have the seed ${twice.seed}`);
  return waves;
}

/** The versions may have text around them. */
const TRANSITION = /\(([^ ,]+), *([^ ,]+)\)/;

function readMigrations(json: GoJson | undefined): Migration[] {
  const seen = new Set<string>();
  return entriesOf(json, "migrations").map(([key, value]) => {
    const run = itemsOf(value, "migration").map((item) => textOf(item, "migration"));
    const [, from = "", to = ""] = TRANSITION.exec(key) ?? [];
    const transition = `(${versionOf(from)}, ${versionOf(to)})`;
    if (seen.has(transition)) throw new Refused(`migration ${transition} is there twice`);
    seen.add(transition);
    return { from, to, run };
  });
}

function versionOf(text: string): string {
  if (!isVersion(text)) throw new Refused(`not a version: "${text}"`);
  return text;
}

function textOf(json: GoJson | undefined, name: string): string {
  if (json?.type !== "string") throw new Refused(`${name} must be a string`);
  return json.value;
}

function itemsOf(json: GoJson | undefined, name: string): readonly GoJson[] {
  if (json?.type !== "array") throw new Refused(`${name} must be a list`);
  return json.items;
}

function entriesOf(json: GoJson | undefined, name: string): readonly (readonly [string, GoJson])[] {
  if (json?.type !== "object") throw new Refused(`${name} must be an object`);
  return json.entries;
}

/** Returns the values of the fields in the order of `names`. */
function fieldsOf(json: GoJson | undefined, what: string, names: readonly string[]): GoJson[] {
  if (json?.type === "array" && json.items.length === names.length) return [...json.items];
  const entries = entriesOf(json, what);
  return names.map((name) => {
    const [found, repeated] = entries.filter(([key]) => key === name);
    if (found === undefined) throw new Refused(`${what} has no ${name}`);
    if (repeated !== undefined) throw new Refused(`${what} has two fields ${name}`);
    return found[1];
  });
}
