import { formatDiagnostic } from "../../../core/kernel/index.js";
import {
  type Outlook,
  outlookBeforeCordon,
  type Snapshot,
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
import { type Kubectl, KubectlFailure } from "./kubectl.js";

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
): Promise<Outlook> {
  const listings = await listForDrains(kubectl).catch((error: unknown) => {
    throw error instanceof KubectlError ? new KubectlFailure(error.message) : error;
  });
  const { snapshot, gaps } = snapshotOf(listings, "the cluster", policy);
  if (snapshot === null) return { verdict: "unknown", reasons: gaps };
  return outlookBeforeCordon(snapshot, node, away, gaps);
}
