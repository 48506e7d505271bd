import type { Snapshot } from "../../core/models/kubernetes/index.js";
import type {
  Amounts,
  DisruptionBudget,
  Doubt,
  Inventory,
  InventoryHost,
  Pod,
  Resource,
} from "../../core/operate/capacity/index.js";
import type { MeasuredTimes } from "../../sim/plan/index.js";
import type { Access } from "./access.js";
import { type Problems, quoted, type Spot, START } from "./problems.js";

/** Amounts by the name of their resource, in its smallest unit. */
export type Sizes = ReadonlyMap<string, number>;

/** A host as a reader found it. */
export interface HostRow extends Omit<InventoryHost, "capacity"> {
  /** Null if the input doesn't say what pods may use. */
  readonly sizes: Sizes | null;
  readonly spot: Spot;
  /** Without it, SSH gets the name. */
  readonly access?: Access | undefined;
  readonly flaws?: readonly Flaw[];
  /** Present if the zone is from a column such as `datacenter`, so that the zone of another file wins. */
  readonly isZoneInferred?: boolean;
}

/** A value that could not be read. The question decides whether that matters. */
export interface Flaw {
  readonly field: string;
  /** The name of its column or variable. */
  readonly header: string;
  readonly spot: Spot;
  readonly found: string;
  readonly expected: string;
  readonly advice: string;
  /** Present if it gets a warning at most. */
  readonly isMild?: true;
  /** Whether the meaning of its column was inferred. */
  readonly isInferred?: boolean;
}

/** A doubt about a column or a variable. */
export interface ColumnDoubt extends Doubt {
  /** The field that it may be. A question that doesn't need the field has no such doubt. */
  readonly field: string;
}

/** A pod as a reader found it. */
export interface PodRow extends Omit<Pod, "host" | "requests"> {
  /** Name of its host; null if it has none. */
  readonly host: string | null;
  readonly sizes: Sizes;
  readonly spot: Spot;
}

/** What a log of `rollout` or `observe --hosts` says besides its hosts. */
export interface Recorded {
  readonly times: MeasuredTimes;
  /** Whether it has a rollout of the driver. */
  readonly wasDriven: boolean;
  /** What the hosts' rows can't express, in clauses. */
  readonly doubts: readonly string[];
}

/** What a reader found in a file. */
export interface Rows {
  readonly hosts: readonly HostRow[];
  readonly pods: readonly PodRow[];
  readonly budgets: readonly DisruptionBudget[];
  readonly leftOut: readonly string[];
  /** What was not understood, and may change an answer. */
  readonly doubts?: readonly ColumnDoubt[];
  /** The unknown columns of a table that has no column of addresses, as a list in words. */
  readonly unread?: string;
  readonly recorded?: Recorded;
  readonly changes?: readonly string[];
  readonly kubernetes?: Snapshot;
  /** The name of the resource `gpu` in Kubernetes. */
  readonly gpu?: string;
}

export const HOSTS_MAX = 200_000;
export const PODS_MAX = 5_000_000;
const RESOURCES_MAX = 64;

/** Makes the inventory of all rows. Null if hosts or pods contradict each other. */
export function assemble(rows: Rows, problems: Problems): Inventory | null {
  const { hosts, pods, budgets } = rows;
  if (hosts.length === 0 && problems.errors.length === 0) {
    const advice = "Check that the file lists the hosts of the cluster.";
    problems.refuse(START, "E_INVENTORY_MISSING", "no hosts", "at least one host", advice);
  }
  if (hosts.length > HOSTS_MAX || pods.length > PODS_MAX) {
    const found = `${hosts.length} hosts and ${pods.length} pods`;
    const expected = `at most ${HOSTS_MAX} hosts and ${PODS_MAX} pods`;
    problems.refuse(START, "E_FILE_TOO_LARGE", found, expected, "Read a part of the cluster.");
  }
  if (problems.errors.length > 0) return null;
  const numbers = numbersOf(hosts, problems);
  const { resources, unknown, had } = resourcesOf(hosts, pods, rows.gpu);
  if (resources.length > RESOURCES_MAX) {
    const found = `${resources.length} kinds of resources`;
    const advice = "Remove those that no decision depends on.";
    problems.refuse(START, "E_FILE_TOO_LARGE", found, `at most ${RESOURCES_MAX}`, advice);
    return null;
  }
  // Equal pods share their sizes, and so their amounts.
  const known = new Map<Sizes, Amounts>();
  const amounts = (sizes: Sizes): Amounts => {
    const each = known.get(sizes) ?? resources.map(({ name }) => sizes.get(name) ?? 0);
    if (rows.kubernetes !== undefined) known.set(sizes, each);
    return each;
  };
  const inventory: Inventory = {
    resources,
    hosts: hosts.map(
      ({ sizes, spot: _, access: _access, flaws: _flaws, isZoneInferred: _zone, ...host }) => {
        // A host that doesn't say how much CPU it has, unlike others, has more than none.
        const isKnown = ["cpu", "memory"].every((name) => !had.has(name) || sizes?.has(name));
        return { ...host, capacity: sizes === null || !isKnown ? null : amounts(sizes) };
      },
    ),
    pods: pods.map(({ budgets, host, isBound, name, rules, sizes, spot }) => {
      const number = host === null ? null : (numbers.get(host) ?? null);
      if (host !== null && number === null) refuseStray(name, host, spot, problems);
      return { name, isBound, budgets, rules, host: number, requests: amounts(sizes) };
    }),
    budgets,
    leftOut: [
      ...rows.leftOut,
      ...unknown.map((name) => `requests for ${name}: no host says how much it has`),
    ],
    ...(rows.changes && { changes: rows.changes }),
    ...(rows.kubernetes === undefined ? {} : { kubernetes: rows.kubernetes }),
  };
  return problems.errors.length > 0 ? null : inventory;
}

function numbersOf(hosts: readonly HostRow[], problems: Problems): ReadonlyMap<string, number> {
  const numbers = new Map<string, number>();
  hosts.forEach(({ name, spot }, number) => {
    const first = numbers.get(name);
    if (first === undefined) {
      numbers.set(name, number);
      return;
    }
    const line = hosts[first]?.spot().line ?? 1;
    const found = `a second host ${quoted(name)}`;
    const expected = `one host of each name; the first is in line ${line}`;
    const advice = "Rename one of them, or remove it.";
    problems.refuse(spot, "E_INVENTORY_DUPLICATE", found, expected, advice);
  });
  return numbers;
}

function refuseStray(pod: string, host: string, spot: Spot, problems: Problems): void {
  const found = `the pod ${quoted(pod)} on the unknown host ${quoted(host)}`;
  const advice = "Correct the name, add the host, or leave the cell empty.";
  problems.refuse(spot, "E_INVENTORY_REFERENCE", found, "a host of the inventory", advice);
}

const FIRST = ["cpu", "memory", "gpu", "pods"];

/**
 * The resources that any host has or any pod requests. A pod that requests a device fits only where one is. But if no host says
 * how much CPU or memory it has, this limits nothing, and `unknown` names it.
 */
function resourcesOf(
  hosts: readonly HostRow[],
  pods: readonly PodRow[],
  alias: string | undefined,
): { resources: Resource[]; unknown: string[]; had: ReadonlySet<string> } {
  const had = new Set<string>();
  const used = new Set<string>();
  for (const { sizes } of hosts) {
    for (const [name, amount] of sizes ?? []) {
      had.add(name);
      if (amount > 0) used.add(name);
    }
  }
  const unknown = new Set<string>();
  for (const { sizes } of pods) {
    for (const [name, amount] of sizes) {
      if (amount === 0) continue;
      if (had.has(name) || had.size === 0 || isDevice(name)) used.add(name);
      else if (name !== "pods") unknown.add(name);
    }
  }
  const others = [...used].filter((name) => !FIRST.includes(name)).sort();
  const names = [...FIRST.filter((name) => used.has(name)), ...others];
  return {
    resources: names.map((name) => ({
      name,
      unit: unitOf(name),
      ...(name === "gpu" && alias !== undefined && { alias }),
    })),
    unknown: [...unknown].sort(),
    had,
  };
}

const isDevice = (name: string): boolean =>
  name !== "pods" && name !== "cpu" && unitOf(name) !== "bytes";

/** What amounts of a resource are counted in. */
function unitOf(name: string): Resource["unit"] {
  if (name === "cpu" || name === "gpu") return "milli";
  return /^(memory|storage|ephemeral-storage|hugepages-.*)$/.test(name) ? "bytes" : "pieces";
}
