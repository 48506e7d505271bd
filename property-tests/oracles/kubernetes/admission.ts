import { type Item, item } from "./api.js";
import type { KubernetesLab } from "./lab.js";
import {
  CPU_GROWTH_MILLIS,
  containersOf,
  FINALIZER,
  NAMESPACE,
  OWNER,
  type RunningCluster,
  SECURITY,
  type Workload,
  workloadName,
} from "./workloads.js";

const ENFORCE = "pod-security.kubernetes.io/enforce";

/** By name, the patch of a template's spec. */
const CHANGES: Record<NonNullable<Workload["change"]>, (workload: Workload) => object> = {
  "more cpu": ({ cpu }) => containersOf(`${Number.parseInt(cpu, 10) + CPU_GROWTH_MILLIS}m`),
  "too much cpu": () => containersOf("9"),
  "unknown label": () => ({ nodeSelector: { pool: "gone" } }),
  "no rule": () => ({ affinity: null, nodeSelector: null, topologySpreadConstraints: null }),
  "missing class": () => ({ priorityClassName: "missing" }),
  "host PID": () => ({ hostPID: true }),
  secured: () => ({ hostPID: null, securityContext: SECURITY.restricted.securityContext }),
};

/** By name, a quota's pods beyond those that exist. Each limits `pods`, which `atRest` needs. */
const SPARE_PODS: Record<NonNullable<RunningCluster["quota"]>, number> = {
  roomy: 20,
  full: 0,
  "full of cpu": 20,
  exceeded: -1,
};

/**
 * Changes what becomes of the next pods of a cluster at rest, and leaves the running ones where they are. Returns when the API
 * server and the controllers have seen it all.
 */
export async function tighten(
  lab: KubernetesLab,
  cluster: RunningCluster,
  id: string,
): Promise<void> {
  const pods = await lab.api.list("Pod");
  for (const [i, workload] of cluster.workloads.entries()) {
    const name = workloadName(id, i);
    await changeTemplate(lab, name, workload);
    const own = pods.filter(({ metadata }) => metadata.labels?.[OWNER] === name);
    for (const pod of workload.isHeld ? own.slice(0, 1) : []) {
      await lab.api.patch(pod, { metadata: { finalizers: [FINALIZER] } });
    }
  }
  if (cluster.level !== undefined) await enforce(lab, cluster.level);
  if (cluster.webhook !== undefined) await addWebhook(lab, cluster, cluster.webhook, id);
  if (cluster.quota === undefined) return;
  const millis = pods.reduce((sum, pod) => sum + cpuMillisOf(pod), 0);
  const hard = {
    pods: pods.length + SPARE_PODS[cluster.quota],
    ...(cluster.quota === "full of cpu" && { "requests.cpu": `${millis}m` }),
  };
  const metadata = { name: id, namespace: NAMESPACE };
  await lab.api.create(item("ResourceQuota", metadata, { spec: { hard } }));
}

function cpuMillisOf({ spec }: Item): number {
  const [main] = (spec?.containers ?? []) as { resources: { requests: { cpu: string } } }[];
  return Number.parseInt(main?.resources.requests.cpu ?? "0", 10);
}

/** A paused Deployment goes on with the earlier template, and the other two kinds use the new one. */
async function changeTemplate({ api, until }: KubernetesLab, name: string, workload: Workload) {
  const { change, kind } = workload;
  if (change === undefined) return;
  const noRollout = {
    Deployment: { paused: true },
    ReplicaSet: {},
    StatefulSet: { updateStrategy: { type: "OnDelete", rollingUpdate: null } },
  }[kind];
  const spec = { ...noRollout, template: { spec: CHANGES[change](workload) } };
  const owner = await api.patch(item(kind, { name, namespace: NAMESPACE }), { spec });
  const isSeen = async () =>
    (await api.get(owner)).status?.observedGeneration === owner.metadata.generation;
  await until(`the new template of ${name}`, isSeen, 50);
}

/** The API server reads namespaces and webhooks from caches. Only a dry run shows that they are current. */
async function admits({ api }: KubernetesLab, security: keyof typeof SECURITY): Promise<boolean> {
  const spec = { ...containersOf("1m"), ...SECURITY[security] };
  const pod = item("Pod", { name: "canary", namespace: NAMESPACE }, { spec });
  return (await api.submit(pod, "?dryRun=All")) !== null;
}

const label = ({ api }: KubernetesLab, level: string | null): Promise<Item> =>
  api.patch(item("Namespace", { name: NAMESPACE }), { metadata: { labels: { [ENFORCE]: level } } });

async function enforce(lab: KubernetesLab, level: string): Promise<void> {
  await label(lab, level);
  await lab.until("Pod Security", async () => !(await admits(lab, "privileged")), 50);
}

/** Ends Pod Security, and waits until deleted webhooks and quotas refuse nothing. */
export async function loosen(lab: KubernetesLab): Promise<void> {
  await label(lab, null);
  await lab.until("admission to let all pods in", () => admits(lab, "privileged"), 50);
}

async function addWebhook(
  lab: KubernetesLab,
  { workloads }: RunningCluster,
  { failurePolicy, kind, server, sparesItself }: NonNullable<RunningCluster["webhook"]>,
  id: string,
): Promise<void> {
  const name = workloadName(id, server % workloads.length);
  const others = { matchExpressions: [{ key: "app", operator: "NotIn", values: [name] }] };
  const webhook = {
    name: "gate.lab.example",
    clientConfig: lab.webhook.clientConfigOf(name),
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    objectSelector: sparesItself ? others : {},
    failurePolicy,
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    timeoutSeconds: 30,
  };
  await lab.api.create(item(kind, { name }, { webhooks: [webhook] }));
  const isCalled = () => admits(lab, "restricted").then(() => lab.webhook.called.has(name));
  await lab.until(`a call of the webhook ${name}`, isCalled, 50);
}

/**
 * Turns a configuration of the lab into what a real cluster has: a webhook behind a Service, and that Service. The API server
 * must never get these, because the address of a Service is not on loopback.
 */
export function behindService(object: Item): Item[] {
  const { webhooks } = object as { webhooks?: readonly object[] };
  if (webhooks === undefined) return [object];
  const service = { name: object.metadata.name, namespace: NAMESPACE };
  const served = webhooks.map((each) => ({ ...each, clientConfig: { service } }));
  return [
    item(object.kind as Parameters<typeof item>[0], object.metadata, { webhooks: served }),
    item("Service", service, { spec: { selector: { [OWNER]: service.name } } }),
  ];
}

/** What an answer may give as its reasons for "unknown": only the holds and doubts that were generated. */
export function excusesOf({ level, quota, webhook, workloads }: RunningCluster): RegExp[] {
  const some = (test: (workload: Workload) => unknown): boolean => workloads.some(test);
  const grows = some(({ change, kind }) => kind !== "Deployment" && change?.includes("cpu"));
  const mayViolate = ({ change, security }: Workload): boolean =>
    level !== undefined &&
    (change === "host PID" || (security !== "restricted" && security !== level));
  const mayExceed = quota === "exceeded" || (quota === "full of cpu" && grows);
  const mayBeRefused = (workload: Workload): boolean =>
    mayExceed || workload.change === "missing class" || mayViolate(workload);
  const mayLockOut =
    webhook?.failurePolicy === "Fail" &&
    (!webhook.sparesItself ||
      mayBeRefused(workloads[webhook.server % workloads.length] as Workload));
  const excuses = [
    [some(({ isHeld }) => isHeld), /finalizer/],
    [some(({ crashes }) => crashes), /isn't ready/],
    [some(({ change, kind }) => kind !== "Deployment" && change === "missing class"), /class/],
    [mayExceed, /of the quota/],
    [mayLockOut, /can't get a pod again/],
  ] as const;
  return excuses.flatMap(([isGenerated, reason]) => (isGenerated ? reason : []));
}
