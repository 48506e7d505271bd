/** Which of a cluster's controllers a rollout is about, and which release each of them installs. */

import {
  budgetObjections,
  type Demands,
  demandsOf,
  type FoundController,
  skewObjections,
  type WholeInventory,
} from "../../../adapters/inventory/index.js";
import type { JudgedProperty } from "../../../core/kernel/index.js";
import { isNewer, needsUpdate } from "../../../core/rules/policy/index.js";
import type { RolloutRequest } from "../../../sim/plan/index.js";

/** Tells a version of Kubernetes from one of the OS under it. Talos is at 1.1x. */
const OF_KUBERNETES = /k3s|rke2|^v?1\.[2-9]\d(\.|$)/;

interface Choice {
  readonly chosen: readonly { readonly found: FoundController; readonly warnings: string[] }[];
  readonly leftOut: readonly string[];
}

/** @param to - the release that the user names */
export function chooseControllers(inventory: WholeInventory, to: string | undefined): Choice {
  const { controllers = [] } = inventory;
  const asksForKubernetes =
    OF_KUBERNETES.test(to ?? "") && controllers.some(({ restarts }) => restarts !== undefined);
  const whyNot = (found: FoundController): string | null => {
    if (to !== undefined) {
      if (asksForKubernetes) return found.restarts ? null : `${to} is a version of Kubernetes`;
      return found.restarts ? `${to} is no version of Kubernetes` : null;
    }
    // Most users of tuppr have such an object, and it can harm neither pods nor etcd.
    if (found.restarts !== "kubelet" || controllers.length === 1) return null;
    const { version } = releaseOf(found, inventory, to);
    return version === ""
      ? "it only restarts kubelets; to plan it, name a version with --to"
      : null;
  };
  const chosen = controllers
    .filter((found) => whyNot(found) === null)
    .map((found) => {
      // tuppr runs one of its upgrades at a time.
      const others = controllers.filter(
        (other) => other !== found && (found.program !== "tuppr" || other.program !== "tuppr"),
      );
      const warnings = others.map(
        ({ source }) =>
          `${source} can act at the same time, and is not in this plan. Together they can take more hosts away, and etcd's quorum`,
      );
      return { found, warnings };
    });
  const leftOut = controllers.flatMap((found) => {
    const why = whyNot(found);
    return why === null ? [] : `${found.source}, because ${why}`;
  });
  return { chosen, leftOut };
}

/** Longhorn and CloudNativePG let a pod go only while its node is cordoned, so they race with a controller that gives up at once. */
export function cordonDoubts(found: FoundController, { kubernetes }: WholeInventory): string[] {
  const budget = kubernetes?.budgets.find(
    ({ nodeDrainPolicy, primary }) => nodeDrainPolicy !== undefined || primary !== undefined,
  );
  if (!found.uncordonsAtRefusal || budget === undefined) return [];
  return [
    `before 0.5.13 it uncordons a node at the first refused eviction, but the budget ${budget.name} lets its pod go only from a cordoned node`,
  ];
}

/** For a controller that upgrades Kubernetes, the version of a host is that of its kubelet. */
export function inventoryFor({ restarts }: FoundController, whole: WholeInventory): WholeInventory {
  return restarts === undefined ? whole : withKubeletVersions(whole);
}

export function withKubeletVersions(whole: WholeInventory): WholeInventory {
  const hosts = whole.hosts.map(({ os: _, ...host }) => ({
    ...host,
    version: whole.upgrades?.kubelets.get(host.name) || null,
  }));
  return { ...whole, hosts };
}

/** What a controller installs, and on which hosts that fails. */
interface Release extends Pick<Demands, "stalls" | "doubts">, Partial<Pick<Demands, "due">> {
  readonly version: string;
  readonly warnings: readonly string[];
}

/**
 * The release that a controller waits to install. Between two upgrades there is none, and a plan in which nothing happens would
 * pass every limit. So the version is then "", and all hosts take part.
 *
 * @param to - the release that the user names
 */
export function releaseOf(
  found: FoundController,
  whole: WholeInventory,
  to: string | undefined,
): Release {
  const { controllers = [], kubernetes, upgrades: notes } = whole;
  const cluster = { nodes: kubernetes?.nodes ?? [], notes, controllers };
  const { doubts, due, pending, stalls } = demandsOf(found, cluster, to);
  if (to !== undefined) return { version: to, due, stalls, doubts, warnings: [] };
  const jobs = (found.jobs ?? []).filter(({ upgrader }) => upgrader !== undefined);
  const versions = [...new Set(jobs.flatMap(({ installs }) => installs ?? []))];
  const { hosts } = inventoryFor(found, whole);
  // Hosts that no object selects, or that a table lists, can lack the release too.
  const version =
    pending ??
    versions.find((each) =>
      hosts.some((host) => !due.has(host.name) && needsUpdate(host.version, each)),
    );
  if (version === undefined) {
    const why = jobs.every(({ installs }) => installs)
      ? `the cluster has had ${versions.join(" and ")} already`
      : "the controller's objects name no version";
    const warnings = jobs.length > 0 ? [`${why}, so this plans an upgrade of all hosts`] : [];
    return { version: "", stalls, doubts, warnings };
  }
  const warnings: string[] = [];
  if (versions.length > 1)
    warnings.push(
      `the objects name ${versions.join(" and ")}, and each host gets the version of its own`,
    );
  else if (hosts.some((host) => due.get(host.name) && isNewer(host.version ?? "", version)))
    warnings.push(`${version} is lower than the version that some hosts run`);
  return { version, due, stalls, doubts, warnings };
}

/** Whether Kubernetes and the platform allow an upgrade. Empty if nothing speaks against it. */
export function beginProperties(
  { hosts, kubernetes, upgrades }: WholeInventory,
  upgrade: Pick<RolloutRequest, "controller" | "due" | "platformPools" | "restarts" | "version">,
): JudgedProperty[] {
  if (kubernetes === undefined || upgrades === undefined) return [];
  const { controller, due, platformPools = [], restarts, version } = upgrade;
  // Bottlerocket's own versions look like those of Kubernetes.
  const mayBeOfOs = !upgrades.isTalos && hosts.some((host) => /^v?1\.\d/.test(host.version ?? ""));
  const isOfKubernetes =
    restarts !== undefined ||
    (controller === undefined && OF_KUBERNETES.test(version) && !mayBeOfOs);
  const isUpgraded = (node: string): boolean => (due?.size ? due.get(node) === true : true);
  const objections = [
    ...(isOfKubernetes
      ? skewObjections(kubernetes.nodes, upgrades.kubelets, version, isUpgraded)
      : []),
    ...budgetObjections(
      kubernetes,
      platformPools.flatMap(({ platform }) => platform ?? []),
    ),
  ];
  const first = objections.find(({ isSure }) => isSure) ?? objections[0];
  if (first === undefined) return [];
  return [{ name: "may-begin", state: first.isSure ? "broken" : "open", detail: first.reason }];
}
