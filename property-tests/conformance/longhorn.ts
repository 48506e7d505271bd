import { readInventory } from "../../adapters/inventory/index.js";
import { drainForecast, KUBECTL_DRAIN } from "../../core/models/kubernetes/index.js";
import type { Suite } from "./suite.js";
import { witnessFile } from "./witness.js";

const PATH = "longhorn/decisions.jsonl";

/** One state of a cluster, and the cordoned nodes whose budget the real controller has deleted. */
interface Decision {
  readonly policy: string;
  readonly nodes: readonly string[];
  readonly cordoned: readonly string[];
  readonly replicas: readonly {
    readonly volume: string;
    readonly node: string;
    readonly state: "healthy" | "failed" | "rebuilding";
    readonly running: boolean;
  }[];
  readonly released: readonly string[];
}

/** Which nodes Longhorn lets a drain empty. Each state goes through the reader of dumps, and through the whole forecast. */
export const longhorn: Suite = {
  name: "longhorn",
  about: "budgets of instance managers on cordoned nodes, against longhorn-manager 5ddaa369",
  run(dataDir, report) {
    const text = witnessFile(dataDir, PATH, report);
    if (text === null) return;
    let unknown = 0;
    for (const [i, line] of text.trim().split("\n").entries()) {
      const decision: Decision = JSON.parse(line);
      const kept = decision.cordoned.filter((node) => !decision.released.includes(node));
      // The recording has one moment. With these policies Longhorn then moves replicas, and may release the node later.
      const moves = decision.policy.startsWith("block-for-eviction");
      const verdict = kept.length === 0 ? "drains" : moves ? "unknown" : "blocked";
      if (verdict === "unknown") unknown++;
      report.compare(`${PATH}:${i + 1}`, () => line, answer(verdict, kept), forecastOf(decision));
    }
    report.note(`${unknown} drains are unknown, because Longhorn would first move replicas`);
  },
};

const answer = (verdict: string, kept: readonly string[]): string =>
  `${verdict}, with the budgets of [${kept.toSorted()}] kept`;

function forecastOf(decision: Decision): string {
  const content = JSON.stringify({ apiVersion: "v1", kind: "List", items: objectsOf(decision) });
  const read = readInventory(content, { file: "cluster.json" });
  const snapshot = read.ok ? read.value.kubernetes : undefined;
  if (snapshot === undefined) throw new Error(JSON.stringify(read));
  const nodes = decision.cordoned.map((node) => decision.nodes.indexOf(node));
  const [drain] = drainForecast(snapshot, [nodes], KUBECTL_DRAIN).drains;
  const kept = drain?.blockers.map(({ pod }) => pod.replace(/.*manager-/, ""));
  return answer(drain?.verdict ?? "none", kept ?? []);
}

function objectsOf({ nodes, policy, replicas }: Decision): object[] {
  const [namespace, apiVersion] = ["longhorn-system", "longhorn.io/v1beta2"];
  const ofNodes = nodes.flatMap((node) => {
    const name = `instance-manager-${node}`;
    const labels = { "longhorn.io/component": "instance-manager", "longhorn.io/node": node };
    const ownerReferences = [{ apiVersion, kind: "InstanceManager", name, controller: true }];
    return [
      { kind: "Node", metadata: { name: node }, status: { allocatable: { cpu: "4" } } },
      {
        kind: "Pod",
        metadata: { namespace, name, labels, ownerReferences },
        spec: { nodeName: node },
      },
      {
        kind: "PodDisruptionBudget",
        metadata: { namespace, name },
        spec: { minAvailable: 1, selector: { matchLabels: labels } },
      },
    ];
  });
  const ofReplicas = replicas.map(({ node, running, state, volume }, i) => ({
    apiVersion,
    kind: "Replica",
    metadata: { namespace, name: `r${i}` },
    spec: {
      volumeName: volume,
      nodeID: node,
      desireState: running ? "running" : "stopped",
      healthyAt: state === "rebuilding" ? "" : "2026-11-02T10:00:00Z",
      failedAt: state === "failed" ? "2026-11-03T10:00:00Z" : "",
    },
    status: { currentState: running ? "running" : "stopped" },
  }));
  const metadata = { namespace, name: "node-drain-policy" };
  return [...ofNodes, ...ofReplicas, { apiVersion, kind: "Setting", metadata, value: policy }];
}
