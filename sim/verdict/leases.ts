import type { Micros } from "../../core/kernel/index.js";
import type { ConcludedRun } from "./concluded-run.js";

/**
 * Since when the time of a cluster's leases has certainly been running. A new leader starts each lease anew and adds its own election
 * timeout, also after a planned reboot or a transfer. Without a leader nothing expires.
 */
export function leasesRunSince(
  { hosts, clocks, at, faultsUntil }: ConcludedRun,
  cluster: string,
): Micros {
  const starts = hosts.flatMap(({ member, slept = 0 }, node) => {
    const clock = clocks[node];
    if (member?.run?.node.role !== "leader" || clock === undefined) return [];
    if (member.run.clusterId !== cluster) return [];
    const now = clock.read(at) - slept;
    const extended =
      (member.run.electedAt ?? now) + member.config.electionTicks * member.config.tick;
    return [at + clock.trueDelay(extended - now)];
  });
  return starts.length === 0 ? at : Math.max(faultsUntil, ...starts);
}
