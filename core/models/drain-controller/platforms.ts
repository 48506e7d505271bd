import { HOUR, MINUTE } from "../../kernel/index.js";
import { CORDON, type Platform, type Taint } from "../kubernetes/index.js";
import { FORCED, type Procedure } from "./settings.js";

/** How a platform upgrades one of its pools by default. Each replaces or reimages the nodes, and adds new ones first. */
export interface PlatformRow {
  /** The label with the name of a node's pool. */
  readonly label: string;
  /** Nodes at once. A share of the pool is rounded up. */
  readonly atOnce: string;
  readonly procedure: Partial<Procedure>;
  /** Whether its pools go side by side. */
  readonly isParallel?: true;
  /** Unless its drains have a time limit, it never begins with a node whose budgets allow no eviction. Others take every node. */
  readonly skipsBlockedNodes?: true;
  /** It waits until the node is empty, so a pod that tolerates this taint may come back until the drain fails. */
  readonly needsEmptyNode?: Taint;
  /** It examines all budgets of the cluster before it begins. */
  readonly checksBudgets?: true;
}

const DISRUPTED: Taint = { key: "karpenter.sh/disrupted", value: "", effect: "NoSchedule" };

/**
 * A node with Karpenter's label is in no other pool. No real platform was run. The defaults are from these sources:
 *
 * - EKS: https://docs.aws.amazon.com/eks/latest/userguide/managed-node-update-behavior.html
 * - AKS: https://learn.microsoft.com/en-us/dotnet/api/microsoft.azure.management.containerservice.models.agentpoolupgradesettings
 *   and, for its check of budgets, https://learn.microsoft.com/troubleshoot/azure/azure-kubernetes/error-codes/unsatisfiablepdb-error
 * - GKE: https://cloud.google.com/kubernetes-engine/docs/concepts/cluster-upgrades
 * - Karpenter: https://github.com/kubernetes-sigs/karpenter/blob/main/pkg/apis/v1/nodepool.go, with `IsEvictable` in
 *   pkg/utils/pod/scheduling.go for its pods, and `CanEvictPods` in pkg/utils/pdb/pdb.go for its nodes
 */
export const PLATFORMS: Readonly<Record<Platform, PlatformRow>> = {
  Karpenter: {
    label: "karpenter.sh/nodepool",
    atOnce: "10%",
    procedure: { drain: { ...FORCED, sparesTolerating: DISRUPTED } },
    isParallel: true,
    skipsBlockedNodes: true,
  },
  AKS: {
    label: "kubernetes.azure.com/agentpool",
    atOnce: "10%",
    procedure: { drainTimeout: 30 * MINUTE, afterTimeout: "fail" },
    checksBudgets: true,
  },
  GKE: {
    label: "cloud.google.com/gke-nodepool",
    atOnce: "1",
    procedure: { drainTimeout: HOUR, afterTimeout: "reboot" },
  },
  EKS: {
    label: "eks.amazonaws.com/nodegroup",
    atOnce: "1",
    procedure: { drainTimeout: 15 * MINUTE, afterTimeout: "fail", rebootDelay: MINUTE },
    needsEmptyNode: CORDON,
  },
  DOKS: { label: "doks.digitalocean.com/node-pool", atOnce: "1", procedure: {} },
};
