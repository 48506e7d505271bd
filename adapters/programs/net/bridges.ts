import { programCommandOf } from "../../../core/host/index.js";
import type { Launch, RealContainer } from "../../../core/models/container/index.js";
import { kept, type Process } from "../runtime/index.js";

/** What a container calls its host. */
export const GATEWAY =
  /^(?:172\.17\.(?:0|42)\.1|10\.88\.0\.1|host\.(?:containers|docker)\.internal)$/;

type PublishedPorts = NonNullable<Launch["network"]>["ports"];

const neighboursOf = ({ run, node }: Process): RealContainer[] =>
  [...(run.simulation.hosts[node]?.daemons.values() ?? [])].flatMap(
    (daemon) => programCommandOf(daemon)?.container ?? [],
  );

/**
 * The addresses of the containers that units have started, which are valid only on their own host. A name keeps its address, which
 * is milder than the engines.
 */
export class Bridges {
  readonly #addresses = new Map<string, string>();

  /** Undefined on the host's network. */
  addressOf(container: RealContainer | undefined): string | undefined {
    if (!container?.launch.network) return undefined;
    const { engine, network } = container.launch;
    const number = this.#addresses.size + 2;
    return kept(
      this.#addresses,
      `${engine} ${network.joins || container.name}`,
      () => `172.17.${number >> 8}.${number & 255}`,
    );
  }

  /** Finds a container by its address, or a running one by its name on a network of the process. */
  find(process: Process, wanted: string): string | undefined {
    const own = process.container?.launch.network;
    if (!own) return undefined;
    if ([...this.#addresses.values()].includes(wanted)) return wanted;
    const found = neighboursOf(process).find(({ name, launch: { network, settings } }) => {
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
    return this.addressOf(found);
  }

  /** The ports of the host that lead to a port of a process. */
  publishedFor(process: Process, port: number): PublishedPorts {
    const all = neighboursOf(process)
      .filter((other) => this.addressOf(other) === this.addressOf(process.container))
      .flatMap(({ launch }) => launch.network?.ports ?? [])
      .filter(({ target }) => target === port);
    return [...new Map(all.map((each) => [each.published, each])).values()];
  }
}
