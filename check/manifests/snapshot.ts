/** The scheduler's view of manifests. The reader of inventories knows all its rules, so it gets them as a dump, as in `plan drain`. */

import { readInventory } from "../../adapters/inventory/index.js";
import type { Snapshot } from "../../core/models/kubernetes/index.js";
import type { Item, Named, Workload } from "../../sim/manifests/index.js";
import { hasEnded } from "../../sim/manifests/index.js";
import { labelsOfPod, type WorkloadSpec } from "../../sim/scenario/index.js";
import { claimNameOf, claimsOf } from "./claims.js";

/** An object for the reader, and where it comes from. */
export type Dumped = readonly [object: object, origin: Item | undefined];

interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller: true;
}

/** A workload with the names of its pods. */
export interface Slots {
  readonly workload: Workload;
  readonly spec: WorkloadSpec;
}

/** An object as it was given. A budget's status would count the pods that have yet to start. */
export function dumpedAsGiven({ item, kind, namespace }: Named, keepsStatus: boolean): Dumped {
  const { metadata, status, ...rest } = Object(item.value);
  const isGlobal = /^(?:Node|Namespace|PersistentVolume|\w+Class|CSINode|\w+Configuration)$/.test(
    kind,
  );
  const located = isGlobal ? metadata : { ...metadata, namespace };
  return [{ ...rest, metadata: located, ...(keepsStatus && { status }) }, item];
}

/** The pods that a live cluster has made of a workload. Those of another file may be of another version. */
export const livePodsOf = ({ family: { head, members } }: Workload): Named[] =>
  members.filter(
    (each) => each.kind === "Pod" && !hasEnded(each) && each.item.file === head.item.file,
  );

/** A live pod also has what admission has added to its template, such as the requests of a LimitRange. */
function podOf({ workload, spec }: Slots, name: string, live: Named | undefined): object {
  const given = Object((live?.item.get("spec") ?? workload.template).value);
  const perPod = claimsOf(workload)
    .filter(({ isPerPod }) => isPerPod && live === undefined)
    .map((claim) => ({
      name: claim.name,
      persistentVolumeClaim: { claimName: claimNameOf(claim, name) },
    }));
  const volumes = (live?.item.get("spec") ?? workload.template).get("volumes").list();
  const labels = {
    ...Object(live?.item.get("metadata", "labels").value),
    ...labelsOfPod(spec, name),
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: workload.namespace, labels, ownerReferences: ownersOf(workload) },
    spec: {
      ...given,
      nodeName: undefined,
      volumes: [...volumes.map(({ value }) => value), ...perPod],
    },
    status: { phase: "Pending" },
  };
}

function ownersOf({ kind: own, name, namespace }: Workload): OwnerReference[] {
  const kind = own === "Deployment" ? "ReplicaSet" : own;
  const apiVersion = kind === "Job" ? "batch/v1" : "apps/v1";
  const uid = `${kind} ${namespace}/${name}`;
  return kind === "Pod" ? [] : [{ apiVersion, kind, name, uid, controller: true }];
}

/** @param liveOf - the live pod that one of the workload's pods stands for */
export function dumpedWorkload(slots: Slots, liveOf: (pod: string) => Named | undefined): Dumped[] {
  const { workload, spec } = slots;
  const { namespace, object } = workload;
  const podManagementPolicy = object
    .get("spec", "podManagementPolicy")
    .oneOf(["OrderedReady", "Parallel"]);
  const owners = ownersOf(workload).map(({ apiVersion, kind, name, uid }) => ({
    apiVersion,
    kind,
    metadata: { name, namespace, uid },
    spec: { replicas: spec.pods.length, podManagementPolicy },
    status: {},
  }));
  const pods = spec.pods.map((name) => podOf(slots, name, liveOf(name)));
  return [...owners, ...pods].map((each) => [each, object]);
}

/** Null after a mistake, which it has reported. @param fallback - gets the mistakes of objects without an origin */
export function snapshotOf(dump: readonly Dumped[], fallback: Item | undefined): Snapshot | null {
  // With one object in each line, the line of a diagnostic names its object.
  const lines = dump.map(([object]) => JSON.stringify(object));
  const text = `{"apiVersion":"v1","kind":"List","items":[\n${lines.join(",\n")}\n]}`;
  const read = readInventory(text, { file: "manifests" });
  if (read.ok && read.value.kubernetes) return read.value.kubernetes;
  for (const { position, found, expected, advice } of read.ok ? [] : read.diagnostics)
    (dump[position.line - 2]?.[1] ?? fallback)?.refuse(found, expected, advice);
  return null;
}
