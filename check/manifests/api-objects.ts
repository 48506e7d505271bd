/** What the real API gets of the manifests, in the order in which it gets them. */

import type { Named, Workload } from "../../sim/manifests/index.js";
import { DEFAULT_CLASS, storageClassOf } from "../../sim/manifests/index.js";
import type { ApiManifest } from "../../sim/scenario/index.js";
import { bodyOf, forInventedNodes, type Json, nodeOf, workloadBodyOf } from "./api-bodies.js";
import { claimsOf } from "./claims.js";
import { inventedNode } from "./invented-nodes.js";

const RBAC = "rbac.authorization.k8s.io/v1";
const ADMISSION = "admissionregistration.k8s.io/v1";

/** In the order of their creation, each with its group. A webhook comes after its server, which it would refuse otherwise. */
const KINDS: Readonly<Record<string, string>> = {
  Node: "v1",
  Namespace: "v1",
  PriorityClass: "scheduling.k8s.io/v1",
  StorageClass: "storage.k8s.io/v1",
  CustomResourceDefinition: "apiextensions.k8s.io/v1",
  ServiceAccount: "v1",
  ClusterRole: RBAC,
  ClusterRoleBinding: RBAC,
  Role: RBAC,
  RoleBinding: RBAC,
  ConfigMap: "v1",
  Secret: "v1",
  PersistentVolume: "v1",
  PersistentVolumeClaim: "v1",
  Service: "v1",
  Endpoints: "v1",
  Lease: "coordination.k8s.io/v1",
  PodDisruptionBudget: "policy/v1",
  DaemonSet: "apps/v1",
  StatefulSet: "apps/v1",
  Deployment: "apps/v1",
  ReplicaSet: "apps/v1",
  ReplicationController: "v1",
  Job: "batch/v1",
  Pod: "v1",
  MutatingWebhookConfiguration: ADMISSION,
  ValidatingWebhookConfiguration: ADMISSION,
};
const IS_GLOBAL =
  /^(?:Node|Namespace|\w+Class|CustomResourceDefinition|ClusterRole\w*|PersistentVolume|\w+Configuration)$/;
/** These come from the workloads that run, and from the nodes of the rehearsal. */
const IS_MADE =
  /^(?:Node|DaemonSet|StatefulSet|Deployment|ReplicaSet|ReplicationController|Job|Pod)$/;
/** In a live cluster these have the state of an election, which the empty volumes of a run would contradict. */
const OF_ELECTIONS = /^(?:Endpoints|Lease)$/;

const collectionOf = (apiVersion: string, plural: string, namespace?: string): string =>
  `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${namespace ? `/namespaces/${namespace}` : ""}/${plural}`;

const pluralOf = (kind: string): string =>
  kind.toLowerCase().replace(/ss$/, "sse").replace(/s?$/, "s");

const titleOf = ({ kind, namespace, name }: Omit<Named, "item">): string =>
  `${kind} ${IS_GLOBAL.test(kind) ? "" : namespace}/${name}`;

function manifestOf(given: Json, namespace: string, place?: string): ApiManifest {
  const kind = `${given.kind}`;
  const own = IS_GLOBAL.test(kind) ? undefined : namespace;
  const apiVersion = `${given.apiVersion ?? KINDS[kind]}`;
  const body = { ...given, apiVersion, metadata: { ...Object(given.metadata), namespace: own } };
  return { path: collectionOf(apiVersion, pluralOf(kind), own), body, ...(place && { place }) };
}

/** The objects of the kinds that the manifests define themselves, each with its definition's spec. */
export function customAmong(
  objects: readonly Named[],
): Map<Named, { scope?: string; names: { plural: string } }> {
  const definitions = objects.flatMap(({ kind, item }) =>
    kind === "CustomResourceDefinition" ? [Object(item.get("spec").value)] : [],
  );
  return new Map(
    objects.flatMap((object) => {
      const { apiVersion, kind } = Object(object.item.value);
      const own = definitions.find(
        ({ group, names }) => names?.kind === kind && `${apiVersion}`.startsWith(`${group}/`),
      );
      return own === undefined ? [] : [[object, own] as const];
    }),
  );
}

/** The Services that the API calls for the webhooks of an object. Undefined stands for a webhook outside of the cluster. */
export const servicesOfWebhooks = ({
  kind,
  item,
}: Named): ({ name?: string; namespace?: string } | undefined)[] =>
  kind.endsWith("WebhookConfiguration")
    ? item
        .get("webhooks")
        .list()
        .map((each) => each.get("clientConfig", "service").value as never)
    : [];

/** What the reader has chosen. */
export interface Selection {
  readonly all: readonly Named[];
  readonly workloads: readonly Workload[];
  readonly nodes: readonly string[];
  isChosen(of: { namespace: string }): boolean;
  /** Whether a Service has pods. */
  isServed(service: { name?: string; namespace?: string }): boolean;
}

/** The objects of the chosen namespaces, and those of no namespace that concern them. A live cluster has hundreds of other roles. */
function concerned({ all, isChosen, isServed }: Selection): Named[] {
  const isBound = ({ item }: Named): boolean =>
    item
      .get("subjects")
      .list()
      .some(({ value }) => {
        const { kind, name, namespace = "default" } = Object(value);
        return kind === "ServiceAccount"
          ? isChosen({ namespace })
          : /^system:serviceaccounts/.test(name);
      });
  const own = all.filter((each) => {
    const { kind, name, item } = each;
    if (kind === "ClusterRoleBinding") return isBound(each);
    if (kind === "Namespace") return isChosen({ namespace: name });
    if (kind === "PersistentVolume")
      return isChosen({
        namespace: item.get("spec", "claimRef", "namespace").text(each.namespace),
      });
    if (servicesOfWebhooks(each).some((service) => !service || !isServed(service))) return false;
    return IS_GLOBAL.test(kind) || isChosen(each);
  });
  const bound = new Set(own.map(({ item }) => item.get("roleRef", "name").value));
  return own.filter(
    ({ kind, name, item }) =>
      kind !== "ClusterRole" || bound.has(name) || item.get("metadata", "uid").isMissing,
  );
}

/** What a controller has made of these objects, as in a dump. The real one makes it again. */
export function ownedBy(owners: readonly Named[], all: readonly Named[]): Set<Named> {
  const owned = new Set<Named>();
  for (let level = owners; level.length > 0;) {
    const titles = new Set(level.map(({ kind, name }) => `${kind} ${name}`));
    level = all.filter(
      (each) =>
        !owned.has(each) &&
        each.item
          .get("metadata", "ownerReferences")
          .list()
          .some(({ value }) => titles.has(`${Object(value).kind} ${Object(value).name}`)),
    );
    for (const each of level) owned.add(each);
  }
  return owned;
}

/** What the pods name and the manifests lack. Any cluster that runs them has it. @param hasOperator - it may make the claims */
function impliedBy(
  workloads: readonly Workload[],
  hasOperator: boolean,
): [body: Json, namespace: string][] {
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return workloads.flatMap((workload) => {
    const { namespace, serviceAccount = "default", template } = workload;
    const priority = template.get("priorityClassName").text("");
    const claims = claimsOf(workload).filter(({ isPerPod }) => !isPerPod && !hasOperator);
    return [
      { kind: "ServiceAccount", metadata: { name: serviceAccount } },
      ...(/^(?:system-|$)/.test(priority)
        ? []
        : [{ kind: "PriorityClass", metadata: { name: priority }, value: 0 }]),
      ...claims.map(({ claim: name }) => ({
        kind: "PersistentVolumeClaim",
        metadata: { name },
        spec: claim,
      })),
    ].map((body): [Json, string] => [body, namespace]);
  });
}

/** The objects for the API, and those of the manifests that they stand for or that their controllers make again. */
export function apiObjectsOf(selection: Selection): { objects: ApiManifest[]; served: Set<Named> } {
  const { all, nodes } = selection;
  const chosen = concerned(selection);
  const custom = customAmong(chosen);
  const owned = ownedBy([...custom.keys()], all);
  const workloads = selection.workloads.filter(({ family }) => !owned.has(family.head));
  const givenNodes = all.filter(
    ({ kind, name, item }) =>
      kind === "Node" && nodes.includes(name) && !item.get("status", "allocatable").isMissing,
  );
  const placed = (body: Json): Json => (givenNodes.length > 0 ? body : forInventedNodes(body));
  const builtIn = chosen.filter(({ kind, item }, i) => {
    const isStale = OF_ELECTIONS.test(kind) && !item.get("metadata", "uid").isMissing;
    return (
      Object.hasOwn(KINDS, kind) &&
      !IS_MADE.test(kind) &&
      !isStale &&
      !owned.has(chosen[i] as Named)
    );
  });
  const hasDefault = builtIn.some(
    ({ item }) => item.get("metadata", "annotations", DEFAULT_CLASS).value === "true",
  );
  const namespaces = [...chosen.filter(({ kind }) => !IS_GLOBAL.test(kind)), ...workloads].map(
    ({ namespace }) => namespace,
  );
  const made = [
    ...nodes.map((name) =>
      manifestOf(
        nodeOf(givenNodes.find((each) => each.name === name)?.item.value ?? inventedNode(name)),
        "",
      ),
    ),
    ...builtIn.map((each) =>
      manifestOf(placed(bodyOf(each, builtIn)), each.namespace, each.item.get("kind").place),
    ),
    ...workloads.map((each) =>
      manifestOf(placed(workloadBodyOf(each)), each.namespace, each.place),
    ),
    ...namespaces.map((name) => manifestOf({ kind: "Namespace", metadata: { name } }, "")),
    ...(hasDefault ? [] : [manifestOf(storageClassOf("default", false, true), "")]),
    ...impliedBy(workloads, custom.size > 0).map(([body, namespace]) =>
      manifestOf(body, namespace),
    ),
  ];
  // What is written goes before what is implied.
  const unique = new Map<string, ApiManifest>();
  for (const each of made) {
    const title = titleOf({ kind: `${each.body.kind}`, ...Object(each.body.metadata) });
    if (!unique.has(title)) unique.set(title, each);
  }
  const rankOf = ({ body }: ApiManifest): number => Object.keys(KINDS).indexOf(`${body.kind}`);
  const ofOperators = [...custom].flatMap(([object, { scope, names }]): ApiManifest | [] => {
    if (owned.has(object)) return [];
    const namespace = scope === "Cluster" ? undefined : object.namespace;
    const { metadata, ...rest } = placed(bodyOf(object, []));
    const path = collectionOf(`${rest.apiVersion}`, names.plural, namespace);
    return {
      path,
      body: { ...rest, metadata: { ...Object(metadata), namespace } },
      place: object.item.get("kind").place,
      isCustom: true,
    };
  });
  const objects = [...[...unique.values()].sort((a, b) => rankOf(a) - rankOf(b)), ...ofOperators];
  // A log has no key whose value is undefined.
  return {
    objects: JSON.parse(JSON.stringify(objects)),
    served: new Set([...builtIn, ...custom.keys(), ...owned]),
  };
}
