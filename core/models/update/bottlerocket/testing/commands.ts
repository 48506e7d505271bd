import type { Micros } from "../../../../kernel/index.js";
import { type HostSettings, publishedUpdates } from "../choose.js";
import type { Manifest, Update, WaveStart } from "../manifest.js";
import { type ImageName, isImage } from "../publish.js";
import { readyFrom, type WaveProfile } from "../waves.js";

/** `updata set-max-version`: changes all updates, of every variant. */
export function setMaxVersion(manifest: Manifest, maxVersion: string): Manifest {
  return { ...manifest, updates: manifest.updates.map((update) => ({ ...update, maxVersion })) };
}

/** `updata remove-update`. The others keep their `maxVersion`. */
export function removeUpdate(manifest: Manifest, image: ImageName): Manifest {
  return { ...manifest, updates: manifest.updates.filter((update) => !isImage(update, image)) };
}

/**
 * Returns the updates that `check-update --all` lists, newest first. The host may run one of them.
 */
export function availableUpdates(manifest: Manifest, host: HostSettings, epoch: Micros): Update[] {
  const ready = ({ waves }: Update) =>
    host.ignoreWaves || isReady(waves, host.seed, epoch, host.profile);
  return publishedUpdates(manifest, host).filter(ready);
}

export function isReady(
  waves: readonly WaveStart[],
  seed: number,
  epoch: Micros,
  profile: WaveProfile = "faithful",
): boolean {
  return epoch >= (readyFrom(waves, seed, profile) ?? Number.NEGATIVE_INFINITY);
}
