import * as z from "zod";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import {
  type MovedWorkload,
  membersAmong,
  type Outlook,
  outlookBeforeCordon,
  outlookBeforeReboot,
  type Snapshot,
  shortWorkloads,
  withReleasedBudgets,
} from "../../../core/models/kubernetes/index.js";
import type { Doubt } from "../../../core/operate/capacity/index.js";
import type { DrainPolicy } from "../../../core/operate/rollout/index.js";
import {
  type InventoryFile,
  KubectlError,
  listForDrains,
  readInventories,
} from "../../inventory/index.js";
import { type Kubectl, KubectlFailure, listed } from "./kubectl.js";

/** Reads the listings of a cluster. `gaps` says what drains depend on and the snapshot lacks, or why there is none. */
export function snapshotOf(
  listings: Iterable<InventoryFile | Doubt>,
  file: string,
  { released = [] }: Pick<DrainPolicy, "released">,
): { readonly snapshot: Snapshot | null; readonly gaps: readonly string[] } {
  const read = readInventories(listings, { file });
  if (!read.ok) return { snapshot: null, gaps: read.diagnostics.slice(0, 1).map(formatDiagnostic) };
  const { kubernetes, doubts = [] } = read.value;
  return {
    snapshot: kubernetes === undefined ? null : withReleasedBudgets(kubernetes, released),
    gaps: doubts.flatMap(({ about, reason }) => (about === "policy" ? [] : reason)),
  };
}

/** Forecasts the drain of a node in the cluster as it is now. It changes nothing. @throws KubectlFailure */
export async function forecastDrain(
  kubectl: Kubectl,
  node: string,
  away: readonly string[],
  policy: Pick<DrainPolicy, "released">,
  moved: readonly MovedWorkload[] = [],
): Promise<Outlook> {
  const { snapshot, gaps } = await liveSnapshot(kubectl, policy);
  if (snapshot === null) return { verdict: "unknown", reasons: gaps };
  return outlookBeforeCordon(snapshot, node, away, gaps, Date.now(), moved);
}

const CENSUS = [
  "nodes",
  "pods",
  "replicasets.apps",
  "deployments.apps",
  "statefulsets.apps",
  "replicationcontrollers",
];

/** A clause for each of the workloads that is short now, or for the failure that hides them. */
export async function listShort(
  kubectl: Kubectl,
  moved: readonly MovedWorkload[],
): Promise<string[]> {
  const { snapshot, gaps } = await liveSnapshot(kubectl, {}, CENSUS).catch((error: unknown) => {
    if (error instanceof KubectlFailure) return { snapshot: null, gaps: [error.message] };
    throw error;
  });
  return snapshot === null
    ? [`its workloads cannot be counted: ${gaps.join("; ")}`]
    : shortWorkloads(snapshot, moved);
}

const labelledSchema = z.object({
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()).default({}) }),
});

/** Whether etcd can spare a drained node now. Only a member is worth a listing of all pods. @throws KubectlFailure */
export async function forecastReboot(
  kubectl: Kubectl,
  node: string,
  away: readonly string[],
): Promise<Outlook> {
  const nodes = (await listed(kubectl, labelledSchema, "nodes")).map(({ metadata }) => metadata);
  if (!membersAmong(nodes).some((id) => nodes[id]?.name === node))
    return { verdict: "drains", reasons: [] };
  const { snapshot, gaps } = await liveSnapshot(kubectl, {}, ["nodes", "pods"]);
  if (snapshot === null) throw new KubectlFailure(`etcd's quorum is unknown: ${gaps.join("; ")}`);
  return outlookBeforeReboot(snapshot, node, away);
}

async function liveSnapshot(
  kubectl: Kubectl,
  policy: Pick<DrainPolicy, "released">,
  only?: readonly string[],
): Promise<ReturnType<typeof snapshotOf>> {
  const listings = await listForDrains(kubectl, only).catch((error: unknown) => {
    throw error instanceof KubectlError ? new KubectlFailure(error.message) : error;
  });
  return snapshotOf(listings, "the cluster", policy);
}
