/** What the real API gets of the manifests. No controller runs there, so a workload is only an object that programs can read. */
import {
  type ApiSpec,
  KUBERNETES_SECRET,
  type PodService,
  referenceTo,
  valuesOfSecret,
} from "../../sim/scenario/index.js";
import type { Named } from "./item.js";
import type { Workload } from "./workloads.js";

type Json = Record<string, unknown>;

/** In the order of their creation. */
const KINDS: readonly string[] =
  `CustomResourceDefinition ServiceAccount ClusterRole ClusterRoleBinding Role RoleBinding ConfigMap Secret
  Service Endpoints Lease Deployment StatefulSet DaemonSet`.split(/\s+/);
const IS_GLOBAL = /^(?:ClusterRole|ClusterRoleBinding|CustomResourceDefinition)$/;
/** In a live cluster these have the state of an election, which the empty volumes of a run would contradict. */
const OF_ELECTIONS = /^(?:Endpoints|Lease)$/;

const collectionOf = (apiVersion: string, plural: string, namespace?: string): string =>
  `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${namespace ? `/namespaces/${namespace}` : ""}/${plural}`;

const isLive = ({ item }: Named): boolean => !item.get("metadata", "uid").isMissing;

/** Programs also keep their state in annotations, so those of a live object are left out. */
function bodyOf(object: Named): Json {
  // No controller fills in the rules of an aggregated role, so it keeps those that it has.
  const { metadata, status: _, aggregationRule: _rule, ...rest } = Object(object.item.value);
  const { labels, annotations } = metadata;
  return {
    ...rest,
    metadata: { name: object.name, labels, ...(!isLive(object) && { annotations }) },
  };
}

/** A schema can have a megabyte, and the manifests' objects have passed it elsewhere. */
function withoutSchemas({ conversion: _, versions, ...spec }: Json): Json {
  const schema = {
    openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  };
  const all = Array.isArray(versions) ? versions : [];
  return { ...spec, versions: all.map((version) => ({ ...version, schema })) };
}

function changesOf(object: Named, services: readonly PodService[]): Json {
  const { item, kind, namespace, name } = object;
  if (kind === "CustomResourceDefinition")
    return { spec: withoutSchemas(Object(item.get("spec").value)) };
  if (kind === "Secret") {
    const values = valuesOfSecret(item.value);
    const referencesTo = (isBinary: boolean): Json =>
      Object.fromEntries(
        values.flatMap((each) =>
          each.isBinary === isBinary ? [[each.key, referenceTo(KUBERNETES_SECRET, each.name)]] : [],
        ),
      );
    // The annotation of `kubectl apply` repeats the values.
    const metadata = { name, labels: item.get("metadata", "labels").value };
    return { metadata, data: referencesTo(true), stringData: referencesTo(false) };
  }
  const service = services.find(
    (each) => kind === "Service" && each.name === name && each.namespace === namespace,
  );
  if (service === undefined) return {};
  const { address = "None", selector, ports, publishesNotReady = false } = service;
  const spec = {
    clusterIP: ports.length === 0 ? "None" : address,
    selector,
    ports: ports.map(({ target: targetPort, ...port }) => ({ ...port, targetPort })),
    publishNotReadyAddresses: publishesNotReady,
  };
  return { spec };
}

/** The API would check each volume and each mount, and programs seldom read them. */
function podSpecOf({ template }: Workload): Json {
  const withoutMounts = (key: string): Json[] =>
    template
      .get(key)
      .list()
      .map(({ value }) => ({
        ...Object(value),
        volumeMounts: undefined,
        volumeDevices: undefined,
      }));
  const [containers, initContainers] = [
    withoutMounts("containers"),
    withoutMounts("initContainers"),
  ];
  return { ...Object(template.value), volumes: undefined, containers, initContainers };
}

/** The objects of the kinds that the manifests define themselves. */
function customAmong(objects: readonly Named[]): [object: Named, path: string][] {
  const definitions = objects.flatMap(({ kind, item }) =>
    kind === "CustomResourceDefinition" ? [Object(item.get("spec").value)] : [],
  );
  return objects.flatMap((object) => {
    const { apiVersion, kind } = Object(object.item.value);
    const own = definitions.find(
      ({ group, names }) => names?.kind === kind && `${apiVersion}`.startsWith(`${group}/`),
    );
    if (own === undefined) return [];
    const namespace = own.scope === "Cluster" ? undefined : object.namespace;
    return [[object, collectionOf(apiVersion, own.names.plural, namespace)]];
  });
}

/** @param objects - those of the namespaces whose pods run, and those of no namespace */
export function apiOf(
  objects: readonly Named[],
  workloads: readonly Workload[],
  services: readonly PodService[],
): Omit<ApiSpec, "programs"> {
  const builtIn = KINDS.flatMap((kind) =>
    objects
      .filter((each) => each.kind === kind && !(OF_ELECTIONS.test(kind) && isLive(each)))
      .map((each): [Named, string] => {
        const plural = kind.toLowerCase().replace(/s?$/, "s");
        const namespace = IS_GLOBAL.test(kind) ? undefined : each.namespace;
        return [each, collectionOf(each.item.get("apiVersion").text(""), plural, namespace)];
      }),
  );
  const all = [...builtIn, ...customAmong(objects)];
  const namespaces = new Set(
    [...workloads, ...all.map(([each]) => each)].map(({ namespace }) => namespace),
  );
  const made = {
    objects: [
      ...[...namespaces].map((name) => ({
        path: "/api/v1/namespaces",
        body: { metadata: { name } },
      })),
      ...all.map(([each, path]) => ({
        path,
        body: { ...bodyOf(each), ...changesOf(each, services) },
      })),
    ],
    specs: Object.fromEntries(
      workloads.map((each) => [`${each.namespace}/${each.name}`, podSpecOf(each)]),
    ),
  };
  // A log has no key whose value is undefined.
  return JSON.parse(JSON.stringify(made));
}

/** The objects of the chosen namespaces, and those of no namespace that concern them. A live cluster has hundreds of other roles. */
export function objectsFor(
  all: readonly Named[],
  isChosen: (of: { namespace: string }) => boolean,
): Named[] {
  const concerns = ({ item }: Named): boolean =>
    item
      .get("subjects")
      .list()
      .some(({ value }) => {
        const { kind, name, namespace = "default" } = Object(value);
        return kind === "ServiceAccount"
          ? isChosen({ namespace })
          : /^system:serviceaccounts/.test(name);
      });
  const own = all.filter((each) =>
    each.kind === "ClusterRoleBinding"
      ? concerns(each)
      : each.kind !== "ClusterRole" && (isChosen(each) || IS_GLOBAL.test(each.kind)),
  );
  const bound = new Set(own.map(({ item }) => item.get("roleRef", "name").value));
  return [...own, ...all.filter(({ kind, name }) => kind === "ClusterRole" && bound.has(name))];
}
