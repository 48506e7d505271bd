import type { HostState } from "../../host/index.js";

/** Id of the etcd cluster on a host's disk. */
export function clusterIdOf(host: HostState | undefined): string | null {
  return host?.member?.disk.durable.identity?.clusterId ?? null;
}
