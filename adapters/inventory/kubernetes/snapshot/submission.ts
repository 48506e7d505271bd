import type { Labels } from "../../../../core/models/kubernetes/index.js";
import { Field } from "../../field.js";
import { START } from "../../problems.js";
import { mapOf } from "./replacement.js";
import { readTemplate, replacementOf } from "./templates.js";

/**
 * The request with which a controller creates the replacement of a pod. It may hold secrets. Null if the owner doesn't have the
 * template, as below the partition of a StatefulSet.
 *
 * @param owner - the controller's object, as the API returns it
 * @param name - of the pod, without its namespace
 */
export function submissionOf(owner: unknown, name: string, labels: Labels): object | null {
  const object = new Field({ problems: { file: "", refuse: () => {} }, find: START }, owner);
  const template = readTemplate(object, null);
  if (template === null) return null;
  const volumes = template.claims.map((claim) => ({
    name: claim,
    persistentVolumeClaim: { claimName: `${claim}-${name}` },
  }));
  const { submitted } = replacementOf(name, { metadata: { labels }, spec: { volumes } }, template);
  if (submitted === null) return null;
  const { apiVersion, kind, metadata, spec } = mapOf(owner);
  const { name: ownerName, namespace, uid } = mapOf(metadata);
  const common = {
    namespace,
    generateName: `${ownerName}-`,
    labels: submitted.metadata.labels,
    annotations: submitted.metadata.annotations,
    finalizers: submitted.metadata.finalizers,
    // `blockOwnerDeletion` is left out, because some clusters demand a further permission for it.
    ownerReferences: [{ apiVersion, kind, name: ownerName, uid, controller: true }],
  };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: common, spec: submitted.spec };
  if (kind !== "StatefulSet") return pod;
  const identity = {
    "statefulset.kubernetes.io/pod-name": name,
    "apps.kubernetes.io/pod-index": name.slice(name.lastIndexOf("-") + 1),
  };
  return {
    ...pod,
    metadata: { ...common, name, labels: { ...mapOf(common.labels), ...identity } },
    spec: { ...submitted.spec, hostname: name, subdomain: mapOf(spec).serviceName },
  };
}
