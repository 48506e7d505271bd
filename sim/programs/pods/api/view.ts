/** What the API has, as seen from its own host. */

import type { ApiSpec, PodService } from "../../../scenario/index.js";
import type { Endpoint } from "../sandbox.js";
import type { Services } from "../services.js";
import type { ApiClient, Mirror } from "./client.js";
import type {
  ApiEvent,
  ApiObject,
  Change,
  EndpointSlice,
  Kinds,
  Named,
  ObjectOf,
  Pod,
} from "./kinds.js";
import { controllerOf, keyOf, keyOfManifest } from "./objects.js";
import type { Owner } from "./reader.js";

export const SLICES = "/apis/discovery.k8s.io/v1/endpointslices";

const COLLECTIONS: Readonly<Record<keyof Kinds, string>> = {
  Node: "/api/v1/nodes",
  Secret: "/api/v1/secrets",
  ConfigMap: "/api/v1/configmaps",
  PersistentVolumeClaim: "/api/v1/persistentvolumeclaims",
  StorageClass: "/apis/storage.k8s.io/v1/storageclasses",
  Service: "/api/v1/services",
  Deployment: "/apis/apps/v1/deployments",
  StatefulSet: "/apis/apps/v1/statefulsets",
  DaemonSet: "/apis/apps/v1/daemonsets",
  Job: "/apis/batch/v1/jobs",
  Pod: "/api/v1/pods",
  EndpointSlice: SLICES,
  Event: "/api/v1/events?fieldSelector=type%3DWarning",
  Lease: "/apis/coordination.k8s.io/v1/leases?fieldSelector=metadata.namespace!%3Dkube-node-lease",
};

export const WORKLOADS = ["Deployment", "StatefulSet", "DaemonSet", "Job"] as const;

/** In place of a line, for what no object of the manifests owns. */
const NO_PLACE = "made through the API";

/** The pods that EndpointSlices list for a Service. An address that no pod has ever had leads nowhere. */
export function endpointsIn(
  slices: readonly EndpointSlice[],
  { name, namespace }: Pick<PodService, "name" | "namespace">,
  services: Services,
): Endpoint[] {
  return slices
    .filter(
      ({ metadata }) =>
        metadata.namespace === namespace &&
        metadata.labels?.["kubernetes.io/service-name"] === name,
    )
    .flatMap((slice) => {
      const ports = Object.fromEntries(
        (slice.ports ?? []).map((each) => [each.name ?? "", each.port]),
      );
      return (slice.endpoints ?? []).flatMap(({ addresses, conditions }) => {
        const sandbox = services.at(addresses[0]);
        const { ready = true, serving = ready, terminating = false } = conditions ?? {};
        return sandbox ? { sandbox, ports, isServing: serving, isTerminating: terminating } : [];
      });
    });
}

export class View {
  /** By kind. It also has the custom resources of the manifests. */
  readonly #mirrors = new Map<string, Mirror<ApiObject>>();
  /** By `Kind namespace/name`, the line of each object of the manifests. */
  readonly #places = new Map<string, string>();
  readonly customKinds: readonly string[];

  constructor(
    client: ApiClient,
    { objects, next = [] }: ApiSpec,
    onChange: (change: Change) => void,
  ) {
    const custom = new Map<string, string>();
    for (const object of [...next, ...objects]) {
      const { path, body, place, isCustom } = object;
      if (place !== undefined) this.#places.set(`${body.kind} ${keyOfManifest(object)}`, place);
      if (isCustom && !Object.hasOwn(COLLECTIONS, `${body.kind}`))
        custom.set(`${body.kind}`, path.replace(/\/namespaces\/[^/]+(?=\/)/, ""));
    }
    this.customKinds = [...custom.keys()];
    for (const [kind, path] of Object.entries(COLLECTIONS))
      this.#mirrors.set(
        kind,
        client.mirror(path, (object, former) => onChange({ kind, object, former } as Change)),
      );
    for (const [kind, path] of custom)
      this.#mirrors.set(
        kind,
        client.mirror(path, () => {}),
      );
  }

  all<Kind extends string>(kind: Kind): ObjectOf<Kind>[] {
    return (this.#mirrors.get(kind)?.all ?? []) as ObjectOf<Kind>[];
  }

  get<Kind extends string>(
    kind: Kind,
    namespace: string,
    name: string,
  ): ObjectOf<Kind> | undefined {
    return this.#mirrors.get(kind)?.get(namespace, name) as ObjectOf<Kind> | undefined;
  }

  isWritten(kind: string, object: Named): boolean {
    return this.#places.has(`${kind} ${keyOf(object)}`);
  }

  /** The line of an object in the manifests, or else that of its nearest owner. */
  placeOf(kind: string, object: Named, depth = 0): string {
    const own = this.#places.get(`${kind} ${keyOf(object)}`);
    const owner = controllerOf(object);
    // Owners may form a circle.
    if (own !== undefined || owner === undefined || depth > 8) return own ?? NO_PLACE;
    const { namespace = "" } = object.metadata;
    const known =
      this.get(owner.kind, namespace, owner.name) ?? this.get(owner.kind, "", owner.name);
    return this.placeOf(
      owner.kind,
      known ?? { metadata: { namespace, name: owner.name } },
      depth + 1,
    );
  }

  ownerOf(pod: Pod): Owner {
    const { namespace, labels = {} } = pod.metadata;
    let { kind, name } = controllerOf(pod) ?? { kind: "Pod", name: pod.metadata.name };
    // The name of a ReplicaSet is that of its Deployment with this hash.
    const hash = `-${labels["pod-template-hash"]}`;
    if (kind === "ReplicaSet" && name.endsWith(hash))
      [kind, name] = ["Deployment", name.slice(0, -hash.length)];
    const known = this.get(kind, namespace, name) ?? this.get(kind, "", name);
    const object = known ?? { metadata: { namespace, name } };
    const own = WORKLOADS.find((each) => each === kind);
    const workload = own && this.get(own, namespace, name);
    return {
      kind: own ?? "Pod",
      name,
      title: `${kind} ${namespace}/${name}`,
      place: this.placeOf(kind, object),
      replicas: workload?.spec.replicas ?? workload?.status.desiredNumberScheduled,
      isWritten: !this.customKinds.includes(kind) && this.isWritten(kind, object),
    };
  }

  /** The latest warning about an object, or about one of its ReplicaSets. */
  warningAbout({ metadata: { namespace = "default", name } }: Named): string | undefined {
    const versionOf = (event: ApiEvent): number => Number(event.metadata.resourceVersion);
    return this.all("Event")
      .filter(({ metadata, involvedObject: about }) => {
        const isOwn =
          about.kind === "ReplicaSet" ? about.name.startsWith(`${name}-`) : about.name === name;
        return metadata.namespace === namespace && isOwn;
      })
      .sort((a, b) => versionOf(a) - versionOf(b))
      .at(-1)?.message;
  }
}
