import { programCommandOf } from "../../../core/host/index.js";
import type { NodeIndex } from "../../../core/kernel/index.js";
import type { Launch, RealContainer } from "../../../core/models/container/index.js";
import { type ServiceSpec, versionOn } from "../../scenario/index.js";
import type { Process, ProgramRun } from "../runtime/index.js";

/** What a container calls its host. */
export const GATEWAY =
  /^(?:172\.17\.(?:0|42)\.1|10\.88\.0\.1|host\.(?:containers|docker)\.internal)$/;

type PublishedPorts = NonNullable<Launch["network"]>["ports"];

/** A port by the name of its host. */
export interface NamedPort {
  readonly host: string;
  readonly port: number;
}

const neighboursOf = ({ run, node }: Process): RealContainer[] =>
  [...(run.simulation.hosts[node]?.daemons.values() ?? [])].flatMap(
    (daemon) => programCommandOf(daemon)?.container ?? [],
  );

/**
 * The network namespaces of a run, and the ports that are forwarded into them.
 *
 * | of | its address | reached from other hosts |
 * |---|---|---|
 * | a pod | its own, new after each boot | directly |
 * | a container that a unit has started | valid only on its host. A name keeps it, which is milder than the engines | by published ports |
 * | a container of Compose | that of its host, which it has alone | directly, and from outside by published ports |
 */
export class Namespaces {
  readonly #bridged = new Map<string, string>();

  constructor(private readonly run: ProgramRun) {}

  /** Each in the version that its host has now. */
  get services(): readonly ServiceSpec[] {
    const { simulation } = this.run;
    const { services = [], next } = simulation.scenario.procfile ?? {};
    if (next?.services === undefined) return services;
    return simulation.scenario.hosts.flatMap(
      ({ name, index }) =>
        versionOn(simulation, index)?.services?.find(({ host }) => host === name) ?? [],
    );
  }

  /** Undefined on the host's network. */
  addressOf({ pod, container }: Pick<Process, "pod" | "container">): string | undefined {
    if (pod !== undefined) return pod.address;
    if (!container?.launch.network) return undefined;
    const { engine, network } = container.launch;
    const number = this.#bridged.size + 2;
    return this.#bridged.getOrInsertComputed(
      `${engine} ${network.joins || container.name}`,
      () => `172.17.${number >> 8}.${number & 255}`,
    );
  }

  /** Finds a container by its address, or a running one by its name on a network of the process. */
  find(process: Process, wanted: string): string | undefined {
    const own = process.container?.launch.network;
    if (!own) return undefined;
    if ([...this.#bridged.values()].includes(wanted)) return wanted;
    const container = neighboursOf(process).find(({ name, launch: { network, settings } }) => {
      const isNear =
        network?.names.some((each) => own.names.includes(each)) ||
        (own.joins !== "" && own.joins === network?.joins);
      return (
        isNear &&
        [name, settings.hostname, ...(network?.aliases ?? [])].some(
          (each) => each?.toLowerCase() === wanted,
        )
      );
    });
    return this.addressOf({ container });
  }

  /** The ports of the host that lead to a port of a process. */
  publishedFor(process: Process, port: number): PublishedPorts {
    const all = neighboursOf(process)
      .filter((container) => this.addressOf({ container }) === this.addressOf(process))
      .flatMap(({ launch }) => launch.network?.ports ?? [])
      .filter(({ target }) => target === port);
    return [...new Map(all.map((each) => [each.published, each])).values()];
  }

  /** Where a client outside of Compose gets with a published port. So it does not reach a server on a container's loopback. */
  forwarded(process: Process, node: NodeIndex, port: number): NamedPort | undefined {
    if (this.services.some(({ host }) => host === process.host)) return undefined;
    for (const { host, ports } of this.services) {
      const target = ports.find(({ published }) => published === port)?.target;
      const isNamed = host === this.run.simulation.name(node);
      if (isNamed || (node === process.node && target !== undefined))
        return { host, port: target ?? port };
    }
    return undefined;
  }

  /** These ports as such a client sees them. An inner port keeps its number too, unless that is published. */
  fromOutside(opened: readonly NamedPort[]): NamedPort[] {
    const all = this.services.flatMap(({ host, ports }) =>
      ports.map((each) => ({ host, ...each })),
    );
    return opened.flatMap(({ host, port }) => {
      const outer = all
        .filter((each) => each.host === host && each.target === port)
        .map(({ published }) => published);
      if (all.every(({ published }) => published !== port)) outer.push(port);
      return [...new Set(outer)].map((each) => ({ host, port: each }));
    });
  }
}
