/** The keys under `spec` of the objects that configure upgrades. Any other key could change the rollout, so it is a doubt. */
import type { Field } from "../field.js";
import { type Keys, unlistedKeys } from "../known-keys.js";
import { sourceOf } from "./found.js";

const SELECTOR: Keys = { matchLabels: "read", matchExpressions: "read" };

const CONTAINER: Keys = {
  image: "read",
  args: "read",
  command: "harmless",
  envs: "harmless",
  envFrom: "harmless",
  volumes: "harmless",
  securityContext: "harmless",
};

/** `PlanSpec` in pkg/apis/upgrade.cattle.io/v1/types.go of system-upgrade-controller 2e62d12. */
const PLAN: Keys = {
  channel: "read",
  concurrency: "read",
  cordon: "read",
  drain: {
    deleteEmptydirData: "read",
    deleteLocalData: "read",
    disableEviction: "read",
    force: "read",
    gracePeriod: "read",
    ignoreDaemonSets: "read",
    podSelector: SELECTOR,
    skipWaitForDeleteTimeout: "read",
    timeout: "read",
  },
  // It keeps two Jobs off one node, and a node belongs to one Plan here.
  exclusive: "harmless",
  imagePullSecrets: "harmless",
  jobActiveDeadlineSecs: "read",
  nodeSelector: SELECTOR,
  postCompleteDelay: "read",
  postCompleteLabels: "read",
  prepare: CONTAINER,
  priorityClassName: "harmless",
  secrets: "harmless",
  serviceAccountName: "harmless",
  tolerations: "read",
  upgrade: CONTAINER,
  version: "read",
  window: { days: "read", startTime: "read", endTime: "read", timeZone: "read" },
};

/** The types in api/v1alpha1 of tuppr 0.5.18, and the keys that earlier releases had besides. */
const TUPPR: Keys = {
  // They are assumed to pass. The gate is one of them, so they must not shut it.
  healthChecks: "harmless",
  maintenance: { windows: { start: "read", duration: "read", timezone: "read" } },
  talosctl: { image: { tag: "read", repository: "harmless", pullPolicy: "harmless" } },
};

const TALOS_UPGRADE: Keys = {
  ...TUPPR,
  drain: {
    enabled: "read",
    disableEviction: "read",
    deleteLocalData: "harmless-if-true",
    force: "harmless-if-true",
    ignoreDaemonSets: "harmless-if-true",
    skipWaitForDeleteTimeout: "harmless",
  },
  hooks: { pre: "harmless", post: "harmless" },
  nodeSelector: SELECTOR,
  parallelism: "read",
  policy: {
    debug: "harmless",
    drainTimeout: "read",
    // It skips the checks of etcd, on which no plan relies.
    force: "harmless",
    nodrain: "read",
    placement: "harmless",
    priorityClassName: "harmless",
    rebootMode: "harmless",
    stage: "harmless",
    timeout: "read",
    waitForVolumeDetach: "read",
  },
  silences: "harmless",
  talos: { version: "read", prePull: "harmless" },
};

const KUBERNETES_UPGRADE: Keys = {
  ...TUPPR,
  kubernetes: {
    version: "read",
    endpoint: "harmless",
    hostAliases: "harmless",
    imageRepository: "harmless",
  },
};

const KINDS = { Plan: PLAN, TalosUpgrade: TALOS_UPGRADE, KubernetesUpgrade: KUBERNETES_UPGRADE };

/** Returns a clause for each key that is neither read nor known to be harmless. */
export function unreadKeys(objects: readonly Field[], kind: keyof typeof KINDS): string[] {
  return objects.flatMap((object) =>
    [...new Set(unlistedKeys(object.get("spec").value, KINDS[kind], "spec"))].map(
      (path) => `${sourceOf(object, kind)} has ${path}, which isn't read`,
    ),
  );
}
