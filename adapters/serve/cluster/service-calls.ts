import { APP_ID, type Packet } from "../../../core/host/index.js";
import type { NodeIndex } from "../../../core/kernel/index.js";
import type { DiscoveryReply, RegistryRequest } from "../../../core/models/discovery/index.js";
import type { OmahaReply, OmahaRequest, OmahaResponse } from "../../../core/models/update/index.js";
import type { Intervention, Simulation } from "../../../sim/simulation/index.js";
import type { Registry } from "../../protocols/discovery/index.js";
import type { UpdatePort } from "../../protocols/etcd/index.js";

/** The services of a scenario that real clients can use. */
export const SERVED_SERVICES = ["discovery", "update"] as const;

/** One of `SERVED_SERVICES`. */
export type ServedService = (typeof SERVED_SERVICES)[number];

/** The served world, as far as the calls to services need it. */
interface ServiceWorld {
  readonly simulation: Simulation;
  /** Returns the number of a new call. */
  newCall(): number;
  /** Applies an intervention at the current time. */
  intervene(what: Intervention): void;
  /** Delivers a reply once the log is on disk. */
  reply(call: number, deliver: () => void): void;
  /** Called when a service becomes reachable, or an outage begins. */
  changed(service: ServedService, up: boolean): void;
}

/** A request to the discovery service that has not ended. */
interface RegistryCall {
  readonly stream: boolean;
  readonly onReply: (reply: DiscoveryReply) => void;
}

/** The requests of real clients to the services of a simulated cluster. */
export class ServiceCalls {
  readonly #world: ServiceWorld;
  readonly #registryCalls = new Map<number, RegistryCall>();
  readonly #updateCalls = new Map<number, (response: OmahaResponse) => void>();
  readonly #up = new Set<ServedService>();

  constructor(world: ServiceWorld) {
    this.#world = world;
  }

  /** The discovery service, for its port; null if the scenario has none. */
  registry(): Registry | null {
    const { simulation } = this.#world;
    const node = simulation.scenario.discovery?.node;
    if (node === undefined) return null;
    return {
      index: () => simulation.services.registry?.store.index ?? 0,
      ask: (request, onReply) => this.#askRegistry(node, request, onReply),
    };
  }

  /** The update service, for its port; null if the scenario has none. */
  updates(): UpdatePort | null {
    const { simulation } = this.#world;
    const node = simulation.scenario.update?.node;
    const service = simulation.services.update;
    if (node === undefined || service === null) return null;
    return {
      omaha: (request) => this.#askForUpdate(node, request),
      view: () => ({ service, now: simulation.clocks[node]?.read(simulation.at) ?? simulation.at }),
      isRelease: (version) =>
        [...(service.applications.get(APP_ID)?.packages.values() ?? [])].some(
          (item) => item.version === version,
        ),
    };
  }

  /** Takes a reply of a service, within a simulation step. */
  replied(packet: Packet): void {
    if (packet.kind === "discovery-response") this.#registryReplied(packet.id, packet.reply);
    else if (packet.kind === "omaha-response") this.#updateReplied(packet.id, packet.reply);
  }

  /** Reports the start and end of an outage. Requests lost in it end with their connections. */
  report(): void {
    for (const service of SERVED_SERVICES) {
      const up = this.#world.simulation.services.isUp(service);
      if (up === this.#up.has(service)) continue;
      if (up) this.#up.add(service);
      else this.#up.delete(service);
      if (service === "update") this.#updateCalls.clear();
      this.#world.changed(service, up);
    }
  }

  #askRegistry(
    host: NodeIndex,
    request: RegistryRequest["request"],
    onReply: (reply: DiscoveryReply) => void,
  ): { hangUp(): void } {
    const id = this.#world.newCall();
    const stream = request.op === "watch" && request.stream === true;
    this.#registryCalls.set(id, { stream, onReply });
    const packet = { kind: "discovery-request", id, request } as const;
    this.#world.intervene({ kind: "packet", host, packet });
    return {
      hangUp: () => {
        if (!this.#registryCalls.delete(id)) return;
        const hangUp = { kind: "discovery-hangup", id } as const;
        this.#world.intervene({ kind: "packet", host, packet: hangUp });
      },
    };
  }

  #registryReplied(id: number, reply: DiscoveryReply): void {
    this.#world.reply(id, () => {
      const pending = this.#registryCalls.get(id);
      if (pending === undefined) return;
      if (!pending.stream || !reply.ok) this.#registryCalls.delete(id);
      pending.onReply(reply);
    });
  }

  #askForUpdate(host: NodeIndex, request: OmahaRequest): Promise<OmahaResponse> {
    const id = this.#world.newCall();
    return new Promise((resolve) => {
      this.#updateCalls.set(id, resolve);
      const packet = { kind: "omaha-request", id, request } as const;
      this.#world.intervene({ kind: "packet", host, packet });
    });
  }

  #updateReplied(id: number, reply: OmahaReply): void {
    if (!reply.ok) return;
    this.#world.reply(id, () => {
      const onReply = this.#updateCalls.get(id);
      this.#updateCalls.delete(id);
      onReply?.(reply.response);
    });
  }
}
