/** A Deployment, a StatefulSet or another owner of pods. */
import type { PodVolume, WorkloadSpec } from "../scenario/index.js";
import { containerOf } from "./containers.js";
import type { Images } from "./images.js";
import type { Item } from "./item.js";
import { KEYS } from "./keys.js";
import type { Family } from "./owners.js";
import { ACCOUNT_FILES, type Finder, Settings, type TextOfSecret } from "./settings.js";

const ACCOUNT = {
  volume: "kube-api-access.",
  target: "/var/run/secrets/kubernetes.io/serviceaccount",
} as const;

/** A workload before the nodes are known, on which the pods of a DaemonSet depend. */
export interface Workload extends Omit<WorkloadSpec, "pods"> {
  readonly family: Family;
  readonly object: Item;
  /** The spec of its pods. */
  readonly template: Item;
  readonly replicas: number;
  readonly firstOrdinal: number;
}

/** What a workload needs of the other objects. */
export interface Neighbours {
  readonly namespace: string;
  readonly find: Finder;
  readonly images: Pick<Images, "of">;
  readonly textOfSecret?: TextOfSecret;
  /** The `minReplicas` of its autoscaler, if it has one. */
  readonly minReplicas: number | undefined;
}

function volumeOf(
  item: Item,
  { find }: Neighbours,
  settings: Settings,
  isAlone: boolean,
): PodVolume {
  const own = { name: item.checked(KEYS.volume).get("name").name(), place: item.place };
  const has = (...keys: readonly string[]): boolean => keys.some((key) => !item.get(key).isMissing);
  if (has("hostPath"))
    return { kind: "hostPath", ...own, path: item.get("hostPath", "path").text() };
  if (has("configMap", "secret", "projected", "downwardAPI"))
    return { kind: "files", ...own, files: settings.filesOf(item) };
  if (has("persistentVolumeClaim")) {
    // A claim that is not among the manifests exists in the user's cluster.
    const claim = item.get("persistentVolumeClaim", "claimName").name();
    const modes = find("PersistentVolumeClaim", claim)?.get("spec", "accessModes").texts() ?? [];
    const isShared = !isAlone && modes.some((mode) => mode.endsWith("Many"));
    return { kind: "claim", ...own, claim, ...(isShared && { isShared }) };
  }
  // An ephemeral claim also goes with its pod, and a volume without a source is an emptyDir.
  const medium = item.get("emptyDir").checked(KEYS.emptyDir).get("medium");
  const isInMemory = medium.text("") !== "";
  return { kind: "emptyDir", ...own, ...(isInMemory && { isInMemory }) };
}

function volumesOf(
  spec: Item,
  template: Item,
  around: Neighbours,
  settings: Settings,
  isAlone: boolean,
): PodVolume[] {
  const claims = spec
    .get("volumeClaimTemplates")
    .list()
    .map((item): PodVolume => {
      const name = item.get("metadata", "name").name();
      return { kind: "claim", name, place: item.place, claim: name, isPerPod: true };
    });
  const own = template
    .get("volumes")
    .list()
    .map((item) => volumeOf(item, around, settings, isAlone));
  return [...own.filter(({ name }) => claims.every((claim) => claim.name !== name)), ...claims];
}

function checkSelector(spec: Item, labels: Readonly<Record<string, string>>): void {
  for (const [key, wanted] of spec.get("selector", "matchLabels").entries())
    if (labels[key] !== wanted.text(""))
      wanted.refuse(
        `a selector that needs the label ${key}`,
        "one that matches the template",
        "Correct either, because the API would refuse it.",
      );
}

export function workloadOf(family: Family, around: Neighbours): Workload {
  const { head, behavesAs: kind } = family;
  const object = head.item;
  const name = object.checked(KEYS.object).get("metadata", "name").name();
  const spec = object.get("spec");
  const pod = head.kind === "Pod" ? object : spec.checked(KEYS.workload).get("template");
  // The scheduler has chosen the node of a pod in a dump.
  const isBound = head.kind === "Pod" && !object.get("status").isMissing;
  const template = pod.get("spec").checked(KEYS.pod, isBound ? ["nodeName"] : []);
  const security = template.get("securityContext").checked(KEYS.podSecurity);
  const labels = pod.get("metadata", "labels").textMap();
  checkSelector(spec, labels);
  const dnsPolicy = template.get("dnsPolicy");
  if (!dnsPolicy.text("ClusterFirst").startsWith("ClusterFirst")) dnsPolicy.untested("dnsPolicy");
  const replicas = spec
    .get(kind === "Job" ? "parallelism" : "replicas")
    .integer(around.minReplicas ?? 1);
  const settings = new Settings(around.find, template, around.textOfSecret);
  const volumes = volumesOf(
    spec,
    template,
    around,
    settings,
    replicas === 1 && kind !== "DaemonSet",
  );
  const parts = {
    workload: name,
    security,
    volumes: volumes.map((each) => each.name),
    settings,
    images: around.images,
  };
  const containers = [
    ...template
      .get("initContainers")
      .list()
      .map((item) => containerOf(item, true, parts)),
    ...template
      .get("containers")
      .list()
      .map((item) => containerOf(item, false, parts)),
  ];
  if (containers.every(({ role }) => role !== "main"))
    template.refuse("no containers", "at least one", "Check their indentation.");
  if (new Set(containers.map((each) => each.name)).size < containers.length)
    template.refuse("two containers of one name", "different names", "Rename one.");
  const serviceAccount =
    template.get("serviceAccountName").or(template.get("serviceAccount")).text("") || "default";
  const account = around.find("ServiceAccount", serviceAccount);
  const key = "automountServiceAccountToken";
  if (template.get(key).flag(account?.get(key).flag(true) ?? true)) {
    volumes.push({
      kind: "files",
      name: ACCOUNT.volume,
      place: template.place,
      files: ACCOUNT_FILES,
    });
    for (const { mounts } of containers)
      if (mounts.every(({ target }) => !`${ACCOUNT.target}/`.startsWith(`${target}/`)))
        mounts.push({ ...ACCOUNT, isReadOnly: true });
  }
  const restartPolicy = template.get("restartPolicy").oneOf(["Always", "OnFailure", "Never"]);
  const isSet = kind === "StatefulSet";
  const [hostname, subdomain] = isSet
    ? ["", spec.get("serviceName").text("")]
    : [template.get("hostname").text(""), template.get("subdomain").text("")];
  const fsGroup = security.get("fsGroup");
  return {
    family,
    object,
    template,
    replicas,
    firstOrdinal: spec.get("ordinals", "start").integer(0),
    kind,
    name,
    namespace: around.namespace,
    place: object.get("kind").place,
    labels,
    annotations: pod.get("metadata", "annotations").textMap(),
    ...(hostname && { hostname }),
    ...(subdomain && { subdomain }),
    hostAliases: template
      .get("hostAliases")
      .list()
      .map((each) => [each.get("ip").text(), ...each.get("hostnames").texts()].join(" ")),
    // A Job replaces a pod that has failed after the same waits as the kubelet's.
    restartPolicy: kind === "Job" ? "OnFailure" : restartPolicy,
    terminationGracePeriodSeconds: template.get("terminationGracePeriodSeconds").integer(30),
    ...(!fsGroup.isMissing && { fsGroup: fsGroup.integer() }),
    ...(security.get("fsGroupChangePolicy").value === "OnRootMismatch" && {
      keepsModes: true,
    }),
    supplementalGroups: security
      .get("supplementalGroups")
      .list()
      .map((each) => each.integer()),
    ...(template.get("shareProcessNamespace").flag() && { sharesProcesses: true }),
    ...(template.get("enableServiceLinks").flag(true) && { hasServiceLinks: true }),
    ...(serviceAccount !== "default" && { serviceAccount }),
    volumes,
    containers,
  };
}
