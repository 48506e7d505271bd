/** The Pod Security Standards, as the API server's admission plugin enforces them up to Kubernetes 1.37. */

import type { Labels } from "../../../../../core/models/kubernetes/index.js";
import { containersOf, type Json, listOf, mapOf, type PodJson } from "../replacement.js";

/** What a namespace enforces. */
export interface Standard {
  readonly level: "baseline" | "restricted";
  /** The minor version of Kubernetes whose rules count. */
  readonly minor: number;
}

const ENFORCE = "pod-security.kubernetes.io/enforce";

/**
 * Null if every pod is allowed. As in the API, an invalid level is `restricted`, and an invalid version is the latest.
 *
 * @param latest - the minor version of the cluster, which knows no later rules
 */
export function standardOf(namespace: Labels, latest: number): Standard | null {
  const level = namespace[ENFORCE] ?? "privileged";
  if (level === "privileged") return null;
  const [, pinned = latest] = /^v1\.(\d+)$/.exec(namespace[`${ENFORCE}-version`] ?? "") ?? [];
  return {
    level: level === "baseline" ? level : "restricted",
    minor: Math.min(Number(pinned), latest),
  };
}

interface Subject {
  readonly minor: number;
  readonly annotations: Json;
  readonly spec: Json;
  readonly containers: readonly Json[];
  /** The security context of the pod, those of its containers, and both. */
  readonly ofPod: Json;
  readonly ofContainers: readonly Json[];
  readonly contexts: readonly Json[];
}

/** One control of the standards. */
export interface Control {
  /** The words with which the API names a violation. */
  readonly name: string;
  /** The first minor version that has it. */
  readonly since?: number;
  /** Whether a pod violates it by leaving a field out, which a mutating webhook may fill in. */
  readonly isDemand?: true;
  readonly isViolated: (pod: Subject) => boolean;
}

const at = (value: unknown, ...path: string[]): unknown =>
  path.reduce((each, key) => mapOf(each)[key], value);
const textsOf = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);
const isOutside = (value: unknown, allowed: readonly string[]): boolean =>
  Boolean(value) && !allowed.includes(String(value));

/** Allowed values, with the minor version that first allows them. */
type Allowed = readonly (readonly [since: number, ...values: string[]])[];
const allowedIn = (table: Allowed, minor: number): string[] =>
  table.flatMap(([since, ...values]) => (since <= minor ? values : []));

const SYSCTLS: Allowed = [
  [0, "kernel.shm_rmid_forced", "net.ipv4.ip_local_port_range", "net.ipv4.tcp_syncookies"],
  [0, "net.ipv4.ping_group_range", "net.ipv4.ip_unprivileged_port_start"],
  [27, "net.ipv4.ip_local_reserved_ports"],
  [29, "net.ipv4.tcp_keepalive_time", "net.ipv4.tcp_fin_timeout"],
  [29, "net.ipv4.tcp_keepalive_intvl", "net.ipv4.tcp_keepalive_probes"],
  [32, "net.ipv4.tcp_rmem", "net.ipv4.tcp_wmem"],
  [37, "net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat"],
];
const SELINUX_TYPES: Allowed = [
  [0, "container_t", "container_init_t", "container_kvm_t"],
  [31, "container_engine_t"],
];
const CAPABILITIES =
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(
    " ",
  );
const VOLUME_FIELDS =
  "name configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret".split(
    " ",
  );
const PROFILES = ["RuntimeDefault", "Localhost"];

const APPARMOR = "container.apparmor.security.beta.kubernetes.io/";
const SECCOMP_OF_POD = "seccomp.security.alpha.kubernetes.io/pod";
const SECCOMP_OF_CONTAINER = "container.seccomp.security.alpha.kubernetes.io/";

const isUnconfined = (profile: unknown, defaults: readonly string[]): boolean =>
  isOutside(profile, defaults) && !String(profile).startsWith("localhost/");

const adds = (context: Json, allowed: readonly string[]): boolean =>
  textsOf(at(context, "capabilities", "add")).some((each) => !allowed.includes(each));
const unmasksProc = ({ ofContainers }: Subject): boolean =>
  ofContainers.some(({ procMount }) => isOutside(procMount, ["Default"]));
const isWindows = ({ minor, spec }: Subject): boolean =>
  minor >= 25 && at(spec, "os", "name") === "windows";
const hasUserNamespace = ({ minor, spec }: Subject): boolean =>
  minor >= 35 && spec.hostUsers === false;

/** The pod's value counts for each container without its own, but must be allowed even if none uses it. */
function lacks(pod: Subject, path: string[], allowed: readonly unknown[]): boolean {
  const shared = at(pod.ofPod, ...path) ?? null;
  const values = pod.ofContainers.map((context) => at(context, ...path) ?? shared);
  return [...values, ...(shared === null ? [] : [shared])].some((each) => !allowed.includes(each));
}

const BASELINE: readonly Control[] = [
  {
    name: "host namespaces",
    isViolated: ({ spec }) => [spec.hostNetwork, spec.hostPID, spec.hostIPC].includes(true),
  },
  {
    name: "privileged",
    isViolated: ({ ofContainers }) => ofContainers.some(({ privileged }) => privileged === true),
  },
  {
    name: "non-default capabilities",
    isViolated: ({ ofContainers }) => ofContainers.some((each) => adds(each, CAPABILITIES)),
  },
  {
    name: "hostPath volumes",
    isViolated: ({ spec }) => listOf(spec.volumes).some(({ hostPath }) => hostPath),
  },
  {
    name: "hostPort",
    isViolated: ({ containers }) =>
      containers.some(({ ports }) => listOf(ports).some(({ hostPort }) => hostPort)),
  },
  {
    name: "probe or lifecycle host",
    since: 34,
    isViolated: ({ containers }) =>
      containers
        .flatMap(({ lifecycle, livenessProbe, readinessProbe, startupProbe }) => [
          livenessProbe,
          readinessProbe,
          startupProbe,
          at(lifecycle, "postStart"),
          at(lifecycle, "preStop"),
        ])
        .some((each) => at(each, "httpGet", "host") || at(each, "tcpSocket", "host")),
  },
  {
    name: "forbidden AppArmor profile",
    isViolated: ({ annotations, contexts }) =>
      contexts.some((each) => isOutside(at(each, "appArmorProfile", "type"), PROFILES)) ||
      Object.entries(annotations).some(
        ([key, profile]) => key.startsWith(APPARMOR) && isUnconfined(profile, ["runtime/default"]),
      ),
  },
  {
    name: "seLinuxOptions",
    isViolated: ({ contexts, minor }) =>
      contexts
        .map(({ seLinuxOptions }) => mapOf(seLinuxOptions))
        .some(
          ({ role, type, user }) =>
            user || role || isOutside(type, allowedIn(SELINUX_TYPES, minor)),
        ),
  },
  { name: "procMount", isViolated: (pod) => !hasUserNamespace(pod) && unmasksProc(pod) },
  {
    name: "seccompProfile",
    isViolated: ({ annotations, containers, contexts, minor }) =>
      minor >= 19
        ? contexts.some((each) => isOutside(at(each, "seccompProfile", "type"), PROFILES))
        : [SECCOMP_OF_POD, ...containers.map(({ name }) => `${SECCOMP_OF_CONTAINER}${name}`)].some(
            (key) => isUnconfined(annotations[key], ["runtime/default", "docker/default"]),
          ),
  },
  {
    name: "forbidden sysctls",
    isViolated: ({ minor, ofPod }) =>
      listOf(ofPod.sysctls).some(({ name }) => isOutside(name, allowedIn(SYSCTLS, minor))),
  },
  {
    name: "hostProcess",
    isViolated: ({ contexts }) =>
      contexts.some((each) => at(each, "windowsOptions", "hostProcess") === true),
  },
];

const RESTRICTED: readonly Control[] = [
  ...BASELINE,
  {
    name: "restricted volume types",
    isViolated: ({ spec }) =>
      listOf(spec.volumes).some((volume) =>
        Object.entries(volume).some(([key, source]) => source && !VOLUME_FIELDS.includes(key)),
      ),
  },
  {
    name: "allowPrivilegeEscalation != false",
    since: 8,
    isDemand: true,
    isViolated: (pod) =>
      !isWindows(pod) && pod.ofContainers.some((each) => each.allowPrivilegeEscalation !== false),
  },
  {
    name: "runAsNonRoot != true",
    isDemand: true,
    isViolated: (pod) => !hasUserNamespace(pod) && lacks(pod, ["runAsNonRoot"], [true]),
  },
  {
    name: "runAsUser=0",
    since: 23,
    isViolated: (pod) =>
      !hasUserNamespace(pod) && pod.contexts.some(({ runAsUser }) => runAsUser === 0),
  },
  {
    name: "seccompProfile",
    since: 19,
    isDemand: true,
    isViolated: (pod) => !isWindows(pod) && lacks(pod, ["seccompProfile", "type"], PROFILES),
  },
  {
    name: "unrestricted capabilities",
    since: 22,
    isDemand: true,
    isViolated: (pod) =>
      !isWindows(pod) &&
      pod.ofContainers.some(
        (each) =>
          !textsOf(at(each, "capabilities", "drop")).includes("ALL") ||
          adds(each, ["NET_BIND_SERVICE"]),
      ),
  },
  { name: "procMount", since: 35, isViolated: unmasksProc },
];

/** The controls that a new pod violates. Two may have the same name. */
export function violationsOf(pod: PodJson, { level, minor }: Standard): Control[] {
  const containers = containersOf(pod);
  const ofPod = mapOf(pod.spec.securityContext);
  const ofContainers = containers.map(({ securityContext }) => mapOf(securityContext));
  const subject: Subject = {
    minor,
    annotations: mapOf(pod.metadata.annotations),
    spec: pod.spec,
    containers,
    ofPod,
    ofContainers,
    contexts: [ofPod, ...ofContainers],
  };
  return (level === "baseline" ? BASELINE : RESTRICTED).filter(
    ({ isViolated, since = 0 }) => since <= minor && isViolated(subject),
  );
}
