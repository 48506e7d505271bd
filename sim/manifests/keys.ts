/**
 * What becomes of each kind and key of a manifest. A key that no row has is refused, as kubectl's strict validation does.
 *
 * - `served`: the run has its effect.
 * - `harmless`: it cannot change what a drain does to the service.
 * - `untested`: the run goes on without it, and the result names it.
 * - `refused`: without it, the pod would be another one.
 */
export interface Keys {
  readonly served?: string;
  readonly harmless?: string;
  readonly untested?: string;
  readonly refused?: string;
}

/** Any other kind is untested, such as an Ingress, a NetworkPolicy or a custom resource. */
export const KINDS = {
  served: `Deployment ReplicaSet ReplicationController StatefulSet DaemonSet Job Pod Service ConfigMap Secret PersistentVolumeClaim
    PodDisruptionBudget Node PersistentVolume StorageClass CSINode PriorityClass`,
  // These matter only to the real API, which gets the kinds that `api-objects.ts` lists.
  harmless: `Namespace ServiceAccount Role RoleBinding ClusterRole ClusterRoleBinding CustomResourceDefinition
    IngressClass ServiceMonitor PodMonitor PrometheusRule Kustomization Endpoints EndpointSlice ControllerRevision Event Lease`,
} as const satisfies Keys;

const OF_UPDATES = "strategy updateStrategy revisionHistoryLimit progressDeadlineSeconds paused";

export const KEYS = {
  object: { served: "apiVersion kind metadata spec", harmless: "status" },
  workload: {
    served:
      "replicas selector template serviceName volumeClaimTemplates podManagementPolicy ordinals parallelism",
    harmless: `${OF_UPDATES} persistentVolumeClaimRetentionPolicy ttlSecondsAfterFinished manualSelector managedBy`,
    untested: `minReadySeconds completions completionMode backoffLimit backoffLimitPerIndex maxFailedIndexes podFailurePolicy
      successPolicy podReplacementPolicy activeDeadlineSeconds suspend`,
  },
  pod: {
    served: `containers initContainers volumes restartPolicy terminationGracePeriodSeconds hostname subdomain hostAliases affinity
      topologySpreadConstraints securityContext shareProcessNamespace enableServiceLinks automountServiceAccountToken
      serviceAccountName serviceAccount nodeSelector dnsPolicy tolerations priority priorityClassName preemptionPolicy overhead`,
    harmless: "imagePullSecrets os hostUsers ephemeralContainers",
    untested: `dnsConfig setHostnameAsFQDN hostnameOverride nodeName schedulerName schedulingGates readinessGates runtimeClassName
      activeDeadlineSeconds resources resourceClaims`,
    refused: "hostNetwork hostPID hostIPC",
  },
  podSecurity: {
    served: "runAsUser runAsGroup runAsNonRoot fsGroup fsGroupChangePolicy supplementalGroups",
    harmless: "windowsOptions seLinuxChangePolicy",
    untested: "supplementalGroupsPolicy seccompProfile appArmorProfile seLinuxOptions sysctls",
  },
  container: {
    served: `name image command args workingDir env envFrom ports volumeMounts resources securityContext lifecycle restartPolicy
      startupProbe livenessProbe readinessProbe`,
    harmless:
      "imagePullPolicy terminationMessagePath terminationMessagePolicy resizePolicy stdinOnce",
    untested: "stdin tty restartPolicyRules",
    refused: "volumeDevices",
  },
  containerSecurity: {
    served: "runAsUser runAsGroup runAsNonRoot readOnlyRootFilesystem",
    harmless: "allowPrivilegeEscalation windowsOptions",
    untested: "capabilities privileged procMount seccompProfile appArmorProfile seLinuxOptions",
  },
  resources: { served: "requests", untested: "limits claims" },
  port: { served: "name containerPort", harmless: "protocol hostIP", untested: "hostPort" },
  variable: { served: "name value valueFrom" },
  valueFrom: {
    served: "configMapKeyRef secretKeyRef fieldRef resourceFieldRef",
    refused: "fileKeyRef",
  },
  envFrom: { served: "configMapRef secretRef prefix" },
  mount: {
    served: "name mountPath subPath subPathExpr readOnly",
    harmless: "recursiveReadOnly",
    untested: "mountPropagation",
  },
  lifecycle: { served: "postStart preStop stopSignal" },
  hook: { served: "exec httpGet sleep" },
  probe: {
    served: `exec httpGet tcpSocket grpc initialDelaySeconds periodSeconds timeoutSeconds successThreshold failureThreshold
      terminationGracePeriodSeconds`,
  },
  httpGet: { served: "host port path scheme httpHeaders" },
  volume: {
    served:
      "name emptyDir ephemeral persistentVolumeClaim hostPath configMap secret projected downwardAPI",
    refused: `nfs csi image iscsi fc cephfs rbd glusterfs gitRepo flexVolume awsElasticBlockStore gcePersistentDisk azureDisk
      azureFile cinder vsphereVolume portworxVolume`,
  },
  emptyDir: { served: "medium", untested: "sizeLimit" },
  projection: {
    served: "configMap secret downwardAPI serviceAccountToken",
    refused: "clusterTrustBundle podCertificate",
  },
  service: {
    served:
      "selector ports type clusterIP publishNotReadyAddresses sessionAffinity internalTrafficPolicy externalTrafficPolicy externalName",
    harmless: `clusterIPs ipFamilies ipFamilyPolicy externalIPs loadBalancerIP loadBalancerClass loadBalancerSourceRanges
      allocateLoadBalancerNodePorts healthCheckNodePort sessionAffinityConfig`,
    untested: "trafficDistribution",
  },
  servicePort: { served: "name port targetPort protocol", harmless: "nodePort appProtocol" },
} as const satisfies Readonly<Record<string, Keys>>;

/** The API fills these in, so a dump has them. With these values, a key says no more than its absence. */
export const DEFAULTS: Readonly<Record<string, unknown>> = {
  schedulerName: "default-scheduler",
  completions: 1,
  completionMode: "NonIndexed",
  backoffLimit: 6,
  podReplacementPolicy: "TerminatingOrFailed",
  supplementalGroupsPolicy: "Merge",
  procMount: "Default",
  mountPropagation: "None",
};

export const wordsIn = (list = ""): string[] => list.split(/\s+/).filter(Boolean);

/** Drops the notes on keys that only the model lacks. The real scheduler and controllers serve them. */
export function withoutServedByApi(untested: readonly string[]): string[] {
  const served = wordsIn(
    `${KEYS.workload.untested} nodeName schedulerName schedulingGates readinessGates`,
  );
  return untested.filter((each) => !served.includes(each.replace(/ \(.*/s, "")));
}
