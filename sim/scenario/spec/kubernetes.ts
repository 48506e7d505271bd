import * as z from "zod";
import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import {
  type AfterFailure,
  CONTROLLER_NAMES,
  type ControllerName,
  type ControllerSettings,
  type Pool,
  type Procedure,
  type WeeklyWindow,
} from "../../../core/models/drain-controller/index.js";
import {
  NODE_DRAIN_POLICIES,
  type Pod,
  type PodSpec,
  type Snapshot,
} from "../../../core/models/kubernetes/index.js";
import {
  count,
  duration,
  micros,
  nodes,
  positiveSpan,
  text,
  textMap,
  texts,
  zoneTable,
} from "../schema/json-fields.js";
import type { Span } from "../values/span.js";

/** A snapshot as JSON. Pods name their spec by its number, because equal pods must share one. Its nodes are hosts, so no pool grows. */
export interface StoredCluster extends Omit<Snapshot, "pods" | "pools"> {
  readonly specs: readonly PodSpec[];
  readonly pods: readonly (Omit<Pod, "spec"> & { readonly spec: number })[];
}

/** The Kubernetes cluster whose nodes some hosts are. */
export interface KubernetesSpec {
  /** The host of each node. */
  readonly hosts: readonly NodeIndex[];
  /** Pods without a node are placed when the run begins. */
  readonly cluster: StoredCluster;
  readonly podStart: Span;
  readonly podStop: Span;
  /** A drain or a lock that lasts longer violates an invariant. */
  readonly stuckAfter: Micros;
  readonly controller: ControllerName;
  /** The remaining settings are null where the controller's default applies. */
  readonly maxReboots: Pool["max"] | null;
  readonly window: WeeklyWindow | null;
  readonly period: Micros | null;
  readonly lockExpiry: Micros | null;
  readonly drainTimeout: Micros | null;
  readonly afterFailure: AfterFailure | null;
  readonly force: boolean | null;
  /** Those of a rehearsal's controller. They replace all the others. */
  readonly settings?: ControllerSettings | undefined;
}

/** It leaves out what only a plan's doubts and estimates need. */
export function storeCluster(snapshot: Snapshot): StoredCluster {
  const {
    pods,
    pools: _pools,
    podless: _podless,
    rebuilds: _rebuilds,
    usage: _usage,
    volumeDoubt: _doubt,
    ...rest
  } = snapshot;
  const numbers = new Map([...new Set(pods.map(({ spec }) => spec))].map((spec, i) => [spec, i]));
  return {
    ...rest,
    owners: rest.owners.map(({ mayBeMissing: _, ...owner }) => owner),
    specs: [...numbers.keys()],
    pods: pods.map(({ isStuck: _stuck, startingSinceMs: _since, ...pod }) => ({
      ...pod,
      spec: numbers.get(pod.spec) as number,
    })),
  };
}

export function restoreCluster({ pods, specs, ...rest }: StoredCluster): Snapshot {
  return { ...rest, pods: pods.map((pod) => ({ ...pod, spec: specs[pod.spec] as PodSpec })) };
}

const flag = z.boolean();
const quantities = z.record(text, z.number().min(0));
const effect = z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]);
const operator = z.enum(["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]);
const selector = z.array(z.strictObject({ key: text, operator, values: texts }));
const nodeTerms = z.array(z.array(selector));
const podQuery = z.strictObject({
  selector: selector.nullable(),
  namespaces: texts,
  namespaceSelector: selector.nullable(),
});
const affinity = z.array(podQuery.extend({ topologyKey: text }));
const gate = z.strictObject({
  webhook: text,
  service: text,
  pods: podQuery,
  doubt: text.exactOptional(),
});

const ownSpec = z.strictObject({
  namespace: text,
  labels: textMap,
  requests: quantities,
  priority: z.int(),
  mayPreempt: flag,
  tolerations: z.array(
    z.strictObject({
      key: text,
      value: text.nullable(),
      effect: effect.nullable(),
      duration: z.number().exactOptional(),
    }),
  ),
  nodeAffinity: nodeTerms,
  volumes: nodeTerms,
  exclusiveClaims: texts,
  disks: z
    .array(z.strictObject({ name: text, resource: text.nullable(), isSingleNode: flag }))
    .exactOptional(),
  deletedClaim: text.exactOptional(),
  startDelay: z.number().min(0).exactOptional(),
  ports: z.array(z.strictObject({ port: count, protocol: text, address: text })),
  affinity,
  antiAffinity: affinity,
  spread: z.array(
    z.strictObject({
      selector: selector.nullable(),
      topologyKey: text,
      maxSkew: count,
      minDomains: count,
      honorsAffinity: flag,
      honorsTaints: flag,
    }),
  ),
  preferences: z
    .strictObject({
      nodes: z.array(z.strictObject({ weight: z.int(), selector })),
      pods: z.array(podQuery.extend({ topologyKey: text, weight: z.int() })),
      spread: z.array(
        z.strictObject({ maxSkew: count, selector: selector.nullable(), topologyKey: text }),
      ),
    })
    .exactOptional(),
  hasEmptyDir: flag,
  gracePeriod: z.number().min(0),
  preStop: z.strictObject({ sleep: z.number().min(0), isOpenEnded: flag }).exactOptional(),
  doubts: texts,
  refusal: text.exactOptional(),
  evictionRefusal: text.exactOptional(),
  onDrain: z.enum(["migrates", "returns", "recreated"]).exactOptional(),
  gates: z.array(gate).exactOptional(),
  holds: z
    .array(z.strictObject({ on: z.enum(["eviction", "deletion"]), reason: text }))
    .exactOptional(),
  replicated: z.array(count).exactOptional(),
});

const podSpec = ownSpec.extend({ next: ownSpec.exactOptional() });

const pod = z.strictObject({
  name: text,
  generation: count,
  spec: count,
  requests: quantities,
  node: count.nullable(),
  owner: count.nullable(),
  phase: z.enum(["Pending", "Running", "Ended", "Gone"]),
  isReady: flag,
  isFailing: flag,
  isTerminating: flag,
  deadlineMs: z.number().exactOptional(),
  isGated: flag.exactOptional(),
  awaitsDisk: flag.exactOptional(),
  due: micros.nullable(),
});

const node = z.strictObject({
  name: text,
  labels: textMap,
  taints: z.array(z.strictObject({ key: text, value: text, effect })),
  allocatable: quantities,
  isCordoned: flag,
  isReady: flag,
});

const owner = z.strictObject({
  kind: text,
  name: text,
  scale: z.strictObject({ name: text, replicas: count }).nullable(),
  isOrdered: flag,
  startTime: micros.exactOptional(),
  isMissing: z.literal(true).exactOptional(),
  isConfined: z.literal(true).exactOptional(),
});

const amount = { value: count, isPercent: flag };

const budget = z.strictObject({
  name: text,
  namespace: text,
  selector: selector.nullable(),
  limit: z.strictObject({ kind: z.enum(["minAvailable", "maxUnavailable", "allowed"]), ...amount }),
  alwaysEvictsUnready: flag,
  expectedPods: count.nullable(),
  doubt: text.nullable(),
  releasedAfter: micros.exactOptional(),
  operator: z.strictObject({ rule: text.nullable() }).exactOptional(),
  domains: textMap.exactOptional(),
  primary: text.exactOptional(),
  nodeDrainPolicy: z.enum(NODE_DRAIN_POLICIES).exactOptional(),
});

const volume = z.strictObject({
  name: text,
  replicas: z.array(
    z.strictObject({
      node: text,
      state: z.enum(["healthy", "building", "failed"]),
      isStopped: flag,
    }),
  ),
  isShared: z.literal(true).exactOptional(),
});

export const clusterJson: z.ZodType<StoredCluster> = z
  .strictObject({
    nodes: z.array(node),
    owners: z.array(owner),
    budgets: z.array(budget),
    namespaces: z.array(z.strictObject({ name: text, labels: textMap })),
    specs: z.array(podSpec),
    pods: z.array(pod),
    volumes: z.array(volume).exactOptional(),
  })
  .refine(
    (all) =>
      all.pods.every(
        (each) =>
          each.spec < all.specs.length &&
          (each.node ?? -1) < all.nodes.length &&
          (each.owner ?? -1) < all.owners.length,
      ),
    "a pod has an unknown spec, node or owner",
  )
  .refine(
    ({ specs, volumes = [] }) =>
      specs
        .flatMap(({ next, replicated = [] }) => [...replicated, ...(next?.replicated ?? [])])
        .every((id) => id < volumes.length),
    "a spec has an unknown volume",
  );

const afterFailure = z.enum(["retry", "reboot", "release", "fail", "skip"]);

const procedure = {
  // A rehearsal waits for no window.
  window: z.null(),
  drainDelay: micros,
  cordons: flag,
  drain: z
    .strictObject({
      force: flag,
      deleteEmptyDirData: flag,
      disableEviction: flag,
      skipsStuckPods: flag,
      podSelector: selector,
      spares: texts,
      daemonSets: z.enum(["ignored", "refused"]).exactOptional(),
      skipsBeforeMs: z.number().exactOptional(),
      removesAtOnce: z.literal(true).exactOptional(),
      isSequential: z.literal(true).exactOptional(),
    })
    .nullable(),
  evictionRetry: micros,
  drainTimeout: micros.nullable(),
  afterTimeout: afterFailure,
  afterRefusal: afterFailure,
  retryDelay: micros,
  backoff: z.strictObject({ after: micros, retryDelay: micros }).nullable(),
  rebootDelay: micros,
  returnDelay: z.strictObject({ min: micros, max: micros }),
  waitsForReady: flag,
  releaseDelay: micros,
  lockTtl: micros.nullable(),
  deadline: micros.nullable(),
  degradedAfter: micros.nullable(),
};

/** `partial` would also allow a key with the value undefined, which JSON cannot have. */
const partialProcedure = z.strictObject(procedure).partial() as z.ZodType<Partial<Procedure>>;

const settings: z.ZodType<ControllerSettings> = z.strictObject({
  ...procedure,
  name: z.enum(CONTROLLER_NAMES),
  choice: z.enum(["poll", "central"]),
  period: micros,
  order: z.enum(["listed", "name", "zone", "random"]),
  listed: texts,
  pools: z.array(
    z.strictObject({
      name: text,
      selector,
      max: z.strictObject({ value: z.number().min(0), isPercent: flag }),
      after: texts,
      isPaused: flag,
      procedure: partialProcedure.exactOptional(),
    }),
  ),
  unready: z.enum(["skipped", "picked", "counts", "counts-everywhere"]),
  cordoned: z.enum(["stays", "uncordoned", "counts"]),
  overrunsWindow: flag,
  paused: texts,
  holders: texts,
  blockingPods: z.array(selector),
});

export const kubernetesJson: z.ZodType<KubernetesSpec> = z
  .strictObject({
    hosts: nodes,
    cluster: clusterJson,
    podStart: positiveSpan,
    podStop: positiveSpan,
    stuckAfter: duration,
    controller: z.enum(CONTROLLER_NAMES),
    maxReboots: z.strictObject(amount).nullable(),
    window: z
      .strictObject({
        spans: z.array(z.strictObject({ start: micros, end: micros })),
        zone: zoneTable,
      })
      .nullable(),
    period: duration.nullable(),
    lockExpiry: duration.nullable(),
    drainTimeout: duration.nullable(),
    afterFailure: afterFailure.nullable(),
    force: flag.nullable(),
    settings: settings.optional(),
  })
  .refine(({ cluster, hosts }) => hosts.length === cluster.nodes.length, "a node has no host");
