/**
 * The changes that the API of Kubernetes refuses. This is no copy of its validation, but a table of the usual mistakes, which
 * a live test compares with kube-apiserver 1.34. The changes of that test are in `testing/changes.ts`.
 */
import { isDeepStrictEqual } from "node:util";
import { readQuantity } from "../../adapters/inventory/index.js";
import type { Item, Named } from "../../sim/manifests/index.js";
import { valuesOfSecret } from "../../sim/scenario/index.js";

const OF_CLAIM = "accessModes storageClassName volumeMode volumeName selector dataSource";
const OF_JOB = "template completions completionMode podFailurePolicy backoffLimitPerIndex";
const OF_POD = "containers initContainers volumes restartPolicy nodeSelector securityContext";
const inSpec = (keys: string): string[] => keys.split(" ").map((key) => `spec.${key}`);

/** By kind, the fields that nobody may change. */
const IMMUTABLE: Readonly<Record<string, readonly string[]>> = {
  Deployment: inSpec("selector"),
  DaemonSet: inSpec("selector"),
  ReplicaSet: inSpec("selector"),
  StatefulSet: inSpec("selector serviceName volumeClaimTemplates podManagementPolicy"),
  Job: inSpec(OF_JOB),
  Pod: inSpec(OF_POD),
  PersistentVolumeClaim: inSpec(OF_CLAIM),
  Secret: ["type"],
  RoleBinding: ["roleRef"],
  ClusterRoleBinding: ["roleRef"],
  StorageClass: ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"],
  PriorityClass: ["value"],
};

/** By the name of a key, what the API stores if a manifest leaves it out. */
const DEFAULTS: ReadonlyMap<string, unknown> = new Map(
  Object.entries({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    phase: "Pending",
    volumeMode: "Filesystem",
    podManagementPolicy: "OrderedReady",
    serviceName: "",
    completions: 1,
    completionMode: "NonIndexed",
    reclaimPolicy: "Delete",
    volumeBindingMode: "Immediate",
    apiGroup: "rbac.authorization.k8s.io",
    type: "Opaque",
    dnsPolicy: "ClusterFirst",
    schedulerName: "default-scheduler",
    terminationGracePeriodSeconds: 30,
    terminationMessagePath: "/dev/termination-log",
    terminationMessagePolicy: "File",
    hostNetwork: false,
    readOnly: false,
    subPath: "",
    value: "",
    protocol: "TCP",
    defaultMode: 0o644,
    scheme: "HTTP",
    initialDelaySeconds: 0,
    timeoutSeconds: 1,
    periodSeconds: 10,
    successThreshold: 1,
    failureThreshold: 3,
  }),
);

/** The keys of these maps are the user's own, and so have no defaults. */
const FREE_MAPS = /^(?:labels|annotations|matchLabels|nodeSelector|parameters)$/;
const QUANTITIES = /^(?:requests|limits)$/;

type Fields = Readonly<Record<string, unknown>>;

function defaultOf(key: string, { image }: Fields): unknown {
  // That of an init container has no default.
  if (key === "restartPolicy") return image === undefined ? "Always" : undefined;
  if (key !== "imagePullPolicy") return DEFAULTS.get(key);
  return /@|:(?!latest$)[^/:]+$/.test(String(image)) ? "IfNotPresent" : "Always";
}

const amountOf = (given: unknown): unknown =>
  readQuantity(String(given), "milli") ?? readQuantity(String(given), "whole") ?? given;
const isNested = (value: unknown): boolean => typeof value === "object" && value !== null;

interface Comparison {
  /** Whether the first object is from a cluster, which has added keys that no manifest needs to repeat. */
  readonly isLive: boolean;
  readonly ignored?: readonly string[];
}

/** @param parent - the key under which both maps stand */
function haveSame(key: string, maps: [Fields, Fields], parent: string, how: Comparison): boolean {
  if (how.ignored?.includes(key) || (how.isLive && (maps[1][key] ?? null) === null)) return true;
  const [before, after] = maps.map(
    (map) => map[key] ?? (FREE_MAPS.test(parent) ? undefined : defaultOf(key, map)),
  );
  if (!isNested(before) && !isNested(after))
    return QUANTITIES.test(parent) ? amountOf(before) === amountOf(after) : before === after;
  const [one, other] = [Object(before), Object(after)];
  if ([before, after].some(Array.isArray) && (one.length ?? 0) !== (other.length ?? 0))
    return false;
  return Object.keys({ ...one, ...other }).every((each) => haveSame(each, [one, other], key, how));
}

/** Whether it is from a dump of a cluster. */
export const isLive = (object: Item): boolean => !object.get("metadata", "uid").isMissing;

/** Whether the API would store the same under this path, such as `spec.template`, once it has filled in its defaults. */
export function keeps(former: Item, next: Item, path: string, ignored: string[] = []): boolean {
  const parents = path.split(".");
  const key = parents.pop() ?? "";
  const mapOf = (object: Item): Fields => Object(object.get(...parents).value);
  return haveSame(key, [mapOf(former), mapOf(next)], "", { isLive: isLive(former), ignored });
}

/** Whether the first version's object is deleted before the next one is made: by Helm, by Argo CD, or after its time. */
export function isMadeAnew(former: Item, next: Item): boolean {
  const annotations = next.get("metadata", "annotations");
  return (
    ["helm.sh/hook", "argocd.argoproj.io/hook"].some((key) => !annotations.get(key).isMissing) ||
    /Force=true/.test(String(annotations.get("argocd.argoproj.io/sync-options").value)) ||
    !former.get("spec", "ttlSecondsAfterFinished").isMissing
  );
}

/** What the API says to the next version of an object, each in a sentence. */
export interface Answer {
  readonly refusals: string[];
  /** Changes whose fate depends on a StorageClass that the manifests lack. */
  readonly doubts: string[];
}

/** `stringData` and `data` are two ways to write the same Secret. */
function contentOf({ kind, item }: Named): object {
  if (kind !== "Secret")
    return { ...Object(item.get("data").value), ...Object(item.get("binaryData").value) };
  return Object.fromEntries(valuesOfSecret(item.value).map(({ key, text }) => [key, text]));
}

/** A claim without a class gets the default one, and a claim without a volume gets one when it is bound. */
const ASSIGNED = ["spec.storageClassName", "spec.volumeName"];

/** Takes each claim as bound, because the first version has been running. @param all - the objects of the next version */
export function answerTo(former: Named, next: Named, all: readonly Named[]): Answer {
  const { kind, name, item } = next;
  const answer: Answer = { refusals: [], doubts: [] };
  if (isMadeAnew(former.item, item)) return answer;
  const placeOf = (path: string): string => item.get(...path.split(".")).place;
  const refuse = (path: string, why = "is immutable"): void => {
    answer.refusals.push(
      `the API refuses ${kind} ${name}, because ${path} ${why} (${placeOf(path)})`,
    );
  };
  const doubt = (path: string, condition: string): void => {
    answer.doubts.push(
      `the API takes the new ${path} of ${kind} ${name} only if ${condition} (${placeOf(path)})`,
    );
  };
  // The image is the one field of a container that may change in a running pod.
  const ignored = kind === "Pod" ? ["image", "imagePullPolicy"] : [];
  for (const path of IMMUTABLE[kind] ?? []) {
    if (keeps(former.item, item, path, ignored)) continue;
    const isAssigned = ASSIGNED.includes(path) && former.item.get(...path.split(".")).isMissing;
    if (isAssigned) doubt(path, "the cluster has chosen the same");
    else refuse(path);
  }
  if (/^(?:ConfigMap|Secret)$/.test(kind) && former.item.get("immutable").value === true) {
    if (!isDeepStrictEqual(contentOf(former), contentOf(next))) refuse("data");
    else if (!keeps(former.item, item, "immutable")) refuse("immutable", "cannot be taken back");
  }
  if (kind !== "PersistentVolumeClaim") return answer;
  const size = "spec.resources.requests.storage";
  const sizeOf = (claim: Item): number =>
    readQuantity(String(claim.get(...size.split(".")).value), "whole") ?? Number.NaN;
  if (sizeOf(item) < sizeOf(former.item)) refuse(size, "cannot shrink");
  if (sizeOf(item) > sizeOf(former.item)) {
    const className = former.item.get("spec", "storageClassName").value;
    const own = all.find((each) => each.kind === "StorageClass" && each.name === className);
    if (own === undefined && className !== "")
      doubt(size, "its StorageClass has allowVolumeExpansion");
    else if (own?.item.get("allowVolumeExpansion").value !== true)
      refuse(size, "cannot grow without a StorageClass that has allowVolumeExpansion");
  }
  return answer;
}
