/** The fields of the API's objects that Orrery reads. The server has validated the objects, and has filled in their defaults. */
type Texts = Readonly<Record<string, string>>;

export interface OwnerReference {
  readonly kind: string;
  readonly name: string;
  readonly controller?: boolean;
}

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

/** Enough of an object to find it, and its owners. */
export interface Named {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly ownerReferences?: readonly OwnerReference[];
  };
}

interface Status {
  readonly conditions?: readonly Condition[];
}

export interface ApiObject extends Named {
  readonly metadata: Named["metadata"] & {
    readonly uid: string;
    readonly resourceVersion: string;
    readonly generation?: number;
    readonly labels?: Texts;
    readonly annotations?: Texts;
    readonly deletionTimestamp?: string;
    readonly deletionGracePeriodSeconds?: number;
  };
  readonly status?: Status;
}

interface Namespaced extends ApiObject {
  readonly metadata: ApiObject["metadata"] & { readonly namespace: string };
}

export interface Pod extends Namespaced {
  readonly spec: {
    readonly nodeName?: string;
    readonly schedulerName: string;
    readonly serviceAccountName: string;
    readonly restartPolicy: string;
    readonly containers: readonly { readonly image: string }[];
    readonly initContainers?: readonly { readonly image: string }[];
    readonly volumes?: readonly { readonly emptyDir?: object }[];
    readonly readinessGates?: readonly { readonly conditionType: string }[];
  };
  readonly status: Status & { readonly phase: string };
}

export interface ApiNode extends ApiObject {
  readonly spec: {
    readonly unschedulable?: boolean;
    readonly taints?: readonly { readonly key: string }[];
  };
  readonly status: Status & { readonly nodeInfo?: { readonly bootID: string } };
}

/** A Deployment, a StatefulSet, a DaemonSet or a Job. Each has only some of these fields, and omits a count of 0. */
export interface Workload extends Namespaced {
  readonly spec: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly suspend?: boolean;
    readonly updateStrategy?: {
      readonly type?: string;
      readonly rollingUpdate?: { readonly partition?: number };
    };
  };
  readonly status: Status & {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly availableReplicas?: number;
    readonly updatedReplicas?: number;
    readonly desiredNumberScheduled?: number;
    readonly numberAvailable?: number;
    readonly updatedNumberScheduled?: number;
  };
}

export interface Claim extends Namespaced {
  readonly spec: {
    readonly storageClassName?: string;
    readonly volumeName?: string;
    readonly accessModes: readonly string[];
    readonly volumeMode: string;
    readonly resources: { readonly requests: Texts };
  };
}

export interface Service extends Namespaced {
  readonly spec: { readonly clusterIP?: string; readonly selector?: Texts };
}

export interface EndpointSlice extends Namespaced {
  readonly ports: readonly { readonly name?: string; readonly port: number }[] | null;
  readonly endpoints:
    | readonly {
        readonly addresses: readonly [string, ...string[]];
        readonly conditions?: Readonly<
          Partial<Record<"ready" | "serving" | "terminating", boolean>>
        >;
      }[]
    | null;
}

export interface ApiEvent extends Namespaced {
  readonly involvedObject: { readonly kind: string; readonly name: string };
  readonly message: string;
}

export interface Lease extends Namespaced {
  readonly spec?: { readonly holderIdentity?: string };
}

/** Its status is its operator's own. These fields are only a custom. */
export interface CustomResource extends ApiObject {
  readonly status?: Status & { readonly phase?: unknown; readonly phaseReason?: unknown };
}

/** The kinds of Kubernetes itself that Orrery follows. */
export interface Kinds {
  readonly Node: ApiNode;
  readonly Secret: ApiObject;
  readonly ConfigMap: ApiObject;
  readonly PersistentVolumeClaim: Claim;
  readonly StorageClass: ApiObject & { readonly provisioner: string };
  readonly Service: Service;
  readonly Deployment: Workload;
  readonly StatefulSet: Workload;
  readonly DaemonSet: Workload;
  readonly Job: Workload;
  readonly Pod: Pod;
  readonly EndpointSlice: EndpointSlice;
  readonly Event: ApiEvent;
  readonly Lease: Lease;
}

/** Any other name is that of a custom resource. */
export type ObjectOf<Kind extends string> = Kind extends keyof Kinds ? Kinds[Kind] : CustomResource;

/** `object` is undefined after a deletion, and `former` for a new one. */
export type Change = {
  [Kind in keyof Kinds]: {
    readonly kind: Kind;
    readonly object: Kinds[Kind] | undefined;
    readonly former: Kinds[Kind] | undefined;
  };
}[keyof Kinds];

/** The body of a reply: an object, a list, a token, or a `Status` that explains a failure. */
export interface ApiReply {
  readonly kind?: string;
  readonly metadata?: { readonly resourceVersion?: string };
  readonly items?: readonly ApiObject[] | null;
  /** A text in a `Status`. */
  readonly status?: string | { readonly token?: string };
  readonly code?: number;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly message: string }[] };
}
