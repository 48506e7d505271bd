/** The nodes of manifests that have none: all alike, and so large that only the rules of the manifests keep a pod from one. */
import {
  NODE_NAME,
  type NodeTerms,
  type PodSpec,
  type Requirement,
} from "../../core/models/kubernetes/index.js";

const ALLOCATABLE = { cpu: "1000", memory: "4Ti", pods: "110", "ephemeral-storage": "100Ti" };
export const HOSTNAME = "kubernetes.io/hostname";
/** Each real node would fit these. */
const USUAL_LABEL = /^(?:beta\.)?kubernetes\.io\/(?:os|arch)$/;
/** Drivers of local volumes have labels of their own for the name of a node. */
const NAME_LABEL = /^[\w.-]+\/(?:hostname|node|nodename|nodeid)$/;

/** Each node is a zone of its own. */
export const inventedNode = (name: string): object => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: {
    name,
    labels: { [HOSTNAME]: name, "kubernetes.io/os": "linux", "topology.kubernetes.io/zone": name },
  },
  status: { allocatable: ALLOCATABLE, conditions: [{ type: "Ready", status: "True" }] },
});

export const isNameLabel = (key: string): boolean =>
  NAME_LABEL.test(key) && !key.startsWith("node-role.");

const namesNode = ({ key, operator }: Requirement): boolean =>
  (key === NODE_NAME || isNameLabel(key)) && (operator === "In" || operator === "NotIn");

const requirementsOf = ({ nodeAffinity, volumes }: PodSpec): Requirement[] =>
  [...nodeAffinity, ...volumes].flat(2);

/** The names of the nodes on which these pods or their volumes must be. */
export const namesAskedBy = (specs: readonly PodSpec[]): string[] => [
  ...new Set(
    specs
      .flatMap(requirementsOf)
      .flatMap((each) => (namesNode(each) && each.operator === "In" ? each.values : [])),
  ),
];

/** Nobody knows how many real nodes have these labels, so the invented ones ignore them. */
export const ignoredLabelsOf = (spec: PodSpec): string[] =>
  requirementsOf(spec)
    .filter((each) => !USUAL_LABEL.test(each.key) && !namesNode(each))
    .map(({ key }) => (key === NODE_NAME ? "metadata.name" : key));

/** Leaves out the rules that only real nodes can answer. */
export function onInventedNodes(given: PodSpec): PodSpec {
  const { startDelay: _, next: _next, preferences, ...spec } = given;
  const byName = (all: readonly NodeTerms[]): NodeTerms[] =>
    all
      .map((terms) =>
        terms.map((term) => term.filter(namesNode).map((each) => ({ ...each, key: NODE_NAME }))),
      )
      .filter((terms) => terms.every((term) => term.length > 0));
  const hasPreferences = preferences && preferences.pods.length + preferences.spread.length > 0;
  return {
    ...spec,
    ...(hasPreferences && { preferences: { ...preferences, nodes: [] } }),
    requests: Object.fromEntries(
      Object.entries(spec.requests).filter(([name]) => name in ALLOCATABLE),
    ),
    priority: 0,
    nodeAffinity: byName(spec.nodeAffinity),
    volumes: byName(spec.volumes),
  };
}
