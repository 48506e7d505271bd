import { readInventory } from "../adapters/inventory/index.js";
import { createGenerator, HOUR, nextBelow } from "../core/kernel/index.js";
import { drainForecast, KUBECTL_DRAIN } from "../core/models/kubernetes/index.js";
import { capacityForecast } from "../core/operate/capacity/index.js";
import { forecastRollout, planRollout } from "../sim/plan/index.js";
import { parsePolicyFile } from "../sim/scenario/index.js";
import { figure, print } from "./report.js";

const HOSTNAME = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";

/**
 * A cluster as `kubectl get -o json` prints it, without the fields that Orrery doesn't read. Nodes are in three zones and about
 * 60 % full, each with 28 pods of workloads and two of DaemonSets. Half of the workloads have a budget; a fifth each are spread
 * over zones, have an anti-affinity, or have volumes in a zone.
 */
export function clusterText(nodes: number): string {
  const random = createGenerator(1, "cluster");
  const items: string[] = [];
  const add = (kind: string, name: string, namespace: string, rest: object, meta = {}): void => {
    items.push(JSON.stringify({ kind, metadata: { name, namespace, ...meta }, ...rest }));
  };
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
  const addPod = (name: string, namespace: string, kind: string, app: string, spec: object) => {
    const ownerReferences = [{ kind, name: app, controller: true }];
    add("Pod", name, namespace, { spec, status }, { labels: { app }, ownerReferences });
  };
  for (let node = 0; node < nodes; node++) {
    const nodeName = `node-${node}`;
    const allocatable = { cpu: "16", memory: "64Gi", pods: "110" };
    const nodeInfo = { osImage: "Flatcar Container Linux by Kinvolk 4081.2.0 (Oklo)" };
    const labels = { [HOSTNAME]: nodeName, [ZONE]: `zone-${node % 3}` };
    add("Node", nodeName, "", { status: { ...status, allocatable, nodeInfo } }, { labels });
    for (const app of ["proxy", "logs"]) {
      addPod(`${app}-${node}`, "system", "DaemonSet", app, { nodeName, containers: sized(50) });
    }
  }
  for (let made = 0, id = 0; made < 28 * nodes; id++) {
    const [app, namespace] = [`app-${id}`, `team-${id % 50}`];
    const replicas = Math.min(3 * (1 + nextBelow(random, 8)), 28 * nodes - made);
    const labelSelector = { matchLabels: { app } };
    const containers = sized(100 * (1 + nextBelow(random, 6)));
    if (id % 2 === 0) {
      add("PodDisruptionBudget", app, namespace, {
        spec: { selector: labelSelector, maxUnavailable: 1 },
        status: { disruptionsAllowed: 1, expectedPods: replicas },
      });
    }
    for (let i = 0; i < replicas; i++, made++) {
      // Some workloads have two pods on a node, so that their drains must wait for a budget.
      const node = (made - (id % 5 > 2 && i % 6 === 1 ? 1 : 0)) % nodes;
      const name = `${app}-${i}`;
      const spec = {
        nodeName: `node-${node}`,
        containers,
        ...rulesOf(id % 5, labelSelector, name),
      };
      addPod(name, namespace, id % 5 === 2 ? "StatefulSet" : "ReplicaSet", app, spec);
      if (id % 5 !== 2) continue;
      const matchExpressions = [{ key: ZONE, operator: "In", values: [`zone-${node % 3}`] }];
      const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
      add("PersistentVolume", name, "", { spec: { nodeAffinity } });
      add("PersistentVolumeClaim", name, namespace, { spec: { volumeName: name } });
    }
  }
  return `{"apiVersion":"v1","kind":"List","items":[\n${items.join(",\n")}]}`;
}

const sized = (milli: number): object[] => [
  { name: "main", resources: { requests: { cpu: `${milli}m`, memory: `${3 * milli}Mi` } } },
];

function rulesOf(kind: number, labelSelector: object, claimName: string): object {
  const required = [{ labelSelector, topologyKey: HOSTNAME }];
  const rules = [
    { topologySpreadConstraints: [{ labelSelector, topologyKey: ZONE, maxSkew: 1 }] },
    { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } },
    { volumes: [{ persistentVolumeClaim: { claimName } }] },
  ];
  return rules[kind] ?? {};
}

/** `orrery plan drain` of every node, with the reading of the inventory. */
export function measureDrain(nodes: number): void {
  const text = clusterText(nodes);
  const before = process.cpuUsage();
  const seconds = (): string => {
    const { system, user } = process.cpuUsage(before);
    return figure((user + system) / 1e6);
  };
  const read = readInventory(text, { file: "cluster.json" });
  const snapshot = read.ok ? read.value.kubernetes : undefined;
  if (snapshot === undefined) throw new Error(JSON.stringify(read).slice(0, 500));
  const reading = seconds();
  const lists = snapshot.nodes.map((_, node) => [node]);
  const { drains, pods } = drainForecast(snapshot, lists, KUBECTL_DRAIN);
  const done = drains.filter(({ verdict }) => verdict === "drains").length;
  const memory = Math.round(process.resourceUsage().maxRSS / 1_024);
  print(
    `  drains of ${nodes} nodes with ${pods} pods`,
    `${seconds()} s (reading ${reading}), ${memory} MB, ${done} drain`,
  );
}

/** `orrery plan capacity --lose host` on the same cluster. It should cost at most twice as much as the drains. */
export function measureLosses(nodes: number): void {
  const text = clusterText(nodes);
  const before = process.cpuUsage();
  const read = readInventory(text, { file: "cluster.json" });
  if (!read.ok) throw new Error("the cluster is invalid");
  const { pods } = capacityForecast(read.value, {
    fit: null,
    lose: ["host"],
    down: null,
    packing: "best-fit",
    seed: 1,
  });
  const { system, user } = process.cpuUsage(before);
  print(`  losses of ${nodes} nodes with ${pods} pods`, `${figure((user + system) / 1e6)} s`);
}

export async function measureDrainingRollouts(): Promise<void> {
  const read = readInventory(clusterText(100), { file: "cluster.json" });
  const policy = parsePolicyFile("reboot: { strategy: rolling, max_reboots: 3 }", "policy.yaml");
  if (!read.ok || !policy.ok) throw new Error("the cluster or the policy is invalid");
  const before = process.cpuUsage();
  const request = { version: "", start: 0, staged: true, times: {} };
  const { hosts, pods, verdict } = await forecastRollout(
    planRollout({ ...request, inventory: read.value, policy: policy.value }),
    { policy: "", futures: 200, seed: 1, limits: [], foundAfter: HOUR, failures: null },
    1,
  );
  const { system, user } = process.cpuUsage(before);
  print(
    `  200 rollouts of ${hosts} nodes with ${pods} pods`,
    `${figure((user + system) / 1e6)} s, ${verdict}`,
  );
}
