import type { LogHeader } from "../kernel/index.js";
import { printable } from "../text/words/index.js";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "./fields.js";
import type { FoldRecord } from "./fold-record.js";

const MACHINE_ID = /\b[0-9a-f]{32}\b/g;

/** The names of services, by their keys in a scenario. */
const SERVICES = { discovery: "discovery", update: "update", containers: "registry" } as const;

/**
 * Names of hosts. Facts of fleet, locksmith and the update service contain machine IDs, and faults of a
 * scenario contain node numbers. Neither means anything to a reader.
 */
export class HostNames {
  readonly #machines = new Map<string, string>();
  readonly #nodes: string[] = [];
  readonly #hosts: string[] = [];
  readonly #looked = new Set<string>();
  readonly #withoutMember = new Set<string>();

  /** Reads the names from a header. */
  static of(header: LogHeader): HostNames {
    const names = new HostNames();
    for (const host of headerHosts(header)) {
      const name = textOf(host, "name");
      names.#nodes.push(name);
      names.#hosts.push(name);
      if (host.member === false) names.#withoutMember.add(name);
      names.learn(textOf(host, "machineId"), name);
    }
    for (const client of listOf(fieldsOf(fieldsOf(header.origin).scenario), "clients")) {
      if (!isFields(client) || typeof client.node !== "number") continue;
      names.#nodes[client.node] = textOf(client, "name");
    }
    const scenario = fieldsOf(fieldsOf(header.origin).scenario);
    for (const [key, name] of Object.entries(SERVICES)) {
      const { node } = fieldsOf(scenario[key]);
      if (typeof node === "number") names.#nodes[node] = name;
    }
    for (const host of listOf(fieldsOf(fieldsOf(header.origin).before), "hosts").map(fieldsOf))
      names.learn(textOf(host, "id"), printable(textOf(host, "name")));
    return names;
  }

  /** The hosts that the header names, without clients and services. */
  get hosts(): readonly string[] {
    return this.#hosts;
  }

  /** Names of hosts by machine ID. */
  get machines(): ReadonlyMap<string, string> {
    return this.#machines;
  }

  /** Adds the name of a machine. */
  learn(machine: string, host: string): void {
    if (machine !== "" && host !== "") this.#machines.set(machine, host);
  }

  /** Adds the name of the machine that registers in this record, if one does. */
  learnFrom({ type, kind, host, data }: FoldRecord): void {
    if (type !== "fact") return;
    if (kind === "status.seen") {
      const machine = textOf(fieldsOf(fieldsOf(data).status), "machineId");
      this.learn(machine, host);
      this.#looked.add(machine);
    }
    if (kind === "server.host") {
      const machine = textOf(fieldsOf(data), "host");
      this.learn(machine, printable(textOf(fieldsOf(data), "alias") || machine));
    }
    if (kind !== "fleet.registered") return;
    this.learn(textOf(fieldsOf(data), "machine"), host);
  }

  /** Whether the log has the status of a machine, which says more than its keys in etcd. */
  hasStatus(machine: string): boolean {
    return this.#looked.has(machine);
  }

  /** Whether the scenario says that a host is no member of etcd. */
  isWithoutMember(host: string): boolean {
    return this.#withoutMember.has(host);
  }

  /** Returns the host with a machine ID, or the ID if it is unknown. */
  ofMachine(machine: string): string {
    return this.#machines.get(machine) ?? machine;
  }

  /** Returns the name of a host, client or service by its node number in the scenario, and `node 7` for others. */
  ofNode(index: number): string {
    return this.#nodes[index] ?? `node ${index}`;
  }

  /** Replaces all known machine IDs in a text with names of hosts. */
  inText(text: string): string {
    if (this.#machines.size === 0 || text.length < 32) return text;
    return text.replace(MACHINE_ID, (machine) => this.ofMachine(machine));
  }
}

/** Returns the hosts of a header: those of its scenario, or the list beside it. */
export function headerHosts(header: LogHeader): Fields[] {
  const origin = fieldsOf(header.origin);
  const scenario = fieldsOf(origin.scenario);
  const named = listOf(scenario, "hosts");
  const hosts = named.length > 0 ? named : listOf(origin, "hosts");
  return hosts
    .map((host) => (typeof host === "string" ? { name: host } : host))
    .filter(isFields)
    .filter((host) => textOf(host, "name") !== "");
}

/** Returns the names of the scenario's zones. Hosts refer to them by index. */
export function headerZones(header: LogHeader): readonly unknown[] {
  return listOf(fieldsOf(fieldsOf(header.origin).scenario), "zones");
}
