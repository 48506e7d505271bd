import { type Problems, quoted } from "./problems.js";
import type { HostRow, Rows } from "./rows.js";

/**
 * Joins what several files say. A host that is in two of them counts once, and has what either says. If there are objects of
 * Kubernetes, they come first, and the other files can only add to their nodes.
 */
export function mergeRows(all: readonly Rows[], problems: Problems): Rows {
  const [first = { hosts: [], pods: [], budgets: [], leftOut: [] }, ...others] = all;
  if (others.length === 0) return first;
  const hosts = [...first.hosts];
  for (const rows of others) {
    // Twins within one file stay, and are refused later.
    const numbers = new Map(hosts.map(({ name }, i) => [name, i]));
    for (const host of rows.hosts) {
      const number = numbers.get(host.name) ?? hosts.length;
      numbers.delete(host.name);
      const known = hosts[number];
      if (known === undefined && first.kubernetes !== undefined) refuseStranger(host, problems);
      else if (known === undefined) hosts.push(host);
      else hosts[number] = joined(known, host, first.kubernetes !== undefined, problems);
    }
  }
  const pods = new Map(all.flatMap((rows) => rows.pods).map((pod) => [pod.name, pod]));
  const leftOut = [...new Set(all.flatMap((rows) => rows.leftOut))];
  const recorded = all.findLast((rows) => rows.recorded)?.recorded;
  // The sizes of nodes are those of Kubernetes, whatever a table says.
  const doubts = first.kubernetes === undefined ? all.flatMap((rows) => rows.doubts ?? []) : [];
  return {
    ...first,
    hosts,
    pods: [...pods.values()],
    leftOut,
    doubts,
    ...(recorded && { recorded }),
  };
}

function joined(known: HostRow, host: HostRow, isNode: boolean, problems: Problems): HostRow {
  const conflict = (what: string): void => {
    const { file = problems.file, line } = known.spot();
    const found = `the host ${quoted(host.name)} with another ${what}`;
    const expected = `the same as in ${file}, line ${line}`;
    problems.refuse(host.spot, "E_INVENTORY_DUPLICATE", found, expected, "Correct one of them.");
  };
  const text = (key: "group" | "rack" | "version" | "zone"): string | null => {
    if (known[key] && host[key] && known[key] !== host[key]) conflict(key);
    return known[key] || host[key];
  };
  const stated = [known, host].filter(({ isZoneInferred, zone }) => zone && !isZoneInferred);
  // What pods may use of a node is less than the size of its machine.
  const sizes = isNode ? [] : [...(host.sizes ?? [])].filter(([, amount]) => amount > 0);
  for (const [name, amount] of sizes) {
    if ((known.sizes?.get(name) || amount) !== amount) conflict(`amount of ${name}`);
  }
  return {
    ...host,
    ...known,
    group: text("group") ?? "",
    version: text("version"),
    zone: stated.length === 1 ? (stated[0]?.zone ?? null) : text("zone"),
    isZoneInferred: stated.length === 0,
    rack: text("rack"),
    isMember: known.isMember || host.isMember,
    isOpen: known.isOpen && (isNode || host.isOpen),
    sizes: sizes.length === 0 ? known.sizes : new Map([...(known.sizes ?? []), ...sizes]),
  };
}

function refuseStranger({ name, spot }: HostRow, problems: Problems): void {
  const advice = "Beside objects of Kubernetes, other files can only say more about its nodes.";
  problems.refuse(spot, "E_INVENTORY_REFERENCE", `the host ${quoted(name)}`, "a node", advice);
}
