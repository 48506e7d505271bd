import type { LogRecord } from "../../core/kernel/index.js";
import { counted } from "../../core/view/index.js";
import { hostsIn, layOut } from "../../sim/twin/index.js";
import { START } from "./problems.js";
import type { HostRow } from "./rows.js";

/** The hosts at the end of a log of `rollout` or `observe --hosts`, and what an inventory can't say about their etcd. */
export function watchedHosts(records: Iterable<LogRecord>): {
  readonly hosts: HostRow[];
  readonly doubts: string[];
} {
  const layout = layOut(hostsIn(records).readings);
  const members = new Set(layout.clusters.flatMap((cluster) => cluster.members));
  const systems = new Set(layout.hosts.flatMap(({ status }) => status?.os ?? []));
  const hosts = layout.hosts.flatMap((host): HostRow | [] => {
    const { reading, status } = host;
    if (reading === null) return [];
    return {
      name: reading.name,
      group: "",
      version: status?.version || null,
      ...(systems.size > 1 && status !== null && { os: status.os }),
      zone: null,
      rack: null,
      isMember: members.has(host),
      isOpen: true,
      ...(reading.status === null && { isDown: true }),
      labels: {},
      taints: [],
      sizes: null,
      spot: START,
    };
  });
  const doubts = [...members].flatMap(({ reading }) =>
    reading?.status?.etcd?.role === "down"
      ? `etcd is down on ${reading.name}, but a plan counts it as running`
      : [],
  );
  const missing = layout.hosts.length - hosts.length;
  if (missing > 0) doubts.push(`the log lacks ${counted(missing, "member")} of etcd`);
  if (layout.clusters.length > 1)
    doubts.push(
      `the hosts form ${layout.clusters.length} etcd clusters, but a plan counts them as one`,
    );
  return { hosts, doubts };
}
