/** Makes an object of the manifests fit for an empty cluster. One of a dump has much that only its own cluster would take. */

import type { Named, Workload } from "../../sim/manifests/index.js";
import { DEFAULT_CLASS, isLocalProvisioner, storageClassOf } from "../../sim/manifests/index.js";
import { KUBERNETES_SECRET, referenceTo, valuesOfSecret } from "../../sim/scenario/index.js";
import { HOSTNAME, isNameLabel } from "./invented-nodes.js";

export type Json = Record<string, unknown>;

/** The controllers of nodes set these. */
const OWN_TAINT = /^node\.(?:cloudprovider\.)?kubernetes\.io\//;

const without = (map: unknown, pattern: RegExp): Json =>
  Object.fromEntries(Object.entries(Object(map)).filter(([key]) => !pattern.test(key)));

const rewritten = (body: unknown, change: (key: string, value: Json) => unknown): Json =>
  JSON.parse(JSON.stringify(body, change));

export function nodeOf(given: unknown): Json {
  const { metadata, spec, status } = Object(given);
  const taints = (spec?.taints ?? []).filter(({ key }: Json) => !OWN_TAINT.test(`${key}`));
  const { name, labels } = metadata;
  return {
    kind: "Node",
    metadata: { name, labels: { [HOSTNAME]: name, ...labels } },
    spec: { taints },
    status: { capacity: status.allocatable, allocatable: status.allocatable },
  };
}

function secretOf({ item, name }: Named): Json {
  const referencesTo = (isBinary: boolean): Json =>
    Object.fromEntries(
      valuesOfSecret(item.value).flatMap((each) =>
        each.isBinary === isBinary ? [[each.key, referenceTo(KUBERNETES_SECRET, each.name)]] : [],
      ),
    );
  // The annotation of `kubectl apply` repeats the values. That of a token says whose it is.
  const { labels, annotations } = Object(item.get("metadata").value);
  const kept = without(annotations, /^(?!kubernetes\.io\/service-account\.name$)/);
  return {
    metadata: { name, labels, annotations: kept },
    data: referencesTo(true),
    stringData: referencesTo(false),
  };
}

/** By kind, what takes the place of its keys. The second argument has the other objects that are applied. */
const CHANGES: Readonly<Record<string, (object: Named, others: readonly Named[]) => Json>> = {
  Secret: secretOf,
  // The descriptions are most of a definition, which can have a megabyte.
  CustomResourceDefinition: ({ item }) => ({
    spec: rewritten(item.get("spec").value ?? {}, (key, value) =>
      key === "description" && typeof value === "string" ? undefined : value,
    ),
  }),
  // The roles that a live one was made of are left out, so it keeps the rules that it has.
  ClusterRole: ({ item }) =>
    item.get("rules").list().length > 0 ? { aggregationRule: undefined } : {},
  StorageClass: ({ item, name }) => ({
    ...storageClassOf(
      name,
      isLocalProvisioner(item.get("provisioner").text("")),
      item.get("metadata", "annotations", DEFAULT_CLASS).value === "true",
    ),
    parameters: undefined,
  }),
  PersistentVolume({ item }) {
    const { capacity, accessModes, storageClassName, volumeMode, nodeAffinity, claimRef } = Object(
      item.get("spec").value,
    );
    const claim = claimRef && { name: claimRef.name, namespace: claimRef.namespace };
    return {
      spec: {
        capacity,
        accessModes,
        storageClassName,
        volumeMode,
        nodeAffinity,
        claimRef: claim,
        hostPath: { path: "/volume" },
      },
    };
  },
  PersistentVolumeClaim({ item }, others) {
    const spec = without(item.get("spec").value, /^dataSource/);
    const volumes = others.filter(({ kind }) => kind === "PersistentVolume");
    if (volumes.some(({ name }) => name === (spec.volumeName ?? name))) return { spec };
    // The volume that it names or selects is in the user's cluster, so one is made.
    return {
      spec: {
        ...without(spec, /^(?:volumeName|selector)$/),
        storageClassName: spec.storageClassName || undefined,
      },
    };
  },
  Service({ item }) {
    const spec = without(item.get("spec").value, /^(?:clusterIPs?|ipFamil|healthCheckNodePort)/);
    const ports = item
      .get("spec", "ports")
      .list()
      .map(({ value }) => without(value, /^nodePort$/));
    return {
      spec: {
        ...spec,
        ports,
        ...(item.get("spec", "clusterIP").value === "None" && { clusterIP: "None" }),
      },
    };
  },
};

/** Programs also keep their state in annotations, so those of a live object are left out. */
export function bodyOf(object: Named, others: readonly Named[]): Json {
  const { metadata = {}, status: _, ...rest } = Object(object.item.value);
  const { labels, annotations, uid } = metadata;
  return {
    ...rest,
    metadata: { name: object.name, labels, ...(uid === undefined && { annotations }) },
    ...(Object.hasOwn(CHANGES, object.kind) && CHANGES[object.kind]?.(object, others)),
  };
}

export function workloadBodyOf({
  family: { head },
  kind,
  replicas,
  labels,
  template,
}: Workload): Json {
  const body = bodyOf(head, []);
  const spec = Object(body.spec);
  if (head.kind === "Pod") {
    // The scheduler and the admission have added these to a pod of a dump.
    const own = without(
      template.value,
      head.item.get("status").isMissing
        ? /^$/
        : /^(?:nodeName|priority|preemptionPolicy|ephemeralContainers)$/,
    );
    if (kind === "Pod") return { ...body, spec: own };
    const matchLabels = without(labels, /^pod-template-hash$/);
    const pod = { metadata: { labels: matchLabels }, spec: own };
    return {
      kind,
      metadata: { name: head.name },
      spec: { selector: { matchLabels }, template: pod },
    };
  }
  if (kind === "DaemonSet") return body;
  if (kind !== "Job") return { ...body, spec: { ...spec, replicas } };
  // The API has given a live Job a selector with its uid.
  const job = { ...body, spec: { ...spec, selector: undefined, manualSelector: undefined } };
  return rewritten(job, (key, value) => (key.endsWith("controller-uid") ? undefined : value));
}

/** Nobody knows how many real nodes have a label or a device, so the invented ones are asked only for their names. */
export function forInventedNodes(body: Json): Json {
  if (/^(?:Secret|ConfigMap|CustomResourceDefinition)$/.test(`${body.kind}`)) return body;
  const byName = (term: Json): Json => {
    const all: Json[] = Array.isArray(term.matchExpressions) ? term.matchExpressions : [];
    const own = all.flatMap((each) =>
      isNameLabel(`${each.key}`) ? { ...each, key: HOSTNAME } : [],
    );
    return {
      ...term,
      matchExpressions: own.length > 0 ? own : [{ key: HOSTNAME, operator: "Exists" }],
    };
  };
  return rewritten(body, (key, value) => {
    if (typeof value !== "object" || value === null) return value;
    if (key === "nodeSelectorTerms" && Array.isArray(value)) return value.map(byName);
    if (Array.isArray(value)) return value;
    if (key === "requests" || key === "limits") return without(value, /\/|^hugepages-/);
    if (key !== "nodeSelector") return value;
    return Object.fromEntries(
      Object.entries(value).flatMap(([label, name]) =>
        isNameLabel(label) ? [[HOSTNAME, name]] : [],
      ),
    );
  });
}
