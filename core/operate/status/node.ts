import type { DrainVerdict, Outlook } from "../../models/kubernetes/index.js";
import { groupBy } from "../../text/words/index.js";
import type { HostStatus } from "./status.js";
import type { Warning } from "./warnings.js";

/** A node of Kubernetes, as its API shows it. */
export interface NodeStatus {
  readonly name: string;
  readonly isReady: boolean;
  readonly isCordoned: boolean;
  /** As its kubelet last reported them; "" if it hasn't. */
  readonly machineId: string;
  readonly bootId: string;
}

/** What tells which node a host is. The IDs are "" if the host is silent. */
export type HostIdentity = Pick<HostStatus, "name" | "machineId" | "bootId">;

/** The node of a host; null if it is none, or if `error` says why that is unknown. */
export interface NodeReading {
  /** The node; null if the host is none, or if that is unknown. */
  readonly node: NodeStatus | null;
  /** Why the node is unknown; "" if it is known. */
  readonly error: string;
}

/**
 * Finds the node of a host. Clones share a machine ID, containers a boot ID, and clusters the names of nodes, so each of these
 * only narrows the choice.
 */
export function nodeOf(host: HostIdentity, nodes: readonly NodeStatus[]): NodeReading {
  const keys = ["bootId", "machineId", "name"] as const;
  const differs = (node: NodeStatus, key: (typeof keys)[number]): boolean =>
    node[key] !== "" && host[key] !== "" && node[key] !== host[key];
  const found = keys.reduce((left: readonly NodeStatus[] | null, key) => {
    const same = (left ?? nodes).filter((node) => host[key] !== "" && node[key] === host[key]);
    return same.length > 0 ? same : left;
  }, null);
  const [node = null, other] = found ?? [];
  if (node === null) return { node, error: "" };
  if (other !== undefined) {
    return { node: null, error: `the nodes ${node.name} and ${other.name} both have its IDs` };
  }
  return differs(node, "bootId") && differs(node, "machineId")
    ? { node: null, error: `the node ${node.name} of this cluster is another machine` }
    : { node, error: "" };
}

/** Whether the kubelet of this boot is ready. After a quick reboot, the API still shows the last one as ready. */
export const isNodeReady = (node: NodeStatus, { bootId }: HostIdentity): boolean =>
  node.isReady && (node.bootId === "" || bootId === "" || node.bootId === bootId);

/** The node of a host, and what would happen to its drain. */
export interface SurveyedNode extends NodeReading {
  /** Null without a node. */
  readonly drain: Outlook | null;
}

/** Pods that only need a flag are in most clusters, so they get no warning. */
const DRAIN_WARNINGS: Partial<Record<DrainVerdict, readonly [Warning["kind"], string]>> = {
  blocked: ["drain", "its drain would hang"],
  depends: ["drain", "its drain may hang, depending on the scheduler's choice"],
  unknown: ["unknown", "it is unknown whether its drain would end"],
};

function troublesOf({ node, error, drain }: SurveyedNode): (readonly [Warning["kind"], string])[] {
  if (node === null) return error === "" ? [] : [["unknown", `its node is unknown: ${error}`]];
  const [kind, text] = (drain && DRAIN_WARNINGS[drain.verdict]) ?? [];
  return [
    ...(node.isReady ? [] : [["node", "its node is not ready"] as const]),
    ...(node.isCordoned ? [["node", "its node is cordoned"] as const] : []),
    ...(kind === undefined ? [] : [[kind, `${text}: ${drain?.reasons.join("; ")}`] as const]),
  ];
}

/** @param nodes - by the names of their hosts */
export function nodeWarnings(nodes: ReadonlyMap<string, SurveyedNode>): Warning[] {
  const all = [...nodes].flatMap(([host, node]) =>
    troublesOf(node).map(([kind, text]) => ({ host, kind, text })),
  );
  return [...groupBy(all, ({ text }) => text)].map(([text, same]) => ({
    kind: same[0]?.kind ?? "unknown",
    hosts: same.map(({ host }) => host),
    text,
  }));
}
