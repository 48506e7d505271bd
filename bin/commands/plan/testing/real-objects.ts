import type { Item } from "./cluster.js";

/** The definition of a custom resource that may have any fields. */
export const definition = (group: string, version: string, kind: string, scope: string): object => {
  const plural = `${kind.toLowerCase()}s`;
  const schema = {
    openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope,
      names: { kind, plural },
      versions: [{ name: version, served: true, storage: true, schema }],
    },
  };
};

/** Adds the fields that the real server demands, and that no plan reads. */
export function complete(item: Item): object {
  const storage = { storage: "1Gi" };
  const more = {
    Pod: { containers: [{ name: "main", image: "none" }] },
    PersistentVolume: { capacity: storage },
    PersistentVolumeClaim: { accessModes: ["ReadWriteOnce"], resources: { requests: storage } },
  }[item.kind];
  const { ownerReferences: owners, ...metadata } = item.metadata as {
    ownerReferences?: object[];
  };
  const ownerReferences = owners?.map((owner) => ({ ...owner, uid: "1" }));
  return {
    apiVersion: "v1",
    ...item,
    metadata: { ...metadata, ownerReferences },
    spec: { ...(item.spec as object), ...more },
  };
}
