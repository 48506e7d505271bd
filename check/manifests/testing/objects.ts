/** Builders of the objects of Kubernetes. */
import { stringify } from "yaml";

export function object(kind: string, name: string, keys: object, apiVersion = "v1"): object {
  const { metadata, ...rest } = Object(keys);
  return { apiVersion, kind, metadata: { name, ...metadata }, ...rest };
}

export function deployment(
  container = {},
  pod = {},
  spec = {},
  name = "web",
  kind = "Deployment",
): object {
  const containers = [{ name: "main", image: "app:1", ...container }];
  const template = { metadata: { labels: { app: name } }, spec: { containers, ...pod } };
  return object(kind, name, { spec: { template, ...spec } }, "apps/v1");
}

export const service = (name = "web", spec = {}): object =>
  object("Service", name, { spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec } });

export const budget = (name: string, limit: object): object =>
  object(
    "PodDisruptionBudget",
    name,
    { spec: { selector: { matchLabels: { app: name } }, ...limit } },
    "policy/v1",
  );

export const node = (name: string, { zone = "a", cpu = 4, spec = {}, labels = {} } = {}): object =>
  object("Node", name, {
    metadata: {
      labels: { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone, ...labels },
    },
    spec,
    status: {
      allocatable: { cpu: String(cpu), memory: "16Gi", pods: "110" },
      conditions: [{ type: "Ready", status: "True" }],
    },
  });

export const ownedBy = (kind: string, name: string): object => ({
  ownerReferences: [
    { apiVersion: "apps/v1", kind, name, uid: `${kind} ${name}`, controller: true },
  ],
});

/** A workload as a dump has it: with its ReplicaSet, and with one running pod on each of these nodes. */
export function live(workload: object, nodes: readonly string[], namespace = "default"): object[] {
  const { kind, metadata, spec } = Object(workload);
  const { template, volumeClaimTemplates = [] } = spec;
  const owner =
    kind === "Deployment"
      ? { kind: "ReplicaSet", name: `${metadata.name}-5d9` }
      : { kind, name: metadata.name };
  const controller = ({ kind: own, name }: typeof owner, more = {}): object =>
    object(
      own,
      name,
      {
        metadata: { namespace, uid: `${own} ${name}`, ...more },
        spec: { ...spec, replicas: nodes.length },
        status: { replicas: nodes.length },
      },
      "apps/v1",
    );
  const pods = nodes.map((nodeName, i) => {
    const name = `${owner.name}-${i}`;
    const claims = volumeClaimTemplates.map(
      ({ metadata: claim }: { metadata: { name: string } }) => ({
        name: claim.name,
        persistentVolumeClaim: { claimName: `${claim.name}-${name}` },
      }),
    );
    return object("Pod", name, {
      metadata: { ...template.metadata, namespace, ...ownedBy(owner.kind, owner.name) },
      spec: {
        ...template.spec,
        volumes: [...(template.spec.volumes ?? []), ...claims],
        nodeName,
        schedulerName: "default-scheduler",
      },
      status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    });
  });
  const replicaSets =
    kind === "Deployment" ? [controller(owner, ownedBy(kind, metadata.name))] : [];
  return [controller({ kind, name: metadata.name }), ...replicaSets, ...pods];
}

/** A bound claim, whose volume only nodes with this label have. */
export function boundClaim(name: string, key: string, value: string): object[] {
  const matchExpressions = [{ key, operator: "In", values: [value] }];
  return [
    object("PersistentVolumeClaim", name, {
      metadata: { namespace: "default" },
      spec: { volumeName: `of-${name}`, accessModes: ["ReadWriteOnce"] },
      status: { phase: "Bound" },
    }),
    object("PersistentVolume", `of-${name}`, {
      spec: {
        local: { path: "/data" },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    }),
  ];
}

export const textOf = (objects: readonly object[]): string =>
  objects.map((each) => stringify(each, { version: "1.1" })).join("---\n");
