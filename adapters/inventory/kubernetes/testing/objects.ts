/** Small objects of Kubernetes, as `kubectl get -o json` prints them. */

/** An object of Kubernetes. */
export interface Item {
  readonly kind: string;
  readonly [key: string]: unknown;
}

/** Ready nodes `n1`, `n2` and so on. */
export const nodes = (count: number): Item[] =>
  Array.from({ length: count }, (_, i) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: `n${i + 1}` },
    status: {
      allocatable: { cpu: "4", memory: "8Gi" },
      conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: "2027-01-11T09:00:00Z" }],
    },
  }));

const containers = [{ name: "main", resources: { requests: { cpu: "100m" } } }];

/** The running pods of a Deployment, on the nodes with these numbers. */
export const pods = (app: string, on: readonly number[], metadata = {}, spec = {}): Item[] =>
  on.map((node, i) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: `${app}-${i}`,
      namespace: "shop",
      labels: { app, "pod-template-hash": "7f9" },
      ownerReferences: [
        { apiVersion: "apps/v1", kind: "ReplicaSet", name: `${app}-7f9`, controller: true },
      ],
      ...metadata,
    },
    spec: { nodeName: `n${node}`, containers, ...spec },
    status: { phase: "Running" },
  }));

export const budget = (app: string, limit: object, metadata = {}): Item => ({
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  metadata: { name: app, namespace: "shop", ...metadata },
  spec: { selector: { matchLabels: { app } }, ...limit },
});

/** What the API server says of a cluster without budgets. */
export const NO_BUDGETS: Item = {
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudgetList",
  items: [],
};

export const deployment = (app: string, replicas?: number, metadata = {}): Item => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: app, namespace: "shop", ...metadata },
  spec: { replicas, template: { metadata: { labels: { app } }, spec: { containers } } },
});
