/**
 * Tells from configs which hosts get a member of etcd from kubeadm, k3s or RKE2. This is only for plans: a simulated host
 * starts no such member, so a run that counted it would wait for ever.
 */
import { classifyUserData, parseCloudConfig } from "../../core/models/cloudconfig/index.js";
import type { FirstBoot } from "../../core/models/ignition/index.js";
import {
  activeLines,
  type Configured,
  commandsIn,
  enabledUnits,
  isUnitOrScript,
} from "./runs-etcd.js";

type File = readonly [path: string, text: string];

/** `joins`: kubeadm gives it a member unless the host that ran `init` has chosen an `external` etcd. */
type Role = "member" | "joins" | "external" | "none";

const DISTRIBUTION = /kubeadm|k3s|rke2/i;

const KUBEADM_INIT =
  /\bkubeadm[}"']* +(?:-\S+ +(?:[^-\s]\S* +)?)*init(?![\w-])(?! +phase +(?!etcd))(?!.*--dry-run)/i;
const KUBEADM_JOIN = /\bkubeadm\b.* join\b/i;
const CONTROL_PLANE = /--(?:experimental-)?control-plane(?![\w-]|=false)|^controlPlane:/m;
const EXTERNAL_ETCD = /\betcd"?:[\s{"]*external"?:/;

const RKE2_SERVER = /\brke2["']? +server\b|(?:enable |start |Wants=|Requires=).*\brke2-server\b/;
/** The program, its image or its installer with the word `server`, or the unit that the installer gives a server. */
const K3S_SERVER =
  /(?:k3s|\b(?:ba)?sh +-s).*[ ="']server(?![\w.:/-])|(?:enable|start) .*\bk3s(?:\.service)?(?![\w.-])/i;
const K3S_INSTALLER = /get\.k3s\.io|INSTALL_K3S_|k3s-install/;
/** What makes the installer set up an agent. */
const K3S_AGENT = /K3S_URL=|(?:k3s|\b(?:ba)?sh +-s).*[- ="']agent(?![\w-])/i;
/** Without one of these, a server of k3s uses SQLite. */
const K3S_CLUSTER =
  /cluster[-_]init\b(?!["']?[:=] *["']?false)|--server[ =]|K3S_URL=|^server: *["']?(?:https:|\$)/im;
const NO_MEMBER =
  /datastore[-_]endpoint["']?[:= ] *["']?[\w$]|disable-etcd\b(?!["']?[:=] *["']?false)/i;

/** A config that enables a unit does the same as this script. */
const enabling = (unit: string): File => ["enable.sh", `systemctl enable ${unit}`];

function userDataFiles(text: string): File[] {
  if (!DISTRIBUTION.test(text)) return [];
  const config = classifyUserData(text) === "script" ? null : parseCloudConfig(text, "");
  if (!config?.ok) return [["user-data.sh", text]];
  const { coreos, writeFiles } = config.value;
  const units = coreos.units.filter(({ mask, command }) => !mask && command !== "stop");
  return [
    ...units.flatMap((unit) => (unit.content === "" ? [enabling(unit.name)] : [])),
    ...units
      .flatMap((unit) => [unit, ...unit.dropIns])
      .map(({ name, content }): File => [`/etc/systemd/system/${name}`, content]),
    ...writeFiles.map(({ path, content }): File => [path, content]),
  ];
}

function firstBootFiles(boot: FirstBoot): File[] {
  // The text of a unit says more than its name: a k3s.service may run an agent.
  const unwritten = enabledUnits(boot).filter(
    (name) => !Object.hasOwn(boot.files, `/etc/systemd/system/${name}`),
  );
  return [...unwritten.map(enabling), ...Object.entries(boot.files)];
}

function roleOf({ cloudConfig = "", oemConfig = "", ignition }: HostConfig): Role {
  const files = [
    ...[cloudConfig, oemConfig].flatMap(userDataFiles),
    ...(ignition === undefined ? [] : firstBootFiles(ignition)),
  ];
  if (!files.flat().some((text) => DISTRIBUTION.test(text))) return "none";
  const commands = files
    .flatMap(([path, text]) => (isUnitOrScript(path, text) ? commandsIn(text) : []))
    .join("\n");
  // Options can be flags, variables or keys of a file, which a script may write.
  const options = files.flatMap(([, text]) => activeLines(text)).join("\n");
  if (KUBEADM_INIT.test(commands)) return EXTERNAL_ETCD.test(options) ? "external" : "member";
  if (KUBEADM_JOIN.test(commands)) return CONTROL_PLANE.test(options) ? "joins" : "none";
  if (NO_MEMBER.test(options)) return "none";
  if (RKE2_SERVER.test(commands)) return "member";
  const isServer =
    K3S_SERVER.test(commands) || (K3S_INSTALLER.test(options) && !K3S_AGENT.test(options));
  return isServer && K3S_CLUSTER.test(options) ? "member" : "none";
}

type HostConfig = { readonly [Key in keyof Configured]?: Configured[Key] | undefined };

const isSame = (left: HostConfig, right: HostConfig): boolean =>
  left.cloudConfig === right.cloudConfig &&
  left.oemConfig === right.oemConfig &&
  left.ignition === right.ignition;

/** For each host of a cluster, whether its distribution of Kubernetes runs a member of etcd there. */
export function embeddedMembers(hosts: readonly HostConfig[]): boolean[] {
  let role: Role = "none";
  const roles = hosts.map((host, i): Role => {
    // The hosts of a group follow each other, and have one config.
    if (!isSame(host, hosts[i - 1] ?? {})) role = roleOf(host);
    return role;
  });
  const isExternal = roles.includes("external") && !roles.includes("member");
  return roles.map((each) => each === "member" || (each === "joins" && !isExternal));
}
