import type { Access } from "../access.js";
import { type Field, isObject } from "../field.js";
import { type Problems, quoted } from "../problems.js";
import { type Described, describedHosts } from "../records.js";
import type { Rows } from "../rows.js";
import type { ColumnChoice } from "../table/index.js";
import { loginOf } from "./login.js";

/** Whether a document is what `ansible-inventory --list` prints. */
export const isAnsible = ({ value }: Field): boolean =>
  isObject(value) && Object.hasOwn(value, "_meta");

/** Groups whose hosts run etcd, as Kubespray and others name them. The first that exists counts. */
const MEMBER_GROUPS = ["etcd", "kube_control_plane", "kube-master"];
/** Groups that every inventory has. */
const COMMON_GROUPS = ["all", "ungrouped", "_meta"];

/**
 * Reads `ansible-inventory --list`. Only variables that are named like the columns of a table are read, because others hold passwords.
 * The update group is the variable `group`, or the only group of the host.
 *
 * @param defaults - the values of variables for the login that no host or group sets
 * @param order - the hosts as their file has them, because a rollout begins with the first
 */
export function readAnsible(
  document: Field,
  choice: ColumnChoice,
  problems: Problems,
  defaults: ReadonlyMap<string, string> = new Map(),
  order: readonly string[] = [],
): Rows {
  const groups = new Map(document.entries().filter(([name]) => name !== "_meta"));
  const variables = document.get("_meta", "hostvars");
  const found = new Map<string, string[]>(order.map((name) => [name, []]));
  for (const [group, field] of groups) {
    for (const name of listOf(field, "hosts")) {
      const known = found.getOrInsert(name, []);
      if (!COMMON_GROUPS.includes(group) && !MEMBER_GROUPS.includes(group)) known.push(group);
    }
  }
  const hasGroups = found.size > 0;
  for (const [name, { spot }] of variables.entries()) {
    if (!hasGroups) found.set(name, []);
    if (found.has(name)) continue;
    problems.warn(
      spot,
      "E_INVENTORY_REFERENCE",
      `variables of ${quoted(name)}`,
      "a host of a group",
      "It is skipped, as by Ansible.",
    );
  }
  const members = membersOf(groups);
  const inherited = groupVariables(groups, [...found.keys()]);
  const named = [...groups.keys()]
    .filter((group) => !COMMON_GROUPS.includes(group))
    .map((group) => [group, hostsOf(group, groups)] as const);
  const hosts = [...found].map(([name, own]): Described & { readonly access: Access } => {
    const described = variables.get(name);
    const fields = new Map([...(inherited.get(name) ?? []), ...described.entries()]);
    const values = new Map([["group", own.length === 1 ? (own[0] ?? "") : ""]]);
    const literal = new Set<string>();
    const unreadable = new Map<string, string>();
    if (members.has(name)) values.set("member", "true");
    for (const [key, written] of fields) {
      const field = plain(written);
      if (field !== written) literal.add(key);
      if (typeof field.value !== "object") values.set(key, field.text());
      else if (!field.isMissing) unreadable.set(key, kindOf(field.value));
    }
    const spot = (key: string) => (fields.get(key) ?? described).spot;
    const all = named.flatMap(([group, names]) => (names.has(name) ? group : []));
    const login = loginOf(name, (key) => textOf(fields.get(key)) ?? defaults.get(key));
    return { name, values, literal, unreadable, spot, access: { ...login, groups: all } };
  });
  const read = describedHosts(hosts, choice, problems);
  const rows = read.hosts.map((row, i) => {
    const { access } = hosts[i] as (typeof hosts)[number];
    const hasMore = access.groups.some((group) => group !== row.group);
    const chosen = (["address", "user", "port"] as const).filter(
      (field) => field in choice && row.access?.[field],
    );
    const own = Object.fromEntries(chosen.map((field) => [field, row.access?.[field]]));
    return {
      ...row,
      ...(hasMore && { groups: access.groups }),
      access: { ...access, ...own, groups: access.groups.toSorted() },
    };
  });
  const managed = rows.filter(({ access, name, spot }) => {
    const isOwn =
      rows.length > 1 && access.connection === "local" && /^(?:localhost|127\.0\.0\.1)$/.test(name);
    if (isOwn)
      problems.warn(
        spot,
        "E_INVENTORY_VALUE",
        `${quoted(name)} with the connection "local"`,
        "ssh",
        "This host is skipped.",
      );
    return !isOwn;
  });
  return { ...read, hosts: managed };
}

function textOf(field: Field | undefined): string | { readonly kind: string } | undefined {
  if (field === undefined || field.isMissing) return undefined;
  const { value } = plain(field);
  return typeof value === "object" ? { kind: kindOf(value) } : String(value);
}

/** Ansible wraps a text that must not be rendered, such as one tagged `!unsafe` or one from a cloud's API. */
const UNSAFE = "__ansible_unsafe";

function plain(field: Field): Field {
  return isObject(field.value) && Object.hasOwn(field.value, UNSAFE) ? field.get(UNSAFE) : field;
}

function kindOf(value: unknown): string {
  if (!isObject(value)) return "a list";
  return Object.hasOwn(value, "__ansible_vault") ? "a value encrypted with ansible-vault" : "a map";
}

/** The hosts of the group for etcd. */
function membersOf(groups: ReadonlyMap<string, Field>): ReadonlySet<string> {
  const first = MEMBER_GROUPS.find((name) => groups.has(name));
  return first === undefined ? new Set() : hostsOf(first, groups);
}

/** The hosts of a group, and of all groups within it. */
function hostsOf(group: string, groups: ReadonlyMap<string, Field>): ReadonlySet<string> {
  const names = new Set([group]);
  const hosts = new Set<string>();
  // A set yields what is added to it during the loop.
  for (const name of names) {
    for (const child of listOf(groups.get(name), "children")) names.add(child);
    for (const host of listOf(groups.get(name), "hosts")) hosts.add(host);
  }
  return hosts;
}

function listOf(group: Field | undefined, key: "children" | "hosts"): string[] {
  if (group === undefined) return [];
  // A script may print a group as the list of its hosts.
  if (Array.isArray(group.value) && key === "children") return [];
  const list = Array.isArray(group.value) ? group : group.get(key);
  return isObject(list.value)
    ? Object.keys(list.value)
    : list.items().map((item) => plain(item).text());
}

/**
 * The variables that each host has from its groups, which `--export` leaves with the groups. As in Ansible, a child
 * overrides its parents, and of equally deep groups the one with the higher priority wins, then the later name.
 */
function groupVariables(
  groups: ReadonlyMap<string, Field>,
  all: readonly string[],
): ReadonlyMap<string, ReadonlyMap<string, Field>> {
  const depths = depthsOf(groups);
  const ordered = [...groups]
    .filter(([, group]) => isObject(group.value) && !group.get("vars").isMissing)
    .map(([name, group]) => {
      const priority = Number(group.get("vars", "ansible_group_priority").value ?? 1);
      return {
        name,
        variables: group.get("vars").entries(),
        depth: depths.get(name) ?? 1,
        priority,
      };
    })
    .sort((a, b) => a.depth - b.depth || a.priority - b.priority || (a.name < b.name ? -1 : 1));
  const byHost = new Map<string, Map<string, Field>>();
  for (const { name, variables } of ordered) {
    for (const host of name === "all" ? all : hostsOf(name, groups)) {
      const own = byHost.getOrInsert(host, new Map<string, Field>());
      for (const [key, field] of variables) own.set(key, field);
    }
  }
  return byHost;
}

/** Groups that contain each other end here. Ansible refuses them. */
const DEPTH_MAX = 100;

/** The length of the longest path from `all` to each group. */
function depthsOf(groups: ReadonlyMap<string, Field>): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  let level = new Set(["all"]);
  for (let depth = 0; level.size > 0 && depth < DEPTH_MAX; depth++) {
    for (const name of level) depths.set(name, depth);
    level = new Set([...level].flatMap((name) => listOf(groups.get(name), "children")));
  }
  return depths;
}
