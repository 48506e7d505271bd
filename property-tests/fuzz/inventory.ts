import { stringify } from "yaml";
import { readInventory } from "../../adapters/inventory/index.js";
import { LogEncoder } from "../../core/kernel/index.js";
import type { Inventory } from "../../core/operate/capacity/index.js";
import { parseScenario } from "../../sim/index.js";
import type { Corpus } from "./corpus.js";
import { checkDiagnostics, gist, promise, size } from "./promises.js";

/** Inventories of all formats. */
export function inventoryCorpus(): Corpus {
  const json = JSON.stringify(KUBERNETES, null, 2);
  const yaml = stringify(KUBERNETES);
  const seeds = [json, json, yaml, yaml, KUBERNETES_YAML, TABLE, TABLE, TABLE.replaceAll(",", ";")];
  return { seeds: [...seeds, OPENB, ANSIBLE, FLEET, recording()], words: WORDS };
}

/** Reads an inventory, and checks what is promised about it. The text is also the workload of a small cluster. */
export function readFuzzedInventory(text: string): string[] {
  const scenario = (source: string, file: string) => parseScenario(source, { file });
  const parsed = readInventory(text, { file: "fuzz", scenario });
  const workload = { file: "fuzz", content: text };
  const loaded = readInventory("name,cpu,gpu\nn-1,4,2\n", { file: "hosts", workload });
  const traits: string[] = [];
  for (const each of [parsed, loaded]) {
    const diagnostics = each.ok ? each.warnings : each.diagnostics;
    checkDiagnostics(diagnostics, text, !each.ok);
    for (const { code, found, expected } of diagnostics) {
      traits.push(`${code} ${gist(found)}`, gist(expected));
    }
    if (each.ok) traits.push(...checkInventory(each.value));
  }
  return traits;
}

const isAmount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0;

function checkInventory({ resources, hosts, pods, budgets, leftOut }: Inventory): string[] {
  const width = resources.length;
  promise(hosts.length > 0, "there are hosts");
  promise(
    new Set(hosts.map(({ name }) => name)).size === hosts.length,
    "hosts have different names",
  );
  for (const { capacity, gpus = [] } of hosts) {
    promise(
      capacity === null || capacity.length === width,
      "a host has an amount of each resource",
    );
    promise((capacity ?? []).every(isAmount) && gpus.every(isAmount), "amounts are whole");
  }
  for (const pod of pods) {
    promise(pod.host === null || hosts[pod.host] !== undefined, "a pod runs on a known host");
    promise(pod.requests.length === width && pod.requests.every(isAmount), "requests are whole");
    promise(
      pod.budgets.every((budget) => budgets[budget] !== undefined),
      "a budget exists",
    );
  }
  const { labels, tolerates, apart } = pods[0]?.rules ?? { labels: [], tolerates: [], apart: [] };
  return [
    size("hosts", hosts.length),
    size("pods", pods.length),
    size("budgets", budgets.length),
    `rules ${labels.length > 0} ${tolerates.length > 0} ${apart.length > 0}`,
    ...resources.map(({ unit }) => `resource ${unit}`),
    ...leftOut.map((line) => `left out ${gist(line)}`),
  ];
}

const affinity = (kind: string, rules: unknown) => ({
  [kind]: { requiredDuringSchedulingIgnoredDuringExecution: rules },
});

const KUBERNETES = {
  apiVersion: "v1",
  kind: "List",
  items: [
    {
      kind: "Node",
      metadata: { name: "n-1", labels: { "topology.kubernetes.io/zone": "a", disk: "ssd" } },
      spec: { taints: [{ key: "db", value: "x", effect: "NoSchedule" }], unschedulable: true },
      status: {
        allocatable: { cpu: "3920m", memory: "16Gi", pods: "110", "nvidia.com/gpu": "2" },
        nodeInfo: { osImage: "Flatcar Container Linux by Kinvolk 4081.2.0 (Oklo)" },
      },
    },
    {
      kind: "Pod",
      metadata: { name: "web-1", namespace: "shop", labels: { app: "web" } },
      spec: {
        nodeName: "n-1",
        nodeSelector: { disk: "ssd" },
        initContainers: [{ restartPolicy: "Always", resources: { requests: { cpu: "1" } } }],
        containers: [{ ports: [{ hostPort: 80 }], resources: { limits: { cpu: "0.5" } } }],
        tolerations: [{ key: "db", operator: "Exists", effect: "NoSchedule" }],
        affinity: {
          ...affinity("nodeAffinity", {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: "disk", operator: "NotIn", values: ["hdd"] }] },
            ],
          }),
          ...affinity("podAntiAffinity", [
            {
              topologyKey: "kubernetes.io/hostname",
              labelSelector: { matchLabels: { app: "web" } },
            },
          ]),
        },
      },
    },
    {
      kind: "PodDisruptionBudget",
      metadata: { name: "web", namespace: "shop" },
      spec: { selector: { matchLabels: { app: "web" } } },
      status: { disruptionsAllowed: 1 },
    },
  ],
};

const KUBERNETES_YAML = `apiVersion: v1
kind: Node
metadata:
  name: n-1
  labels:
    node-role.kubernetes.io/control-plane: ""
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
---
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  nodeName: n-1
  containers:
  - resources:
      requests:
        cpu: 100m
`;

const TABLE = `name,cpu,memory,gpu,zone,rack,group,version,member
node-1,4,16Gi,0,a,r1,stable,4081.2.0,true
node-2,2.5,"7,5Gi",2,b,r2,beta,4152.0.0,false
`;

const OPENB = `name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos
pod-0,12000,16384,1,460,,LS
pod-1,6000,12288,2,1000,V100M16|T4,LS
`;

const ANSIBLE = `{
  "_meta": {"hostvars": {
    "db-1": {"cpu": 8, "memory": "32Gi", "zone": "a"},
    "web-1": {"ansible_processor_vcpus": 4, "ansible_memtotal_mb": 16000}
  }},
  "all": {"children": ["ungrouped", "web", "etcd"]},
  "web": {"hosts": ["web-1"]},
  "etcd": {"hosts": ["db-1"], "children": ["web"]}
}
`;

const FLEET = `MACHINE\t\t\t\t\tIP\t\tMETADATA
04d8e9f3a25f4d1b8e9c2f0a1b2c3d4e\t10.0.0.1\track=r1,zone=a
14d8e9f3a25f4d1b8e9c2f0a1b2c3d4e\t10.0.0.2\t-
`;

function recording(): string {
  const encoder = new LogEncoder();
  const machines = [{ host: "core-1", machine: "link" }];
  return encoder.header({ orrery: 2, kind: "recording", origin: { machines } });
}

const WORDS = [
  ..."apiVersion kind items metadata name labels spec status allocatable capacity nodeName".split(
    " ",
  ),
  ..."containers initContainers resources requests limits overhead restartPolicy Always".split(" "),
  ..."tolerations affinity nodeAffinity podAffinity podAntiAffinity matchLabels values".split(" "),
  ..."In NotIn Exists DoesNotExist Gt Lt NoSchedule NoExecute Succeeded DaemonSet List".split(" "),
  ..."cpu memory gpu zone rack group version member model cores _meta hostvars children".split(" "),
  ..."100m 1.5 2,5 1e3 1E 16Gi 16GB 0.1n 1,234 1.234.567 null true [] {} : , ; | \" '".split(" "),
  // Whole values, as lines of JSON have them.
  ...'"100m", "In", "x", null, true, 3, [], {}, "List"'.split(" "),
  "\t",
  "---\n",
  "orrery: 1\n",
  '{"orrery":2,',
  "sep=;\n",
  "```\n",
  "\u0000",
];
