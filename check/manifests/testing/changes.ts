/** Changes of one object, and whether the API refuses them. A quick test asks Orrery, and a live one asks the real server too. */
import { deployment, object } from "./objects.js";

export interface ObjectChange {
  readonly what: string;
  readonly old: object;
  readonly next: object;
  readonly isRefused: boolean;
}

const selector = { matchLabels: { app: "db" } };
const claimSpec = (spec: object = {}, storage = "1Gi"): object => ({
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage } },
  ...spec,
});
function statefulSet(claim: object = {}, spec: object = {}): object {
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claimSpec(), ...claim }];
  const all = { selector, serviceName: "db", volumeClaimTemplates, ...spec };
  return deployment({}, {}, all, "db", "StatefulSet");
}
const claim = (storage = "1Gi", spec: object = {}): object =>
  object("PersistentVolumeClaim", "data", {
    spec: claimSpec({ storageClassName: "fixed", ...spec }, storage),
  });
const growing = (storage: string): object => claim(storage, { storageClassName: "growing" });
const settings = (mode: string, keys: object = { immutable: true }): object =>
  object("ConfigMap", "settings", { data: { mode }, ...keys });
const secret = (keys: object = {}): object =>
  object("Secret", "login", { stringData: { username: "ann" }, ...keys });
const podSpec = (container: object): object => ({
  restartPolicy: "Never",
  containers: [{ name: "main", image: "app:1", ...container }],
});
const job = (container: object = {}, spec: object = {}): object =>
  object(
    "Job",
    "migrate",
    { spec: { template: { spec: podSpec(container) }, ...spec } },
    "batch/v1",
  );
const pod = (container: object = {}): object => object("Pod", "tool", { spec: podSpec(container) });
const binding = (name: string): object =>
  object(
    "RoleBinding",
    "reader",
    { roleRef: { kind: "Role", name } },
    "rbac.authorization.k8s.io/v1",
  );
const storageClass = (name: string, keys: object = {}): object =>
  object("StorageClass", name, { provisioner: "example.com/disk", ...keys }, "storage.k8s.io/v1");
const cpu = (amount: unknown): object => ({ resources: { requests: { cpu: amount } } });

/** Both versions have these. */
export const CLASSES: readonly object[] = [
  storageClass("fixed"),
  storageClass("growing", { allowVolumeExpansion: true }),
];

type Row = readonly [what: string, old: object, next: object];

const ACCEPTED: readonly Row[] = [
  [
    "a claim's template names its kind",
    statefulSet(),
    statefulSet({ apiVersion: "v1", kind: "PersistentVolumeClaim" }),
  ],
  [
    "a claim's template names its volumeMode",
    statefulSet(),
    statefulSet({ spec: claimSpec({ volumeMode: "Filesystem" }) }),
  ],
  [
    "a claim's template has 1024Mi for 1Gi",
    statefulSet(),
    statefulSet({ spec: claimSpec({}, "1024Mi") }),
  ],
  [
    "a claim's template gets empty annotations",
    statefulSet(),
    statefulSet({ metadata: { name: "data", annotations: {} } }),
  ],
  [
    "a claim's template has the status of a dump",
    statefulSet(),
    statefulSet({
      metadata: { name: "data", creationTimestamp: null },
      status: { phase: "Pending" },
    }),
  ],
  [
    "a StatefulSet names its default policy",
    statefulSet(),
    statefulSet({}, { podManagementPolicy: "OrderedReady" }),
  ],
  [
    "a StatefulSet keeps fewer revisions",
    statefulSet(),
    statefulSet({}, { revisionHistoryLimit: 3 }),
  ],
  [
    "a selector gets empty expressions",
    statefulSet(),
    statefulSet({}, { selector: { ...selector, matchExpressions: [] } }),
  ],
  [
    "a Job names its defaults",
    job(),
    job({ imagePullPolicy: "IfNotPresent", resources: {} }, { completions: 1 }),
  ],
  ["a Job has 500m for 0.5", job(cpu(0.5)), job(cpu("500m"))],
  ["a Job may fail more often", job(), job({}, { backoffLimit: 9 })],
  ["a Pod gets another image", pod(), pod({ image: "app:2" })],
  ["a ConfigMap changes", settings("a", {}), settings("b", {})],
  ["a ConfigMap changes as it becomes immutable", settings("a", {}), settings("b")],
  [
    "an immutable ConfigMap gets a label",
    settings("a"),
    settings("a", { immutable: true, metadata: { labels: { a: "b" } } }),
  ],
  ["a Secret names its default type", secret(), secret({ type: "Opaque" })],
  [
    "an immutable Secret is written in base64",
    secret({ immutable: true }),
    secret({ immutable: true, stringData: undefined, data: { username: "YW5u" } }),
  ],
  ["a claim has 1024Mi for 1Gi", claim(), claim("1024Mi")],
  ["a claim grows in a class that allows it", growing("1Gi"), growing("2Gi")],
  [
    "a StorageClass begins to allow growth",
    storageClass("own"),
    storageClass("own", { allowVolumeExpansion: true, reclaimPolicy: "Delete" }),
  ],
];

const REFUSED: readonly Row[] = [
  ["a claim's template grows", statefulSet(), statefulSet({ spec: claimSpec({}, "2Gi") })],
  [
    "a claim's template gets a label",
    statefulSet(),
    statefulSet({ metadata: { name: "data", labels: { protocol: "TCP" } } }),
  ],
  [
    "a claim's template gets an empty class",
    statefulSet(),
    statefulSet({ spec: claimSpec({ storageClassName: "" }) }),
  ],
  [
    "a StatefulSet loses its claims",
    statefulSet(),
    statefulSet({}, { volumeClaimTemplates: undefined }),
  ],
  ["a StatefulSet gets another Service", statefulSet(), statefulSet({}, { serviceName: "other" })],
  [
    "a StatefulSet no longer names its policy Parallel",
    statefulSet({}, { podManagementPolicy: "Parallel" }),
    statefulSet(),
  ],
  ["a Job gets other arguments", job(), job({ args: ["--next"] })],
  ["a Job always pulls its image", job(), job({ imagePullPolicy: "Always" })],
  ["a Job needs more completions", job(), job({}, { completions: 2 })],
  ["a Pod gets a variable", pod(), pod({ env: [{ name: "MODE", value: "b" }] })],
  ["an immutable ConfigMap changes", settings("a"), settings("b")],
  ["an immutable ConfigMap becomes mutable", settings("a"), settings("a", {})],
  [
    "an immutable Secret changes",
    secret({ immutable: true }),
    secret({ immutable: true, stringData: { username: "bob" } }),
  ],
  ["a Secret gets another type", secret(), secret({ type: "kubernetes.io/basic-auth" })],
  ["a claim gets other access modes", claim(), claim("1Gi", { accessModes: ["ReadWriteMany"] })],
  ["a claim gets another class", claim(), growing("1Gi")],
  ["a claim no longer names its class", claim(), claim("1Gi", { storageClassName: undefined })],
  ["a claim becomes a block device", claim(), claim("1Gi", { volumeMode: "Block" })],
  ["a claim shrinks", growing("2Gi"), growing("1Gi")],
  ["a claim grows in a class that forbids it", claim(), claim("2Gi")],
  ["a RoleBinding gets another role", binding("view"), binding("edit")],
  [
    "a StorageClass gets a parameter",
    storageClass("own"),
    storageClass("own", { parameters: { type: "Opaque" } }),
  ],
];

export const CHANGES: readonly ObjectChange[] = [
  ...ACCEPTED.map(([what, old, next]) => ({ what, old, next, isRefused: false })),
  ...REFUSED.map(([what, old, next]) => ({ what, old, next, isRefused: true })),
];
