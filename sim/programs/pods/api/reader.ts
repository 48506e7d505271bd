/** Reads the pods and Services of the real API during a run, with the readers of the manifests. */

import { adviceOnMissing } from "../../../images/index.js";
import type { TextOfSecret } from "../../../manifests/index.js";
import {
  Findings,
  Item,
  imageIn,
  type Neighbours,
  serviceOf,
  withFixes,
  withoutServedByApi,
  workloadOf,
} from "../../../manifests/index.js";
import type { PodFix } from "../../../runs/index.js";
import {
  KUBERNETES_SECRET,
  type PodService,
  type PodsSpec,
  referenceTo,
  secretsOf,
  type WorkloadSpec,
} from "../../../scenario/index.js";
import type { ObjectOf, Pod, Service } from "./kinds.js";

/** The workload that a pod belongs to, or else the custom resource that owns it. */
export interface Owner extends Pick<WorkloadSpec, "kind" | "name" | "place"> {
  /** Such as `Deployment shop/web`. */
  readonly title: string;
  /** Undefined unless it is a workload that the API has. */
  readonly replicas: number | undefined;
  /** Whether the manifests have this workload. */
  readonly isWritten: boolean;
}

export interface ReadPod {
  readonly workload: WorkloadSpec;
  /** Why a kubelet cannot start it yet, such as a Secret that is missing. */
  readonly obstacle: string | undefined;
  /** Why Orrery cannot run it at all. */
  readonly limit: string | undefined;
  readonly untested: readonly string[];
}

/** What `Item.checked` expects of a key that it refuses. A kubelet would start such a pod. */
const UNSIMULATED = /^one that (?:Orrery can simulate|Kubernetes)/;

/** An object has no lines, so all its parts have the place of its owner. */
const itemOf = (value: object, place: string, findings: Findings): Item =>
  new Item(
    value,
    [],
    { value, place, position: () => ({ file: place, line: 1, column: 1 }) },
    findings,
  );

/** @param get - gives an object of the pod's namespace */
export function readPod(
  spec: PodsSpec,
  pod: Pod,
  owner: Owner,
  get: <Kind extends string>(kind: Kind, name: string) => ObjectOf<Kind> | undefined,
): ReadPod {
  const { name, namespace } = pod.metadata;
  const findings = new Findings();
  const missing = new Set<string>();
  const find: Neighbours["find"] = (kind, wanted) => {
    const object = get(kind, wanted);
    return object && itemOf({ ...object, kind }, owner.place, findings);
  };
  const images: Neighbours["images"] = {
    of(item, owners) {
      const used = imageIn(spec.api?.images, item.text(), [owner.name, ...owners.slice(1)]);
      if (used === undefined) missing.add(item.text());
      return used ?? { program: 0, user: undefined };
    },
  };
  // A value of the manifests stays a reference, which keeps it out of the log.
  const textOfSecret: TextOfSecret = ({ name: own, text }) =>
    [own, own.replace(/^[^.]*/, "default")]
      .map((each) => referenceTo(KUBERNETES_SECRET, each))
      .find((reference) => secretsOf({ pods: spec }).reveal(reference) === text) ?? text;
  // The admission has already added the volume with the token.
  const item = itemOf(
    { ...pod, spec: { ...pod.spec, automountServiceAccountToken: false } },
    owner.place,
    findings,
  );
  const head = { item, kind: "Pod", namespace, name };
  const {
    family: _,
    object: _object,
    template: _template,
    replicas: _replicas,
    firstOrdinal: _first,
    ...read
  } = workloadOf(
    { head, behavesAs: "Pod", members: [] },
    { namespace, find, images, textOfSecret, minReplicas: owner.replicas ?? 2 },
  );
  const volumes = read.volumes.map((each) =>
    each.kind === "claim"
      ? { ...each, volume: get("PersistentVolumeClaim", each.claim)?.spec.volumeName }
      : each,
  );
  const unbound = volumes.find((each) => each.kind === "claim" && each.volume === undefined);
  const own = { ...read, kind: owner.kind, name: owner.name, pods: [name], volumes };
  const [workload = own] = withFixes(
    { ...spec, workloads: [own] },
    (spec.api?.fixes ?? []) as PodFix[],
  ).pods.workloads;
  const [image] = missing;
  const refused = findings.problems.find(({ expected }) => UNSIMULATED.test(expected));
  const [problem] = findings.problems;
  const subject = `the pod ${name} (${owner.place})`;
  return {
    workload,
    obstacle: problem
      ? `it has ${problem.found}`
      : unbound && `the claim of its volume ${unbound.name} is not bound`,
    limit: image
      ? `${subject} needs the image ${[...missing].join(" and ")}. ${adviceOnMissing(image)}`
      : refused && `${subject} has ${refused.found}, which is not simulated`,
    // The reader of the manifests has named those of their own workloads.
    untested: owner.isWritten ? [] : withoutServedByApi(findings.untested),
  };
}

export function readService(service: Service): PodService {
  const { clusterIP } = service.spec;
  const item = itemOf(service, "", new Findings());
  const { address: _, ...own } = serviceOf(item, service.metadata.namespace, 0).spec;
  return { ...own, ...(clusterIP && clusterIP !== "None" && { address: clusterIP }) };
}
