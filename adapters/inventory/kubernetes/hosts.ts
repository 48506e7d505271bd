import { CORDON, membersAmong, type Node } from "../../../core/models/kubernetes/index.js";
import type { HostRow } from "../rows.js";

const ZONE_LABELS = ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"];

/** Labels with the update group of a host, from the update operators of Flatcar and CoreOS. */
const GROUP_LABELS = [
  "flatcar-linux-update.v1.flatcar-linux.net/group",
  "container-linux-update.v1.coreos.com/group",
];

/** With `true`, these operators don't reboot the node. */
export const PAUSE_ANNOTATIONS = GROUP_LABELS.map((key) => key.replace(/group$/, "reboot-paused"));

/** A node, with what only its file says. */
export interface DescribedNode extends Pick<HostRow, "access" | "sizes" | "spot"> {
  readonly node: Node;
  /** `status.nodeInfo.osImage` */
  readonly image: string;
  readonly isPaused?: boolean;
}

/** Makes the rows of nodes. Of their labels, only those with the given keys are kept. */
export function describeNodes(
  nodes: readonly DescribedNode[],
  labelKeys: ReadonlySet<string> = new Set(),
): HostRow[] {
  const members = new Set(membersAmong(nodes.map(({ node }) => node)));
  const isMixed = new Set(nodes.flatMap(({ image }) => osIn(image) || [])).size > 1;
  return nodes.map(({ access, image, isPaused, node, sizes, spot }, id) => ({
    name: node.name,
    group: labelOf(node, GROUP_LABELS) ?? "",
    version: versionIn(image),
    ...(isMixed && osIn(image) !== "" && { os: osIn(image) }),
    zone: labelOf(node, ZONE_LABELS),
    rack: labelOf(node, Object.keys(node.labels).filter(isRackLabel).sort()),
    isMember: members.has(id),
    taints: node.taints.filter(({ key }) => key !== CORDON.key),
    isOpen: !node.isCordoned && node.taints.every(({ key }) => key !== CORDON.key),
    ...(node.isReady ? {} : { isDown: true }),
    ...(isPaused ? { isPaused } : {}),
    labels: Object.fromEntries(Object.entries(node.labels).filter(([key]) => labelKeys.has(key))),
    sizes,
    access,
    spot,
  }));
}

function labelOf({ labels }: Node, keys: readonly string[]): string | null {
  const key = keys.find((each) => Object.hasOwn(labels, each));
  return key === undefined ? null : (labels[key] ?? null);
}

/** Kubernetes has no label for racks, so people choose one: `rack`, `topology.rack`, `example.com/rack`. */
const isRackLabel = (key: string): boolean => /(?:^|[./-])rack$/i.test(key);

/** The name of an OS image without its vendor and version. */
const osIn = (image: string): string => image.replace(/(?: by |(?:^|[\s(])v?\d).*/, "").trim();

/** The version in the name of an OS image, such as `Flatcar Container Linux by Kinvolk 4081.2.0 (Oklo)`. */
function versionIn(image: string): string | null {
  return /(?:^|[\s(])v?(\d[\w.+-]*)/.exec(image)?.[1] ?? null;
}
