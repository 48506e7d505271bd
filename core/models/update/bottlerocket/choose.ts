import type { Micros } from "../../../kernel/index.js";
import type { Manifest, Update } from "./manifest.js";
import { compareReleases, isVersion } from "./version.js";
import { readyFrom, type WaveProfile } from "./waves.js";

/** What decides about a host's updates: its image, and its settings under `settings.updates`. */
export interface HostSettings {
  readonly version: string;
  readonly variant: string;
  readonly arch: string;
  /** From 0 to 2047, drawn at the first boot. */
  readonly seed: number;
  /** `latest`, or the only version to install, with or without a leading `v`. */
  readonly versionLock: string;
  readonly ignoreWaves: boolean;
  /** Default: `faithful`. */
  readonly profile?: WaveProfile;
}

/** Why a host doesn't update. */
export type UpdateRule =
  /** The host runs the newest version, or the one it is locked to. */
  | "up-to-date"
  /** Its turn comes later. */
  | "wave"
  /**
   * There is no update, or not the wanted one, for this variant and architecture up to
   * `max_version`.
   */
  | "not-published"
  /** `version-lock` is not a version. */
  | "invalid-version";

export type UpdateDecision =
  | { readonly allowed: true; readonly update: Update }
  | {
      readonly allowed: false;
      readonly rule: UpdateRule;
      /** Time since 1970; null if only a new manifest or setting can change the decision. */
      readonly earliest: Micros | null;
    };

/**
 * Decides which update a host installs, as Bottlerocket's updater does. A chosen version also waits
 * for its wave.
 *
 * @param epoch - time since 1970
 * @param image - version that the operator chose (`--image`); null to follow the settings
 */
export function chooseUpdate(
  manifest: Manifest,
  host: HostSettings,
  epoch: Micros,
  image: string | null = null,
): UpdateDecision {
  const wanted = wantedUpdates(manifest, host, image);
  if (typeof wanted === "string") return { allowed: false, rule: wanted, earliest: null };
  const from = ({ waves }: Update): Micros =>
    (host.ignoreWaves ? null : readyFrom(waves, host.seed, host.profile)) ??
    Number.NEGATIVE_INFINITY;
  const update = wanted.find((candidate) => from(candidate) <= epoch);
  if (update !== undefined) return { allowed: true, update };
  return { allowed: false, rule: "wave", earliest: Math.min(...wanted.map(from)) };
}

/**
 * Returns the updates that the host would install if it were their turn, or the rule that excludes
 * all.
 */
function wantedUpdates(
  manifest: Manifest,
  host: HostSettings,
  image: string | null,
): readonly Update[] | UpdateRule {
  const published = publishedUpdates(manifest, host);
  if (image === null && host.versionLock === "latest") {
    const changes = published.filter((update) => isChange(host.version, update));
    if (changes.length > 0) return changes;
    return published.length > 0 ? "up-to-date" : "not-published";
  }
  const version = image ?? host.versionLock.replace(/^v/, "");
  if (!isVersion(version)) return "invalid-version";
  if (image === null && version === host.version) return "up-to-date";
  const chosen = published.filter((update) => update.version === version);
  return chosen.length > 0 ? chosen : "not-published";
}

/** A host above `max_version` runs a withdrawn version, so it moves down. */
function isChange(running: string, { version, maxVersion }: Update): boolean {
  return compareReleases(running, version) < 0 || compareReleases(running, maxVersion) > 0;
}

/**
 * Returns the updates for the host's variant and architecture up to `max_version`, newest first.
 */
export function publishedUpdates(manifest: Manifest, { variant, arch }: HostSettings): Update[] {
  return manifest.updates
    .filter((update) => update.variant === variant && update.arch === arch)
    .filter((update) => compareReleases(update.version, update.maxVersion) <= 0)
    .sort((a, b) => compareReleases(b.version, a.version));
}
