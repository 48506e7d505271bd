/** The fields of pods, nodes and budgets, up to Kubernetes 1.38. A live test compares these tables with its OpenAPI document. */
import { counted } from "../../../../core/text/words/index.js";
import type { Field } from "../../field.js";
import { type Keys, unlistedKeys } from "../../known-keys.js";
import { fullName } from "../names.js";

const all = (state: "read" | "harmless" | "unread", names: string): Keys =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, state]));

/** Disks that a pod names without a claim. Where they can be attached, and how often, is not modelled. */
export const INLINE_DISKS: readonly string[] =
  `awsElasticBlockStore azureDisk cinder fc flexVolume flocker gcePersistentDisk iscsi photonPersistentDisk portworxVolume rbd
  scaleIO storageos vsphereVolume`.split(/\s+/);

const VOLUME: Keys = {
  ...all("read", INLINE_DISKS.join(" ")),
  ...all("read", "name configMap emptyDir ephemeral persistentVolumeClaim projected secret"),
  ...all("harmless", "azureFile cephfs csi downwardAPI glusterfs hostPath image nfs quobyte"),
  // Kubelets refuse it from 1.33 on.
  gitRepo: "unread",
};

const CONTAINER: Keys = {
  ...all(
    "read",
    `name env envFrom image imagePullPolicy lifecycle livenessProbe ports readinessProbe resources restartPolicy securityContext
    startupProbe`,
  ),
  ...all(
    "harmless",
    `args command hostCgroupNamespace resizePolicy restartPolicyRules stdin stdinOnce terminationMessagePath
    terminationMessagePolicy tty volumeDevices volumeMounts workingDir`,
  ),
};

const POD_SPEC: Keys = {
  containers: CONTAINER,
  initContainers: CONTAINER,
  volumes: VOLUME,
  affinity: all("read", "nodeAffinity podAffinity podAntiAffinity"),
  tolerations: all("read", "effect key operator tolerationSeconds value"),
  topologySpreadConstraints: all(
    "read",
    "labelSelector matchLabelKeys maxSkew minDomains nodeAffinityPolicy nodeTaintsPolicy topologyKey whenUnsatisfiable",
  ),
  ...all(
    "read",
    `hostIPC hostNetwork hostPID hostUsers imagePullSecrets nodeName nodeSelector os overhead preemptionPolicy priority
    priorityClassName readinessGates resourceClaims resources runtimeClassName schedulerName schedulingGates schedulingGroup
    securityContext serviceAccountName terminationGracePeriodSeconds workloadRef`,
  ),
  ...all(
    "harmless",
    `activeDeadlineSeconds automountServiceAccountToken dnsConfig dnsPolicy enableServiceLinks ephemeralContainers hostAliases
    hostname hostnameOverride podNetwork restartPolicy serviceAccount setHostnameAsFQDN shareProcessNamespace subdomain`,
  ),
  // They answer an EvictionRequest. Drains use the eviction API, which doesn't ask them.
  evictionResponders: "harmless",
};

const POD_STATUS: Keys = {
  ...all(
    "read",
    "allocatedResources conditions containerStatuses extendedResourceClaimStatus initContainerStatuses phase resources startTime",
  ),
  ...all(
    "harmless",
    `ephemeralContainerStatuses hostIP hostIPs message nominatedNodeName observedGeneration podIP podIPs qosClass reason resize
    resourceClaimStatuses volumeHealth volumeStatuses`,
  ),
  // What the pod's devices take of its node's CPU and memory, in 1.38 and before.
  ...all("unread", "extraNodeAllocatableResources nodeAllocatableResourceClaimStatuses"),
};

const NODE_SPEC: Keys = {
  ...all("read", "taints unschedulable"),
  // `podPreemptionPolicy` applies only to the resize of a running pod.
  ...all("harmless", "configSource externalID podCIDR podCIDRs podPreemptionPolicy providerID"),
};

const NODE_STATUS: Keys = {
  ...all("read", "addresses allocatable capacity conditions nodeInfo volumesAttached"),
  ...all(
    "harmless",
    "config daemonEndpoints declaredFeatures features images phase runtimeHandlers volumesInUse",
  ),
};

/** The keys under `spec` and `status`, by the kind of object in lower case. */
export const FIELDS: ReadonlyMap<string, Readonly<Record<string, Keys>>> = new Map([
  ["pod", { spec: POD_SPEC, status: POD_STATUS }],
  ["node", { spec: NODE_SPEC, status: NODE_STATUS }],
  [
    "poddisruptionbudget",
    { spec: all("read", "maxUnavailable minAvailable selector unhealthyPodEvictionPolicy") },
  ],
]);

/** Finds the fields that a newer Kubernetes has added, or that somebody has misspelt. */
export class UnreadFields {
  /** By path, the names of the objects that have it. */
  readonly #found = new Map<string, Set<string>>();

  /** @param kind - in lower case */
  add(kind: string, object: Field): void {
    for (const [part, keys] of Object.entries(FIELDS.get(kind) ?? {}))
      this.#note(object, unlistedKeys(object.get(part).value, keys, part));
  }

  /** For a workload that has no pods of this template yet. */
  addTemplate(workload: Field): void {
    const { value } = workload.get("spec", "template", "spec");
    this.#note(workload, unlistedKeys(value, POD_SPEC, "spec.template.spec"));
  }

  /** A clause for each field. */
  doubts(): string[] {
    return [...this.#found].map(([path, names]) => {
      const [first] = names;
      const others =
        names.size > 1 ? ` and ${counted(names.size - 1, "more object")} have` : " has";
      return `${first}${others} the field ${path}, which Orrery doesn't read`;
    });
  }

  #note(object: Field, paths: readonly string[]): void {
    for (const path of paths) this.#found.getOrInsert(path, new Set()).add(fullName(object));
  }
}
