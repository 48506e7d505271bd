import type { Parsed } from "../../core/kernel/index.js";
import { hasEtcdLabel, membersDown } from "../../core/models/kubernetes/index.js";
import type { Doubt } from "../../core/operate/capacity/index.js";
import type { LockStatus } from "../../core/operate/status/index.js";
import { accessOf, checked, type HostList } from "./access.js";
import type { AnsibleProject } from "./ansible/index.js";
import { type Field, isObject } from "./field.js";
import { KubernetesReader, lockOf } from "./kubernetes/index.js";
import { Problems, quoted, START } from "./problems.js";
import { type InventoryFile, type InventoryOptions, readAllRows } from "./read.js";
import { assemble } from "./rows.js";
import { HOST_COLUMNS } from "./table/index.js";

/** Most hosts that one command connects to. */
const HOSTS_MAX = 10_000;

/** Ansible's names for it. Other plugins, such as `paramiko_ssh` or `sshjail`, have other settings or reach something else. */
const OPENSSH = /^(?:|smart|(?:ansible\.(?:builtin|legacy)\.)?ssh)$/;

/** Of all pods, only those of etcd say something about a host. */
function isAboutHosts(kind: string, { value }: Field): boolean {
  if (kind !== "pod") return kind === "node" || kind === "daemonset";
  const labels = isObject(value) && isObject(value.metadata) ? value.metadata.labels : null;
  return isObject(labels) && hasEtcdLabel(labels);
}

/**
 * Reads which hosts an inventory has, and how SSH reaches them. Problems are returned with their places.
 *
 * @param nowMs - the time, against which kured's lock expires
 */
export function readHostList(
  files: Iterable<InventoryFile | Doubt>,
  given: InventoryOptions & { readonly ansible?: AnsibleProject },
  nowMs: number = Date.now(),
): Parsed<HostList> {
  const problems = new Problems(given.file);
  const refusal = { ok: false, diagnostics: problems.errors } as const;
  const locks: LockStatus[] = [];
  const objects = new KubernetesReader(
    (kind, object) => kind === "daemonset" && locks.push(...lockOf(object, nowMs)) > 0,
    isAboutHosts,
  );
  const options = {
    ...given,
    unneeded: Object.keys(HOST_COLUMNS).filter((field) => field !== "name"),
  };
  const { ansible } = given;
  const reading = { options, sharesGpus: false, objects, inDoubt: "list", ansible } as const;
  const rows = readAllRows(files, reading, problems)?.rows;
  const inventory = rows && assemble(rows, problems);
  if (!rows || !inventory) return refusal;
  const hosts = rows.hosts.flatMap(({ access, group, name, spot }) => {
    const { connection = "", ...own } = access ?? accessOf(name, group);
    if (OPENSSH.test(connection)) return checked({ ...own, name, spot }, problems) ?? [];
    const found = `${quoted(name)} with the connection ${quoted(connection)}`;
    problems.warn(spot, "E_INVENTORY_VALUE", found, "ssh", "This host is skipped.");
    return [];
  });
  if (hosts.length > HOSTS_MAX) {
    problems.refuse(
      START,
      "E_FILE_TOO_LARGE",
      `${hosts.length} hosts`,
      `at most ${HOSTS_MAX}`,
      "Split the file.",
    );
  } else if (hosts.length === 0 && problems.errors.length === 0) {
    problems.refuse(
      START,
      "E_INVENTORY_MISSING",
      "no host with SSH",
      "at least one",
      "Check ansible_connection.",
    );
  }
  if (rows.unread !== undefined) {
    const advice = "They are left out. If one has the addresses, pass --columns address=COLUMN.";
    problems.warn(
      START,
      "E_INVENTORY_VALUE",
      `the columns ${rows.unread}`,
      "columns that Orrery knows",
      advice,
    );
  }
  if (problems.errors.length > 0) return refusal;
  const names = new Set(hosts.map(({ name }) => name));
  const down = inventory.kubernetes === undefined ? [] : membersDown(inventory.kubernetes);
  const described = inventory.hosts
    .map((host, i) => (down.includes(i) ? { ...host, isMemberDown: true as const } : host))
    .filter(({ name }) => names.has(name));
  const value: HostList = {
    hosts,
    described,
    locks,
    ...(inventory.kubernetes && { listsNodes: true }),
  };
  return { ok: true, value, warnings: problems.warnings };
}
