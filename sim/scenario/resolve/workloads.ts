import { parseJson } from "../../../core/kernel/index.js";
import {
  type Budget,
  NODE_NAME,
  type Node,
  type Owner,
  PLAIN_SPEC,
  type Pod,
  type PodSpec,
  pendingPod,
  type Snapshot,
  selectorOf,
} from "../../../core/models/kubernetes/index.js";
import type { RawKubernetes } from "../schema/kubernetes.js";
import type { HostSpec } from "../spec/host.js";
import {
  clusterJson,
  restoreCluster,
  type StoredCluster,
  storeCluster,
} from "../spec/kubernetes.js";
import { excerpt, type Path, type SourceDocument } from "../yaml/document.js";
import type { Includes } from "../yaml/include.js";
import type { Names } from "./names.js";

type RawWorkload = RawKubernetes["workloads"][string];

const TOPOLOGY = { host: "kubernetes.io/hostname", zone: "topology.kubernetes.io/zone" } as const;

/** The controllers with pools find the control plane by these. */
const CONTROL_PLANE = {
  "node-role.kubernetes.io/control-plane": "",
  "node-role.kubernetes.io/master": "",
};

/** A log's header holds all pods. */
const PODS_MAX = 10_000;

const EMPTY: Snapshot = { nodes: [], pods: [], owners: [], budgets: [], namespaces: [] };

/** Reads `3` or `25%`. */
export const amountOf = (written: number | string): { value: number; isPercent: boolean } => ({
  value: Number.parseInt(String(written), 10),
  isPercent: typeof written === "string",
});

const millicores = (written: number | string): number =>
  typeof written === "string" ? Number.parseInt(written, 10) : Math.round(written * 1_000);

/** Returns the nodes, pods and budgets of the snapshot and of the workloads, and the host of each node. */
export function resolveCluster(
  source: SourceDocument,
  raw: RawKubernetes,
  hosts: readonly HostSpec[],
  names: Names,
  includes: Includes,
): { readonly members: readonly HostSpec[]; readonly cluster: StoredCluster } {
  const named = (path: Path, written: readonly string[]): HostSpec[] =>
    names.hostList(path, written).flatMap((index) => hosts[index] ?? []);
  const byName = new Map(hosts.map((host) => [host.name, host]));
  const base = readSnapshot(source, raw.snapshot, byName, includes);
  const known = base.nodes.flatMap(({ name }) => byName.get(name) ?? []);
  const unnamed = raw.snapshot === undefined ? hosts : [];
  const listed = raw.nodes === undefined ? unnamed : named(["kubernetes", "nodes"], raw.nodes);
  const added = listed.filter((host) => !known.includes(host));
  const members = [...known, ...added];
  const [pods, owners, budgets] = [[...base.pods], [...base.owners], [...base.budgets]];
  for (const [name, workload] of Object.entries(raw.workloads)) {
    const path: Path = ["kubernetes", "workloads", name];
    if (pods.length + workload.replicas > PODS_MAX) {
      const [found, expected] = [`${pods.length + workload.replicas} pods`, `at most ${PODS_MAX}`];
      const advice = "`orrery plan` takes larger clusters.";
      source.report([...path, "replicas"], "E_SCENARIO_VALUE", found, expected, advice);
      break;
    }
    const allowed = workload.hosts && named([...path, "hosts"], workload.hosts);
    if (allowed?.length && !allowed.some((host) => members.includes(host))) {
      const advice = "Add them to `kubernetes.nodes`.";
      const found = "hosts that are no nodes";
      source.report([...path, "hosts"], "E_SCENARIO_VALUE", found, "nodes", advice);
    }
    const owner = ownerOf(name, workload);
    const id = owner === null ? null : owners.push(owner) - 1;
    pods.push(...podsOf(name, workload, specOf(name, workload, allowed), id));
    budgets.push(...budgetsOf(source, [...path, "budget"], name, workload));
  }
  const nodes = [...base.nodes, ...added.map((host) => nodeOf(host, raw, names.zones))];
  return { members, cluster: storeCluster({ ...base, nodes, pods, owners, budgets }) };
}

function readSnapshot(
  source: SourceDocument,
  file: string | undefined,
  hosts: ReadonlyMap<string, HostSpec>,
  includes: Includes,
): Snapshot {
  const path = ["kubernetes", "snapshot"];
  const text = file === undefined ? null : includes.file(path, file);
  if (text === null) return EMPTY;
  const parsed = clusterJson.safeParse(parseJson(text));
  if (!parsed.success) {
    const advice = "Write one from your inventory with `orrery scenario from`.";
    const found = "a file of another kind";
    source.report(path, "E_SCENARIO_VALUE", found, "a snapshot of a cluster", advice);
    return EMPTY;
  }
  const stray = parsed.data.nodes.find(({ name }) => !hosts.has(name));
  if (stray === undefined) return restoreCluster(parsed.data);
  const found = `the node "${excerpt(stray.name)}"`;
  const advice = "Add it to `hosts`.";
  source.report(path, "E_SCENARIO_REFERENCE", found, "a host for each node", advice);
  return EMPTY;
}

function nodeOf(host: HostSpec, raw: RawKubernetes, zones: readonly string[]): Node {
  const place = { [TOPOLOGY.host]: host.name, [TOPOLOGY.zone]: zones[host.zone] ?? "" };
  return {
    name: host.name,
    labels: { ...host.labels, ...place, ...(host.member ? CONTROL_PLANE : {}) },
    taints: [],
    allocatable: { cpu: millicores(raw.cpu ?? 4), memory: raw.memory ?? 16 * 2 ** 30, pods: 110 },
    isCordoned: false,
    isReady: true,
  };
}

function ownerOf(workload: string, { kind, replicas }: RawWorkload): Owner | null {
  if (kind === "pod") return null;
  const name = `default/${workload}`;
  const isOrdered = kind === "statefulset";
  return {
    kind: isOrdered ? "StatefulSet" : "ReplicaSet",
    name,
    scale: { name, replicas },
    isOrdered,
  };
}

function specOf(app: string, workload: RawWorkload, hosts?: readonly HostSpec[]): PodSpec {
  const { cpu, memory = 0, one_per: apart } = workload;
  const values = hosts?.map(({ name }) => name);
  const own = { selector: selectorOf({ app }), namespaces: ["default"], namespaceSelector: null };
  return {
    ...PLAIN_SPEC,
    labels: { app },
    requests: { cpu: millicores(cpu), memory, pods: 1 },
    nodeAffinity: values === undefined ? [] : [[[{ key: NODE_NAME, operator: "In", values }]]],
    antiAffinity: apart === undefined ? [] : [{ ...own, topologyKey: TOPOLOGY[apart] }],
  };
}

function podsOf(name: string, workload: RawWorkload, spec: PodSpec, owner: number | null): Pod[] {
  const { failing, replicas } = workload;
  return Array.from({ length: replicas }, (_, i) => ({
    ...pendingPod(`default/${name}-${i}`, spec, owner),
    isFailing: i >= replicas - failing,
  }));
}

function budgetsOf(
  source: SourceDocument,
  path: Path,
  app: string,
  { budget }: RawWorkload,
): Budget[] {
  if (budget === undefined) return [];
  const { max_unavailable: most, min_available: least } = budget;
  const written = least ?? most;
  if (written === undefined || (least !== undefined && most !== undefined)) {
    const found = written === undefined ? "an empty budget" : "two limits";
    const expected = "min_available or max_unavailable";
    const advice = "Give one of them. In a variant, null removes the other.";
    source.report(path, "E_SCENARIO_VALUE", found, expected, advice);
    return [];
  }
  const kind = least === undefined ? "maxUnavailable" : "minAvailable";
  return [
    {
      name: `default/${app}`,
      namespace: "default",
      selector: selectorOf({ app }),
      limit: { kind, ...amountOf(written) },
      alwaysEvictsUnready: false,
      expectedPods: null,
      doubt: null,
    },
  ];
}
