/** What the API has, as seen from its own host. */
import type { ApiSpec, PodService } from "../../../scenario/index.js";
import type { Endpoint } from "../sandbox.js";
import type { Services } from "../services.js";
import type { ApiClient, Mirror } from "./client.js";
import { type ApiObject, controllerOf, keyOf } from "./objects.js";
import type { Owner } from "./reader.js";

export const SLICES = "/apis/discovery.k8s.io/v1/endpointslices";

const COLLECTIONS = {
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
} as const;

export type Kind = keyof typeof COLLECTIONS;

export const WORKLOADS = ["Deployment", "StatefulSet", "DaemonSet", "Job"] as const;

/** In place of a line, for what no object of the manifests owns. */
const NO_PLACE = "made through the API";

/** `object` is undefined after a deletion, and `former` for a new one. */
export type OnChange = (kind: string, object: ApiObject, former: ApiObject) => void;

/** The pods that EndpointSlices list for a Service. An address that no pod has ever had leads nowhere. */
export function endpointsIn(
  slices: readonly ApiObject[],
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
        (slice.ports ?? []).map((each: ApiObject) => [each.name ?? "", each.port]),
      );
      return (slice.endpoints ?? []).flatMap(({ addresses, conditions }: ApiObject) => {
        const sandbox = services.at(addresses[0]);
        const { ready = true, serving = ready, terminating = false } = conditions ?? {};
        return sandbox ? { sandbox, ports, isServing: serving, isTerminating: terminating } : [];
      });
    });
}

export class View {
  /** By kind. It also has the custom resources of the manifests. */
  readonly #mirrors = new Map<string, Mirror>();
  /** By `Kind namespace/name`, the line of each object of the manifests. */
  readonly #places = new Map<string, string>();
  readonly customKinds: readonly string[];

  constructor(client: ApiClient, { objects, next = [] }: ApiSpec, onChange: OnChange) {
    const custom = new Map<string, string>();
    for (const { path, body, place, isCustom } of [...next, ...objects]) {
      if (place !== undefined) this.#places.set(`${body.kind} ${keyOf(body)}`, place);
      if (isCustom && !Object.hasOwn(COLLECTIONS, `${body.kind}`))
        custom.set(`${body.kind}`, path.replace(/\/namespaces\/[^/]+(?=\/)/, ""));
    }
    this.customKinds = [...custom.keys()];
    for (const [kind, path] of [...Object.entries(COLLECTIONS), ...custom])
      this.#mirrors.set(
        kind,
        client.mirror(path, (object, former) => onChange(kind, object, former)),
      );
  }

  all(kind: Kind | (string & {})): ApiObject[] {
    return this.#mirrors.get(kind)?.all ?? [];
  }

  get(kind: string, namespace: string, name: string): ApiObject {
    return this.#mirrors.get(kind)?.get(namespace, name);
  }

  isWritten(kind: string, object: ApiObject): boolean {
    return this.#places.has(`${kind} ${keyOf(object)}`);
  }

  /** The line of an object in the manifests, or else that of its nearest owner. */
  placeOf(kind: string, object: ApiObject, depth = 0): string {
    const own = this.#places.get(`${kind} ${keyOf(object)}`);
    const owner = controllerOf(object);
    // Owners may form a circle.
    if (own !== undefined || owner === undefined || depth > 8) return own ?? NO_PLACE;
    const { namespace } = object.metadata;
    const known =
      this.get(owner.kind, namespace, owner.name) ?? this.get(owner.kind, "", owner.name);
    return this.placeOf(
      owner.kind,
      known ?? { metadata: { namespace, name: owner.name } },
      depth + 1,
    );
  }

  ownerOf(pod: ApiObject): Owner {
    const { namespace, labels = {} } = pod.metadata;
    let { kind, name } = controllerOf(pod) ?? { kind: "Pod", name: pod.metadata.name };
    // The name of a ReplicaSet is that of its Deployment with this hash.
    const hash = `-${labels["pod-template-hash"]}`;
    if (kind === "ReplicaSet" && name.endsWith(hash))
      [kind, name] = ["Deployment", name.slice(0, -hash.length)];
    const known = this.get(kind, namespace, name) ?? this.get(kind, "", name);
    const object = known ?? { metadata: { namespace, name } };
    const own = WORKLOADS.find((each) => each === kind);
    return {
      kind: own ?? "Pod",
      name,
      title: `${kind} ${namespace}/${name}`,
      place: this.placeOf(kind, object),
      replicas: own && (known?.spec.replicas ?? known?.status.desiredNumberScheduled),
      isWritten: !this.customKinds.includes(kind) && this.isWritten(kind, object),
    };
  }

  /** The latest warning about an object, or about one of its ReplicaSets. */
  warningAbout({ metadata: { namespace = "default", name } }: ApiObject): string | undefined {
    const versionOf = (event: ApiObject): number => Number(event.metadata.resourceVersion);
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
