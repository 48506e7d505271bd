/** A dump has each workload several times: as its Deployment, its ReplicaSets and its Pods. Only the topmost object runs. */
import type { WorkloadSpec } from "../scenario/index.js";
import type { Named } from "./item.js";

/** By the kind of an object, the controller that it behaves as. */
const WORKLOAD_KINDS: Readonly<Record<string, WorkloadSpec["kind"]>> = {
  Deployment: "Deployment",
  ReplicaSet: "Deployment",
  ReplicationController: "Deployment",
  StatefulSet: "StatefulSet",
  DaemonSet: "DaemonSet",
  Job: "Job",
  Pod: "Pod",
};

/** A workload, and what its controllers have made of it. */
export interface Family {
  readonly head: Named;
  readonly behavesAs: WorkloadSpec["kind"];
  /** Its ReplicaSets and Pods, and the head itself. */
  readonly members: Named[];
}

type Controller = Pick<Named, "kind" | "name">;

function controllerOf({ item }: Named): Controller | undefined {
  const owners = item.get("metadata", "ownerReferences").list();
  const owner = owners.find((each) => each.get("controller").value === true) ?? owners[0];
  return owner && { kind: owner.get("kind").text(""), name: owner.get("name").text("") };
}

/** Whether a Job or a Pod has done its work, or an object is being deleted. */
export function hasEnded({ item, kind }: Named): boolean {
  if (!item.get("metadata", "deletionTimestamp").isMissing) return true;
  const status = item.get("status");
  if (kind === "Pod") return /^(?:Succeeded|Failed)$/.test(status.get("phase").text(""));
  const isFinal = (condition: unknown): boolean =>
    /^(?:Complete|Failed)$/.test(Object(condition).type) && Object(condition).status === "True";
  const conditions = status.get("conditions").list();
  return (
    kind === "Job" &&
    (!status.get("completionTime").isMissing || conditions.some(({ value }) => isFinal(value)))
  );
}

/** Says what becomes of an object without a controller among the manifests; undefined if it does not run. */
function behaviourOf(head: Named): WorkloadSpec["kind"] | undefined {
  const { item, kind, name } = head;
  const controller = controllerOf(head);
  if (controller?.kind === "CronJob") return undefined;
  if (hasEnded(head)) {
    // Its work may be missed, because each run begins with empty volumes.
    if (kind === "Job") item.untested(`the Job ${name}, which has ended`);
    return undefined;
  }
  if (kind !== "Pod" || controller === undefined) return WORKLOAD_KINDS[kind];
  // Such a pod is replaced like the only one of a Deployment.
  if (WORKLOAD_KINDS[controller.kind] === "Deployment") return "Deployment";
  item.untested(`the pods of the ${controller.kind} ${controller.name}`);
  return undefined;
}

/** @param isChosen - whether a workload is to run, if it can */
export function familiesAmong(all: readonly Named[], isChosen: (head: Named) => boolean): Family[] {
  const workloads = all.filter(({ kind }) => Object.hasOwn(WORKLOAD_KINDS, kind));
  const titled = new Map(
    workloads.map((each) => [`${each.kind} ${each.namespace}/${each.name}`, each]),
  );
  const parentOf = (object: Named): Named | undefined => {
    const { kind, name = "" } = controllerOf(object) ?? {};
    const own = titled.get(`${kind} ${object.namespace}/${name}`);
    if (own !== undefined || kind !== "ReplicaSet") return own;
    // Many dumps leave out the ReplicaSets, whose names are those of their Deployments with a hash.
    return titled.get(`Deployment ${object.namespace}/${name.replace(/-[^-]+$/, "")}`);
  };
  const members = Map.groupBy(workloads, (object) => {
    const parent = parentOf(object);
    // No workload has more than two levels above it.
    return (parent && parentOf(parent)) ?? parent ?? object;
  });
  return workloads.flatMap((head) => {
    const own = members.get(head);
    if (own === undefined || !isChosen(head) || head.item.get("spec", "replicas").value === 0)
      return [];
    const behavesAs = behaviourOf(head);
    return behavesAs === undefined ? [] : { head, behavesAs, members: own };
  });
}
