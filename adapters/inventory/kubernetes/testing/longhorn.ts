import { type Item, nodes, pods } from "./objects.js";

const [NAMESPACE, API] = ["longhorn-system", "longhorn.io/v1beta2"];
const [EARLIER, LATER] = ["2027-01-10T09:00:00Z", "2027-01-11T08:00:00Z"];

const own = (kind: string, name: string, rest: object): Item => ({
  apiVersion: API,
  kind,
  metadata: { namespace: NAMESPACE, name },
  ...rest,
});

/** Nodes with their instance managers and budgets, and the setting. */
export function longhornNodes(count: number, policy = "block-if-contains-last-replica"): Item[] {
  const managers = Array.from({ length: count }, (_, i): Item[] => {
    const name = `instance-manager-n${i + 1}`;
    const labels = { "longhorn.io/component": "instance-manager", "longhorn.io/node": `n${i + 1}` };
    const ownerReferences = [{ apiVersion: API, kind: "InstanceManager", name, controller: true }];
    return [
      ...pods(name, [i + 1], { name, namespace: NAMESPACE, labels, ownerReferences }),
      {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        metadata: { name, namespace: NAMESPACE },
        spec: { minAvailable: 1, selector: { matchLabels: labels } },
      },
    ];
  });
  return [
    ...nodes(count),
    ...managers.flat(),
    own("Setting", "node-drain-policy", { value: policy }),
  ];
}

/** The number of its node, and what it is if not healthy and running. Node 0 is no place. */
type ReplicaOn = number | readonly [node: number, state: "building" | "failed" | "stopped"];

/** The claim `shop/NAME` with its volume, which is attached to the node of that number, or to none for 0. */
export function volume(
  name: string,
  attachedTo: number,
  on: readonly ReplicaOn[],
  spec = {},
): Item[] {
  const handle = `pvc-${name}`;
  const states = on.map((each) => (typeof each === "number" ? ([each, "healthy"] as const) : each));
  const replicas = states.map(([node, state], i) => {
    const now = state === "stopped" || state === "failed" ? "stopped" : "running";
    return own("Replica", `${handle}-r-${i}`, {
      spec: {
        volumeName: handle,
        nodeID: node === 0 ? "" : `n${node}`,
        desireState: now,
        healthyAt: state === "building" ? "" : EARLIER,
        failedAt: state === "failed" ? LATER : "",
      },
      status: { currentState: now },
    });
  });
  const isWhole = states.every(([, state]) => state === "healthy");
  return [
    {
      kind: "PersistentVolumeClaim",
      metadata: { namespace: "shop", name },
      spec: { volumeName: handle },
    },
    {
      kind: "PersistentVolume",
      metadata: { name: handle },
      spec: {
        accessModes: ["ReadWriteOnce"],
        csi: { driver: "driver.longhorn.io", volumeHandle: handle },
      },
    },
    own("Volume", handle, {
      spec,
      status: {
        currentNodeID: attachedTo === 0 ? "" : `n${attachedTo}`,
        robustness: attachedTo === 0 ? "unknown" : isWhole ? "healthy" : "degraded",
        kubernetesStatus: { namespace: "shop", pvcName: name },
      },
    }),
    ...replicas,
  ];
}

/** The one pod of a Deployment, which uses the claim of the same name. */
export const user = (name: string, node: number, metadata = {}, spec = {}): Item[] =>
  pods(name, [node], metadata, {
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }],
    ...spec,
  });
