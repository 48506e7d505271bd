import { HOUR, MINUTE } from "../../kernel/index.js";
import type { Platform } from "../kubernetes/index.js";
import type { Procedure } from "./settings.js";

/** How a platform upgrades one of its pools by default. Each replaces or reimages the nodes, and adds new ones first. */
export interface PlatformRow {
  /** The label with the name of a node's pool. */
  readonly label: string;
  /** Nodes at once. A share of the pool is rounded up. */
  readonly atOnce: string;
  readonly procedure: Partial<Procedure>;
  /** Whether its pools go side by side. */
  readonly isParallel?: true;
}

/**
 * A node with Karpenter's label is in no other pool. No real platform was run. The defaults are from these sources:
 *
 * - EKS: https://docs.aws.amazon.com/eks/latest/userguide/managed-node-update-behavior.html
 * - AKS: https://learn.microsoft.com/en-us/dotnet/api/microsoft.azure.management.containerservice.models.agentpoolupgradesettings
 * - GKE: https://cloud.google.com/kubernetes-engine/docs/concepts/cluster-upgrades
 * - Karpenter: https://github.com/kubernetes-sigs/karpenter/blob/main/pkg/apis/v1/nodepool.go
 */
export const PLATFORMS: Readonly<Record<Platform, PlatformRow>> = {
  Karpenter: { label: "karpenter.sh/nodepool", atOnce: "10%", procedure: {}, isParallel: true },
  AKS: {
    label: "kubernetes.azure.com/agentpool",
    atOnce: "10%",
    procedure: { drainTimeout: 30 * MINUTE, afterTimeout: "fail" },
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
  },
  DOKS: { label: "doks.digitalocean.com/node-pool", atOnce: "1", procedure: {} },
};
