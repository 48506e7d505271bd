import { closeSync, mkdtempDisposableSync, openSync, statSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { dump } from "js-yaml";
import { clusterText } from "./plan-drain.js";
import { measureFinding } from "./process.js";
import { print } from "./report.js";

export interface Item {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly containers?: readonly object[] };
  readonly status?: { readonly conditions?: readonly object[] };
}

const TIME = "2027-01-11T09:00:00Z";
const probe = { failureThreshold: 3, httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 10 };

/** What a container of an ordinary chart has besides its requests. */
const CONTAINER = {
  env: Array.from({ length: 10 }, (_, i) => ({ name: `SETTING_${i}`, value: `value-${i}` })),
  image: "registry.example/team/app:1.42.0",
  imagePullPolicy: "IfNotPresent",
  livenessProbe: probe,
  ports: [{ containerPort: 8080, name: "http", protocol: "TCP" }],
  readinessProbe: probe,
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  terminationMessagePath: "/dev/termination-log",
  volumeMounts: [{ mountPath: "/var/run/secrets", name: "token", readOnly: true }],
};

const SPEC = {
  dnsPolicy: "ClusterFirst",
  priority: 0,
  restartPolicy: "Always",
  schedulerName: "default-scheduler",
  serviceAccountName: "default",
  terminationGracePeriodSeconds: 30,
  tolerations: ["not-ready", "unreachable"].map((state) => ({
    effect: "NoExecute",
    key: `node.kubernetes.io/${state}`,
    operator: "Exists",
    tolerationSeconds: 300,
  })),
};

/** The tree of `managedFields` that names all fields of a value. */
function fieldsOf(value: unknown): object {
  if (typeof value !== "object" || value === null) return {};
  const keyOf = (key: string): string =>
    Array.isArray(value) ? `k:{"name":"${key}"}` : `f:${key}`;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [keyOf(key), fieldsOf(each)]),
  );
}

/** A pod as the API server returns it. */
export function whole(item: Item): object {
  if (item.kind !== "Pod") return { apiVersion: "v1", ...item };
  const { name } = item.metadata;
  const containers = item.spec?.containers?.map((each) => ({ ...CONTAINER, ...each }));
  const spec = { ...SPEC, ...item.spec, containers };
  const conditions = ["Initialized", "Ready", "ContainersReady", "PodScheduled"].map((type) => ({
    lastTransitionTime: TIME,
    status: "True",
    type,
  }));
  const state = { running: { startedAt: TIME } };
  const containerStatuses = [
    { containerID: `containerd://${name}`, name: "main", ready: true, state },
  ];
  const status = { ...item.status, conditions, containerStatuses, qosClass: "Burstable" };
  const managedFields = [{ spec }, { status }].map((part) => ({
    fieldsType: "FieldsV1",
    fieldsV1: fieldsOf(part),
    manager: "kubelet",
    operation: "Update",
    time: TIME,
  }));
  const metadata = { creationTimestamp: TIME, ...item.metadata, managedFields, uid: name };
  return { apiVersion: "v1", kind: "Pod", metadata, spec, status };
}

/** Writes a cluster as `kubectl get --show-managed-fields` does. Returns the CPU seconds of `JSON.parse` on each item. */
function writeDumps(nodes: number, json: string, yaml: string): number {
  const [asJson, asYaml] = [openSync(json, "w"), openSync(yaml, "w")];
  const { items } = JSON.parse(clusterText(nodes)) as { items: Item[] };
  const written: Buffer[] = [];
  writeSync(asJson, '{\n    "apiVersion": "v1",\n    "items": [');
  writeSync(asYaml, "apiVersion: v1\nitems:\n");
  items.map(whole).forEach((item, i) => {
    const bytes = Buffer.from(JSON.stringify(item, null, 4).replace(/^/gm, " ".repeat(8)));
    writeSync(asJson, `${i === 0 ? "" : ","}\n${bytes}`);
    writeSync(asYaml, dump([item], { noRefs: true, seqNoIndent: true }));
    written.push(bytes);
  });
  writeSync(asJson, '\n    ],\n    "kind": "List"\n}\n');
  writeSync(asYaml, "kind: List\n");
  for (const file of [asJson, asYaml]) closeSync(file);
  const times = [1, 2].map(() => {
    const before = process.cpuUsage();
    for (const bytes of written) JSON.parse(bytes.toString());
    const { system, user } = process.cpuUsage(before);
    return (system + user) / 1e6;
  });
  // The first round also pays for the garbage of the writing.
  return Math.min(...times);
}

/** `orrery plan drain` of one node of a large cluster, which is mostly the reading of its dump. */
export function benchDump(): void {
  console.log("dump: orrery plan drain --node, with 1,000 nodes and 30,000 pods, in CPU time");
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-dump-"));
  const [json, yaml] = [join(folder.path, "cluster.json"), join(folder.path, "cluster.yaml")];
  let floor = { name: "JSON.parse on each item", seconds: writeDumps(1_000, json, yaml) };
  print(floor.name, `${floor.seconds.toFixed(1)} s`);
  for (const [name, file] of Object.entries({ JSON: json, YAML: yaml })) {
    const { megabytes, seconds } = measureFinding(
      folder.path,
      "plan",
      "drain",
      file,
      "--node",
      "node-1",
    );
    print(
      `${Math.round(statSync(file).size / 1e6)} MB of ${name}`,
      `${seconds.toFixed(1)} s, ${megabytes} MB; ${(seconds / floor.seconds).toFixed(1)} times ${floor.name}`,
    );
    floor = { name, seconds };
  }
}
