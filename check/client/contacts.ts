import type { Delivery } from "../../sim/programs/net/index.js";
import type { Client } from "./client.js";

/** A connection between two hosts that has carried data. */
interface Contact {
  readonly hosts: readonly string[];
  /** Whether all its HTTP replies were errors. Absent before the first, and for other protocols. */
  isRefused?: boolean;
}

const STATUS_BYTES = "HTTP/1.1 200".length;

/**
 * Notes which hosts exchange data from now on. That tells a follower that refuses clients from a server that has never joined.
 * Only refusals in HTTP/1 are recognized, so a join that keeps failing in another protocol counts as an exchange.
 */
export class Contacts {
  readonly #contacts = new Map<string, Contact>();

  constructor(private readonly client: Client) {
    client.network.onDelivery = (delivery) => this.#note(delivery);
  }

  #note({ from, to, message }: Delivery): void {
    const { run, node: own } = this.client.process;
    if (from.node === own || to.node === own) return;
    const key = [`${from.node}:${from.port}`, `${to.node}:${to.port}`].sort().join();
    const contact = this.#contacts.getOrInsertComputed(key, () => ({
      hosts: [run.simulation.name(from.node), run.simulation.name(to.node)],
    }));
    const status = statusOf(message);
    if (status !== null) contact.isRefused = status >= 400 && contact.isRefused !== false;
  }

  /** Those of `hosts` that neither serve nor have exchanged data with one that does, also through others. */
  idleAmong(hosts: readonly string[], serving: readonly string[]): string[] {
    // Servers may meet in the simulated etcd, whose members don't use this network among themselves.
    const members = this.client.process.run.simulation.scenario.hosts.filter(
      ({ member }) => member,
    );
    const active = new Set([...serving, ...members.map(({ name }) => name)]);
    // The loop also visits the hosts that it adds.
    for (const host of active) {
      for (const contact of this.#contacts.values()) {
        if (contact.isRefused || !contact.hosts.includes(host)) continue;
        for (const peer of contact.hosts) active.add(peer);
      }
    }
    return [...new Set(hosts)].filter((host) => !active.has(host)).sort();
  }
}

/** Null unless the message begins an HTTP reply. */
function statusOf(message: unknown): number | null {
  if (!(message instanceof Uint8Array)) return null;
  const head = String.fromCharCode(...message.subarray(0, STATUS_BYTES));
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1];
  return status === undefined ? null : Number(status);
}
