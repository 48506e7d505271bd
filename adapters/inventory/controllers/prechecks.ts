/** Why an upgrade must not begin, although its drains may well end. */
import { PLATFORMS } from "../../../core/models/drain-controller/index.js";
import {
  type Budget,
  type Node,
  namesText,
  type Platform,
  type Snapshot,
} from "../../../core/models/kubernetes/index.js";
import { CONTROL_PLANE } from "./found.js";
import { minorOf, type Objection } from "./version-checks.js";

const POLICY = "kubernetes.io/releases/version-skew-policy";

/** A kubelet may be so many minor versions older than an API server. */
const KUBELET_SKEW_MAX = 3;

const isServer = ({ labels }: Node): boolean =>
  Object.hasOwn(labels, CONTROL_PLANE) || Object.hasOwn(labels, "node-role.kubernetes.io/master");

/**
 * What Kubernetes' policy on version skew says against an upgrade. An API server is taken to have the version of its node's kubelet.
 * A version that cannot be parsed passes.
 *
 * @param kubelets - their versions, by the name of a node
 * @param isUpgraded - whether a node gets the release
 */
export function skewObjections(
  nodes: readonly Node[],
  kubelets: ReadonlyMap<string, string>,
  release: string,
  isUpgraded: (node: string) => boolean,
): Objection[] {
  const target = minorOf(release);
  const versionOf = ({ name }: Node): string => kubelets.get(name) ?? "";
  const stepOf = (node: Node): number => target - minorOf(versionOf(node));
  const servers = nodes.filter(isServer);
  const upgraded = nodes.filter(({ name }) => isUpgraded(name));
  const rules: readonly (readonly [breaking: readonly Node[], rule: string])[] = [
    [
      upgraded.filter((node) => isServer(node) && stepOf(node) > 1),
      `an API server must not skip a minor version on its way to ${release}`,
    ],
    [
      upgraded.some((node) => !isServer(node) && stepOf(node) > 0)
        ? servers.filter((node) => !upgraded.includes(node) && stepOf(node) > 0)
        : [],
      `kubelets of ${release} must not be newer than an API server, which this plan doesn't upgrade`,
    ],
    [
      upgraded.length > 0 ? nodes.filter((node) => stepOf(node) > KUBELET_SKEW_MAX) : [],
      `an API server of ${release} supports kubelets that are at most ${KUBELET_SKEW_MAX} minor versions older`,
    ],
  ];
  const objections = rules.flatMap(([[first, ...others], rule]): Objection[] => {
    if (first === undefined) return [];
    const names = namesText([first, ...others].map(({ name }) => name));
    return [
      { reason: `${versionOf(first)} runs on ${names}, but ${rule} (${POLICY})`, isSure: true },
    ];
  });
  // The dump of a managed cluster lacks its control plane, which may have gone ahead.
  if (servers.length === 0 && upgraded.length > 0 && nodes.every((node) => stepOf(node) > 1)) {
    const reason = `no node shows that the control plane has reached 1.${target - 1}, and it must not skip a minor version on its way to ${release} (${POLICY})`;
    objections.push({ reason, isSure: false });
  }
  return objections;
}

/** The model has replaced the limits of the budgets of CloudNativePG and Longhorn, each of which needs its only pod. */
const needsAllPods = ({ expectedPods, limit, nodeDrainPolicy, primary }: Budget): boolean =>
  (primary ?? nodeDrainPolicy) !== undefined ||
  (limit.kind === "minAvailable" && !limit.isPercent && limit.value >= (expectedPods || Infinity));

/**
 * What platforms say against the budgets of a cluster, on whichever nodes their pods run. The manual of AKS has only the first rule.
 * The second is from its error messages in https://github.com/Azure/AKS/issues/4860.
 */
export function budgetObjections(
  { budgets }: Snapshot,
  platforms: readonly Platform[],
): Objection[] {
  const platform = platforms.find((each) => PLATFORMS[each].checksBudgets);
  if (platform === undefined) return [];
  return budgets.flatMap((budget): Objection[] => {
    const { limit, name } = budget;
    if (limit.kind === "maxUnavailable" && limit.value === 0) {
      const reason = `${platform} refuses to begin while budget ${name} has maxUnavailable: 0 (its error UnsatisfiablePDB)`;
      return [{ reason, isSure: true }];
    }
    const reason = `${platform} may refuse to begin, because the minAvailable of budget ${name} is all of its pods (its error UnsatisfiablePDB)`;
    return needsAllPods(budget) ? [{ reason, isSure: false }] : [];
  });
}
