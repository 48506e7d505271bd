import type { Instant } from "./instant.js";
import { compareInstants } from "./instant.js";
import type { Images, Manifest, ManifestResult, Update, WaveStart } from "./manifest.js";
import { compareReleases } from "./version.js";
import { SEED_MAX } from "./waves.js";

/** Identifies an update. */
export interface ImageName {
  readonly variant: string;
  readonly arch: string;
  readonly version: string;
}

/** One row of a wave file. */
export interface WaveRow {
  /** Time after the start of the release, such as `4 hours`. */
  readonly startAfter: string;
  /**
   * Share of all hosts at the end of this wave, from 1 to 100. That of the last row has no effect.
   */
  readonly fleetPercentage: number;
}

/**
 * `updata add-update`. The new update's `maxVersion` replaces that of all others of its variant and
 * architecture. If it is null, it becomes the higher of the version and the `maxVersion` of the
 * manifest's first update, whatever that update is for.
 */
export function addUpdate(
  manifest: Manifest,
  image: ImageName & { readonly maxVersion: string | null; readonly images: Images },
): Manifest {
  const { variant, arch, version, images } = image;
  const first = manifest.updates[0]?.maxVersion ?? version;
  const maxVersion = image.maxVersion ?? (compareReleases(version, first) > 0 ? version : first);
  const updates = manifest.updates.map((update) =>
    update.variant === variant && update.arch === arch ? { ...update, maxVersion } : update,
  );
  const added: Update = { variant, arch, version, maxVersion, waves: [], images };
  return { ...manifest, updates: [...updates, added] };
}

/**
 * `updata set-waves`: replaces the waves of an update. Fails if the times of any update's waves are
 * not in ascending order.
 */
export function setWaves(
  manifest: Manifest,
  image: ImageName,
  start: Instant,
  rows: readonly WaveRow[],
): ManifestResult {
  const updates: Update[] = [];
  for (const update of manifest.updates) {
    if (!isImage(update, image)) {
      updates.push(update);
      continue;
    }
    const waves = wavesOf(start, rows);
    if (typeof waves === "string") return { ok: false, error: waves };
    updates.push({ ...update, waves });
  }
  if (!updates.every(({ waves }) => isAscending(waves))) {
    return { ok: false, error: "waves must start one after another, in the order of their shares" };
  }
  return { ok: true, manifest: { ...manifest, updates } };
}

export function isImage(update: Update, { variant, arch, version }: ImageName): boolean {
  return update.variant === variant && update.arch === arch && update.version === version;
}

/**
 * Returns the waves of a wave file, or an error. Each begins at the share that the row before it
 * has reached. After two rows with the same share, the later start replaces the earlier one.
 */
function wavesOf(start: Instant, rows: readonly WaveRow[]): readonly WaveStart[] | string {
  const waves = new Map<number, Instant>();
  let seed = 0;
  for (const { startAfter, fleetPercentage } of rows) {
    if (fleetPercentage < 1 || fleetPercentage > 100) {
      return `fleet_percentage must be from 1 to 100, not ${fleetPercentage}`;
    }
    const seconds = parseOffset(startAfter);
    if (seconds === null) {
      return `start_after must be a number of hours, days or weeks, such as "4 hours", not "${startAfter}"`;
    }
    waves.set(seed, { ...start, seconds: start.seconds + seconds });
    // In single precision, as in the real program.
    seed = Math.trunc(Math.fround(fleetPercentage / 100) * SEED_MAX);
  }
  return [...waves].map(([from, at]) => ({ seed: from, at })).sort((a, b) => a.seed - b.seed);
}

const OFFSET = /^\s*(?:in\s+)?\+?([0-9]+)\s+(hour|day|week)s?\s*$/;
const UNIT_SECONDS: Readonly<Record<string, number>> = { hour: 3_600, day: 86_400, week: 604_800 };
const COUNT_MAX = 0xffff_ffff;

/**
 * Returns seconds, or null. Minutes and dates are not accepted, although the project's own files
 * use them.
 */
function parseOffset(text: string): number | null {
  const [, count = "", unit = ""] = OFFSET.exec(text) ?? [];
  const seconds = UNIT_SECONDS[unit];
  return seconds === undefined || Number(count) > COUNT_MAX ? null : Number(count) * seconds;
}

function isAscending(waves: readonly WaveStart[]): boolean {
  return waves.every(({ at }, i) => {
    const next = waves[i + 1];
    return next === undefined || compareInstants(at, next.at) < 0;
  });
}
