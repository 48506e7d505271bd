import * as fc from "fast-check";

/** The number of hosts, their zones, and how they find each other. */
export interface Topology {
  readonly hosts: number;
  /** Number of etcd members, at most `hosts`. The other hosts run etcd as a proxy. */
  readonly members: number;
  /** Number of zones. The hosts are spread over them in turn. */
  readonly zones: number;
  /** `static`: every host is a member and has a list of all members. `discovery`: they use a discovery token. */
  readonly bootstrap: "discovery" | "static";
}

/** Maximum number of hosts in a generated topology. */
export const HOSTS_MAX = 7;

/**
 * Generates topologies of one to seven hosts, which shrink towards a single member.
 *
 * ```ts
 * fc.property(topologies(), ({ hosts, members }) => members <= hosts);
 * ```
 */
export function topologies(): fc.Arbitrary<Topology> {
  return fc
    .record({
      hosts: fc.integer({ min: 1, max: HOSTS_MAX }),
      proxies: fc.integer({ min: 0, max: 2 }),
      zones: fc.integer({ min: 1, max: 3 }),
      bootstrap: fc.constantFrom("static" as const, "discovery" as const),
    })
    .map(({ hosts, proxies, zones, bootstrap }) => ({
      hosts,
      members: bootstrap === "static" ? hosts : Math.max(1, hosts - proxies),
      zones,
      bootstrap,
    }));
}
