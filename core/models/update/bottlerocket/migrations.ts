import type { Manifest } from "./manifest.js";
import { compareReleases } from "./version.js";

export type MigrationPlan =
  | { readonly ok: true; readonly run: readonly string[] }
  | { readonly ok: false; readonly error: string };

/**
 * Returns the migrations between two versions, in the order in which they run. Down to an older
 * version, they are those of the way up, reversed.
 *
 * As in the real updater, each step takes the highest version it can reach and never turns back. So
 * it may find no way although there is one.
 */
export function findMigrations(manifest: Manifest, from: string, to: string): MigrationPlan {
  const down = compareReleases(from, to) > 0;
  const [lower, higher] = down ? [to, from] : [from, to];
  const run: string[] = [];
  const visited = new Set<string>();
  for (let version = lower; version !== higher;) {
    const [step] = manifest.migrations
      .filter((migration) => migration.from === version)
      .filter((migration) => compareReleases(migration.to, higher) <= 0)
      .sort((a, b) => compareReleases(b.to, a.to));
    // The real updater would go around a circle forever.
    if (step === undefined || visited.has(version)) {
      return { ok: false, error: `no migration leads from ${version} to ${higher}` };
    }
    visited.add(version);
    run.push(...step.run);
    version = step.to;
  }
  return { ok: true, run: down ? run.reverse() : run };
}
