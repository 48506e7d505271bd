import type { Entry } from "../entry.js";

/** What the path of a file says about its lines. */
export interface Place {
  readonly host: string;
  readonly hostFrom: Entry["hostFrom"];
  /** The name of the container; "" if the path has none. */
  readonly program: string;
  /** It is on the host that the other lines of its file name, if they name one. */
  readonly isLocal?: true;
}

/** The paths of the logs of pods: on a node, in a must-gather, and in a support bundle. */
const POD_PATHS = [
  /(?:^|\/)[^/_]+_(?<pod>[^/_]+)_[0-9a-f-]{32,36}\/(?<program>[^/]+)\/\d+\.log[^/]*$/,
  /(?:^|\/)(?<pod>[^/_]+)_[^/_]+_(?<program>[^/_]+)-[0-9a-f]{64}\.log$/,
  /(?:^|\/)pods\/logs\/[^/]+\/(?<pod>[^/]+)\/(?<program>[^/]+?)(?:-previous)?\.log$/,
  /(?:^|\/)pods\/(?<pod>[^/]+)\/(?<program>[^/]+)\//,
];

/** The paths in the archive of `talosctl support`. */
const TALOS_PATH =
  /(?:^|\/)(?<node>[^/]+)\/(?:service-logs\/|kubernetes-logs\/[^/]+\/|(?=controller-runtime\.))(?<program>[^/]+?)(?:-exited)?\.log$/;

/** A container's section in `minikube logs`. One that was restarted has two, with different IDs. */
const MINIKUBE_SECTION = /^([\w.-]+) \[[\da-f]{12,64}\]$/;

/** The sections there that the tool itself has written. It runs outside of the node, and often in another time zone. */
const MINIKUBE_OWN = /^(?:Audit|Last Start)$/;
const MINIKUBE_TOOL: Place = { host: "minikube-cli", hostFrom: "none", program: "minikube-cli" };

/** The name of a static pod ends with that of its node. */
const STATIC_POD = /^(?:etcd|kube-(?:apiserver|controller-manager|scheduler))-(.+)$/;

/** Names of files and folders that say what is in them, but not whose it is. */
const GENERAL = new RegExp(
  `^(?:${[
    "var|logs?|dev|fd|tmp|lib|run|pods|containers|rotated|current|previous|old|out|output|std(?:in|out|err)|tail|status|debug|all|merged",
    "journal(?:d|ctl.*)?|syslog|messages|daemon|kern|kernel|dmesg.*|console|serial|boot|system|systemd|upstart|events?|drain|describe",
    "etcd[23]?|etcd-member|k3s|rke2(?:-server)?|kubelet|crio|containerd|dockerd?|kured|zincati|locksmithd?|update[-_]engine|fleetd?|rauc|rpm-ostreed?",
    "kubeadm|kube-(?:apiserver|controller-manager|scheduler|proxy)|machine-config-daemon|coredns|patroni|postgres(?:ql.*)?|(?:docker-)?compose|ticket",
    "sos_commands|host_service_logs|masters|workers|host-collectors|cluster-resources|namespaces|core|.*_service",
    String.raw`inspection-report.*|apparmor|snap\..+`,
    String.raw`\d+|[0-9a-f]{64}(?:-json)?|[.-]*`,
  ].join("|")})$`,
  "i",
);

const PROGRAM =
  "etcd|journal|syslog|messages|dmesg|console|kubelet|kured|zincati|locksmithd|k3s|patroni";
const PROGRAM_AFTER = new RegExp(`[-_.](?:${PROGRAM}|previous|current)$`);
const PROGRAM_BEFORE = /^(?:journal(?:ctl)?|syslog|messages|dmesg|console|kubelet)[-_.](?=[a-z])/;

/** Extensions, and what logrotate appends. */
const ENDINGS =
  /(?:\.(?:log|txt|json|jsonl|ndjson|export|out|err|ya?ml|md|t?[gx]z|tar|zip|service|old)|(?<!\.\d{1,3})\.\d{1,2}|[-.]\d{8}(?:-\d{6})?)$/i;

/** Whether a name is that of a program or of a kind of log, and so of no host. */
export const isGeneralName = (name: string): boolean => GENERAL.test(name);

/** Further words with which people name what they have saved. */
const SAVED =
  /^(?:kubectl|talos(?:ctl)?|get|pod|errors?|crash|panic|oom|trace|last|full|dump|info|version|excerpt|netconsole|pstore|vmcore)$/i;

/** Whether a name, such as `dmesg` or `kernel-crash`, only says what is in a file. With a number, as in `etcd-1`, it is a host's. */
export const isNameOfContent = (name: string): boolean =>
  GENERAL.test(name) ||
  (!/\d/.test(name) &&
    name.split(/[-_. ]/).every((word) => GENERAL.test(word) || SAVED.test(word)));

/**
 * Reads the host and the container from the path of a log.
 *
 * @param own - the end of the path, whose folders may be named after a host
 */
export function placeOf(path: string, own = path): Place {
  const container = MINIKUBE_SECTION.exec(path)?.[1];
  if (MINIKUBE_OWN.test(path)) return MINIKUBE_TOOL;
  if (container) return { host: container, hostFrom: "none", program: container, isLocal: true };
  for (const pattern of POD_PATHS) {
    const { pod, program = "" } = pattern.exec(path)?.groups ?? {};
    if (pod === undefined) continue;
    const node = STATIC_POD.exec(pod)?.[1];
    // The pods of a StatefulSet are numbered, and each stands for a host.
    if (node === undefined || /^\d+$/.test(node))
      return { host: pod, hostFrom: node === undefined ? "none" : "path", program };
    return { host: node, hostFrom: "path", program };
  }
  const talos = TALOS_PATH.exec(own)?.groups;
  if (talos?.node !== undefined)
    return { host: talos.node, hostFrom: "path", program: talos.program ?? "" };
  const names = own.split("/").reverse().map(stemOf);
  const sosreport = names
    .map((name) => /^sosreport-(.+?)(?:-\d{6,})?-\d{4}-\d\d-\d\d/.exec(name)?.[1])
    .find(Boolean);
  const name = sosreport ?? names.find((each) => !isNameOfContent(each));
  if (name === undefined) {
    const label = names.find((each) => !/^(?:\d*|[0-9a-f]{64}.*)$/.test(each));
    return { host: label ?? "host", hostFrom: "none", program: "" };
  }
  // `kubectl logs etcd-NODE > etcd-NODE.log`; but `etcd-1` and `etcd-a` are names of hosts.
  const node = /^etcd-([a-z].{2,})$/.exec(name)?.[1];
  return { host: node ?? name, hostFrom: "path", program: "" };
}

function stemOf(name: string): string {
  let stem = name.slice(0, 255);
  while (ENDINGS.test(stem)) stem = stem.replace(ENDINGS, "");
  return GENERAL.test(stem) ? stem : stem.replace(PROGRAM_AFTER, "").replace(PROGRAM_BEFORE, "");
}
