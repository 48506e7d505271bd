/** A cluster in which the operator in `sites` has made the workload `web` of a Site in `shop`. */
import { deployment, object, service } from "./objects.js";

const RBAC = "rbac.authorization.k8s.io";

export const inNamespace = (namespace: string, given: object, metadata = {}): object => ({
  ...given,
  metadata: { ...Object(given).metadata, namespace, ...metadata },
});

export function definitionOf(kind: string, group = "example.org", metadata = {}): object {
  const plural = `${kind.toLowerCase()}s`;
  const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  return object(
    "CustomResourceDefinition",
    `${plural}.${group}`,
    { metadata, spec: { group, scope: "Namespaced", names: { kind, plural }, versions } },
    "apiextensions.k8s.io/v1",
  );
}

export const customOf = (kind: string, name: string, metadata = {}): object =>
  object(
    kind,
    name,
    { metadata: { namespace: "shop", ...metadata }, spec: {}, status: { phase: "of-yesterday" } },
    "example.org/v1",
  );

export const madeBy = (kind: string, name: string, uid: string): object => ({
  ownerReferences: [{ apiVersion: "example.org/v1", kind, name, uid, controller: true }],
});

/** A Deployment with a Service, whose account may do anything in these groups. */
export function operatorOf(
  namespace: string,
  name: string,
  apiGroups: readonly string[],
  { container = {}, pod = {} } = {},
): object[] {
  const selector = { matchLabels: { app: name } };
  const rules = [{ apiGroups, resources: ["*"], verbs: ["*"] }];
  const roleRef = { apiGroup: RBAC, kind: "ClusterRole", name };
  const subjects = [{ kind: "ServiceAccount", name, namespace }];
  return [
    ...[
      deployment(container, { serviceAccountName: name, ...pod }, { selector }, name),
      object("ServiceAccount", name, {}),
      service(name),
    ].map((each) => inNamespace(namespace, each)),
    object("ClusterRole", name, { rules }, `${RBAC}/v1`),
    object("ClusterRoleBinding", name, { roleRef, subjects }, `${RBAC}/v1`),
  ];
}
