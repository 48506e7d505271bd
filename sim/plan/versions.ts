import { needsUpdate } from "../../core/rules/policy/index.js";
import type { RolloutRequest } from "./request.js";

/**
 * The OS that a release is for, if the hosts have several. A version names none, so it is the one with the nearest major version,
 * and then with the most hosts.
 */
export function osOfRelease({ inventory, version: release }: RolloutRequest): string | undefined {
  if (release === "") return undefined;
  const major = (version: string | null): number => Number(/\d+/.exec(version ?? "")?.[0]);
  const systems = new Map<string, { readonly distance: number; readonly hosts: number }>();
  for (const { os, version } of inventory.hosts) {
    if (os === undefined) continue;
    const { distance = Number.MAX_VALUE, hosts = 0 } = systems.get(os) ?? {};
    const own = Math.abs(major(version) - major(release));
    // biome-ignore lint/complexity/useMathMinMax: a version without a number gives NaN, which must not win
    systems.set(os, { distance: own < distance ? own : distance, hosts: hosts + 1 });
  }
  return [...systems].sort(([, a], [, b]) => a.distance - b.distance || b.hosts - a.hosts)[0]?.[0];
}

/** Whether each host needs the release. Clusters have few versions, so each is compared once. */
export function needsOf(
  hosts: readonly {
    readonly version: string | null;
    readonly hasOtherOs?: boolean;
    readonly isDue?: boolean;
  }[],
  release: string,
): boolean[] {
  const known = new Map<string | null, boolean>();
  return hosts.map(({ hasOtherOs, isDue, version }) => {
    if (hasOtherOs) return false;
    if (isDue !== undefined) return isDue;
    return known.getOrInsertComputed(version, () => needsUpdate(version, release));
  });
}
