import { type HostView, headerHosts, textOf } from "../../../core/view/index.js";
import { facts, type Timeline } from "../timeline/index.js";

/** The voters of an etcd cluster, by the names of their hosts. */
export interface Members {
  /** A member whose host never started it counts with its ID, unless the header has a host with its address. */
  readonly voters: readonly string[];
  /** Voters that run. They may still not reach each other. */
  readonly alive: readonly string[];
  /** How many voters a quorum needs. */
  readonly needed: number;
}

/**
 * Returns the voters of a cluster at a record.
 *
 * @param cluster - its ID; "" for the only one
 */
export function membersAt(timeline: Timeline, cluster: string, index: number): Members {
  const hosts = new Map<string, string>();
  const clusters = new Map<string, string>();
  const current = new Map<string, string>();
  const voters = new Set<string>();
  const gone = new Set<string>();
  const kinds = [
    "etcd.started",
    "etcd.member-added",
    "etcd.member-promoted",
    "etcd.member-removed",
  ] as const;
  for (const { kind, host, data, fields, index: at } of facts(timeline, kinds)) {
    if (at > index) break;
    const { member } = fields;
    if (kind === "etcd.started") {
      current.set(host, member);
      hosts.set(member, host);
      clusters.set(host, fields.cluster);
    }
    if (kind === "etcd.member-added" && !hosts.has(member)) {
      const urls = fields.peerUrls;
      const spec = headerHosts(timeline.header).find((one) =>
        urls.some((url) => url.includes(`//${textOf(one, "address")}:`)),
      );
      if (spec !== undefined) hosts.set(member, textOf(spec, "name"));
    }
    if (cluster !== "" && clusters.get(host) !== cluster) continue;
    // New members repeat the whole history of the cluster, but IDs never return.
    if (kind === "etcd.member-removed") gone.add(member);
    else if (data.learner !== true) voters.add(member);
  }
  const ids = [...voters].filter((id) => !gone.has(id));
  const names = ids.map((id) => hosts.get(id) ?? id);
  const views = new Map(timeline.at(index).hosts.map((host) => [host.name, host]));
  const alive = names.filter(
    (name, i) => runsEtcd(views.get(name)) && current.get(name) === ids[i],
  );
  return { voters: names, alive, needed: Math.floor(names.length / 2) + 1 };
}

export function runsEtcd(host: HostView | undefined): boolean {
  return host?.power === "up" && host.etcd?.running === true;
}
