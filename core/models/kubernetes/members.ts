/** The members of the cluster's own etcd, as far as nodes and pods show them. */
import type { Node, Pod, Snapshot } from "./objects.js";
import { namesText } from "./words.js";

/** Some distributions mark the hosts of etcd. In others it runs on the control plane. */
const MEMBER_LABELS = [
  ["node-role.kubernetes.io/etcd"],
  ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"],
];

/** The labels of etcd's static pods: in kubeadm and RKE2, in OpenShift, and in kOps. */
const POD_LABELS = [
  ["component", "etcd"],
  ["app", "etcd"],
  ["k8s-app", "etcd-manager-main"],
] as const;

export const hasEtcdLabel = (labels: Readonly<Record<string, unknown>>): boolean =>
  POD_LABELS.some(([key, value]) => labels[key] === value);

/** The numbers of the nodes that run a member. */
export function membersAmong(nodes: readonly Pick<Node, "labels">[]): number[] {
  const having = (keys: readonly string[]): number[] =>
    nodes.flatMap(({ labels }, id) => (keys.some((key) => Object.hasOwn(labels, key)) ? id : []));
  return MEMBER_LABELS.map(having).find(({ length }) => length > 0) ?? [];
}

/** The numbers of the members whose node or etcd pod is not ready. */
export function membersDown({ nodes, owners, pods }: Snapshot): number[] {
  const members = membersAmong(nodes);
  const isEtcd = ({ node, owner, spec }: Pod): boolean =>
    members.includes(node ?? -1) &&
    owners[owner ?? -1]?.kind === "Node" &&
    hasEtcdLabel(spec.labels);
  const etcd = pods.filter(isEtcd);
  // A member that is stopped by moving its manifest has no pod. If none has one, etcd runs outside of pods.
  const serves = (id: number): boolean =>
    etcd.length === 0 || etcd.some(({ node, isReady }) => node === id && isReady);
  return members.filter((id) => !nodes[id]?.isReady || !serves(id));
}

/** Why etcd cannot spare a node while others are `away`, as a clause; null if it can. */
export function quorumCost(
  snapshot: Snapshot,
  node: string,
  away: readonly string[],
): string | null {
  const nameOf = (id: number): string => (snapshot.nodes[id] as Node).name;
  const members = membersAmong(snapshot.nodes).map(nameOf);
  if (!members.includes(node)) return null;
  const out = [...membersDown(snapshot).map(nameOf), ...away];
  const missing = members.filter((name) => name !== node && out.includes(name));
  const needed = Math.floor(members.length / 2) + 1;
  // One or two members lose their quorum with every reboot, so no wait would save it.
  if (missing.length === 0 || members.length - missing.length > needed) return null;
  const verb = missing.length === 1 ? "is" : "are";
  return `etcd needs ${needed} of ${members.length} members for its quorum, and ${namesText(missing)} ${verb} down or away`;
}
