/** What a pod needs from outside to start. */
import type { Field } from "../../field.js";

/** An object of the pod's namespace, perhaps with one of its keys. */
export interface Reference {
  readonly kind: "ConfigMap" | "Secret" | "ServiceAccount";
  readonly name: string;
  readonly key?: string;
}

export interface Needs {
  /** Without those that are optional. */
  readonly references: readonly Reference[];
  readonly images: readonly { readonly image: string; readonly policy: string }[];
  /** Pods with the same value have the same right to pull an image. */
  readonly login: string;
}

function referencesIn(kind: Reference["kind"], source: Field): Reference[] {
  if (source.isMissing || source.get("optional").flag()) return [];
  const name = source.get("name").text() || source.get("secretName").text();
  const keys = [source, ...source.get("items").items()].map((each) => each.get("key").text());
  return [{ kind, name }, ...keys.filter(Boolean).map((key) => ({ kind, name, key }))];
}

/** @param suffix - of the two keys, as in `configMapKeyRef` and `secretKeyRef` */
const referencesOf = (holder: Field, suffix: string): Reference[] => [
  ...referencesIn("ConfigMap", holder.get(`configMap${suffix}`)),
  ...referencesIn("Secret", holder.get(`secret${suffix}`)),
];

/** @param spec - of a pod or a template */
export function readNeeds(spec: Field, namespace: string): Needs {
  const containers = ["initContainers", "containers"].flatMap((key) => spec.get(key).items());
  const itemsOf = (key: string): Field[] => containers.flatMap((each) => each.get(key).items());
  // The API server adds this volume, and a controller keeps its ConfigMap in each namespace.
  const volumes = spec
    .get("volumes")
    .items()
    .filter((volume) => !volume.get("name").text().startsWith("kube-api-access-"))
    .flatMap((volume) => [volume, ...volume.get("projected", "sources").items()]);
  const account = spec.get("serviceAccountName").text() || "default";
  const secrets = spec
    .get("imagePullSecrets")
    .items()
    .map((each) => each.get("name").text());
  return {
    references: [
      ...volumes.flatMap((volume) => referencesOf(volume, "")),
      ...itemsOf("envFrom").flatMap((each) => referencesOf(each, "Ref")),
      ...itemsOf("env").flatMap((each) => referencesOf(each.get("valueFrom"), "KeyRef")),
      ...(account === "default" ? [] : [{ kind: "ServiceAccount", name: account } as const]),
    ],
    images: containers.map((each) => ({
      image: each.get("image").text(),
      policy: each.get("imagePullPolicy").text(),
    })),
    login: secrets.length === 0 ? "" : `${namespace}/${secrets.sort()}`,
  };
}
