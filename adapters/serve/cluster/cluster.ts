import type { NodeIndex } from "../../../core/kernel/index.js";
import {
  DURATION_MAX,
  type FaultPlan,
  runsEtcd,
  type Scenario,
} from "../../../sim/scenario/index.js";
import type { RunObserver } from "../../../sim/simulation/index.js";
import { DiscoveryServer, type Registry } from "../../protocols/discovery/index.js";
import {
  type HttpAccess,
  type HttpServerOptions,
  MemberServer,
  type Payloads,
  RebootSlots,
  type UpdatePort,
  UpdateServer,
} from "../../protocols/etcd/index.js";
import { FleetServer } from "../../protocols/fleet/index.js";
import { answerExtension } from "./fleet.js";
import type { ServedService } from "./service-calls.js";
import { clockOf, UnitJournal } from "./unit-journal.js";
import { ServedWorld } from "./world.js";

export interface ServedClusterOptions {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly plan: FaultPlan;
  readonly speed: number;
  /** Client port of each member, by the index of its host. */
  readonly ports: readonly number[];
  /**
   * Fleet API port of the first host; each next host uses a port `PORT_STEP` higher. 0: any free port.
   * Default: 49153, or any free port if that is in use.
   */
  readonly fleetPort?: number;
  /** Called if a port chosen by number, for a fleet API or a service, is in use. */
  readonly portFailed?: (error: unknown) => void;
  /** Called when a host's fleet API opens for the first time. */
  readonly fleetOpened?: (node: NodeIndex, address: string) => void;
  /** Port of the scenario's discovery service. 0: any free port. Default: 8087, or any if in use. */
  readonly discoveryPort?: number;
  /** Called when the discovery service opens for the first time. */
  readonly discoveryOpened?: (address: string) => void;
  /** Port of the scenario's update service. 0: any free port. Default: 8000, or any if in use. */
  readonly updatePort?: number;
  /** What hosts install from the update service. Default: a small file for each release. */
  readonly payloads?: Payloads;
  /** Called when the update service opens for the first time. */
  readonly updateOpened?: (address: string) => void;
  readonly observer?: RunObserver;
  /** Web pages that may use the ports; default: none. */
  readonly access?: HttpAccess;
  /** Resolves once the log so far is on disk. Replies wait for it, so that a crash loses nothing that was replied to. */
  readonly persist?: () => Promise<void>;
  /** Called with an unexpected error of a request. The cluster continues. Default: ignored. */
  readonly onError?: (error: unknown, request: string) => void;
  /** Called with an unexpected error of the simulation, which has stopped. */
  readonly failed: (error: unknown) => void;
}

/** The scenario with the longest possible duration: a served cluster runs until it is stopped, and never sleeps. */
export function withoutEnd({ quietTime: _, ...scenario }: Scenario): Scenario {
  return { ...scenario, duration: DURATION_MAX };
}

/** A served world with its ports. A member's client port is open while its process runs. */
export class ServedCluster {
  readonly world: ServedWorld;
  readonly #ports: readonly number[];
  readonly #memberSwitches: readonly PortSwitch[];
  readonly #fleets: readonly FleetServer[];
  readonly #fleetSwitches: readonly PortSwitch[];
  readonly #discovery: DiscoveryServer | null;
  readonly #updates: UpdateServer | null;
  readonly #serviceSwitches: Readonly<Record<ServedService, PortSwitch | null>>;

  constructor(options: ServedClusterOptions) {
    const { ports, scenario, onError = () => {} } = options;
    const http = { onError, ...(options.access === undefined ? {} : { access: options.access }) };
    this.#ports = ports;
    const journal = new UnitJournal((host) => clockOf(this.world.simulation, host));
    this.world = new ServedWorld({
      ...options,
      onError,
      observer: {
        ...options.observer,
        record: (record) => {
          journal.note(record);
          options.observer?.record(record);
        },
      },
      urlOf: (node) => `http://${this.addressOf(node)}`,
      changed: (node, serving) => void this.#memberSwitches[node]?.set(serving),
      silenceChanged: (node, silent) => {
        members[node]?.freeze(silent);
        this.#fleets[node]?.freeze(silent);
      },
      fleetChanged: (node, running) => void fleetSwitches[node]?.set(running),
      serviceChanged: (service, up) => void this.#serviceSwitches[service]?.set(up),
    });
    const { services } = this.world;
    const registry = services.registry();
    const updates = services.updates();
    this.#discovery =
      registry === null ? null : discoveryServer(registry, options.discoveryPort, http);
    const clients = scenario.hosts.map(({ index }) => this.world.member(index));
    const slots = new RebootSlots(
      scenario.hosts.some(runsEtcd) ? clients : [],
      new Map([["default", 1]]),
    );
    const { payloads, updatePort } = options;
    const files = payloads === undefined ? {} : { payloads };
    this.#updates =
      updates === null ? null : updateServer(updates, slots, updatePort, { ...http, ...files });
    const failed = options.portFailed ?? options.failed;
    const switchOf = (
      server: DiscoveryServer | UpdateServer | null,
      opened: ((address: string) => void) | undefined,
    ) => (server === null ? null : new PortSwitch(announced(server, opened), failed));
    this.#serviceSwitches = {
      discovery: switchOf(this.#discovery, options.discoveryOpened),
      update: switchOf(this.#updates, options.updateOpened),
    };
    this.#fleets = scenario.hosts.map(({ index }) => {
      const { fleetPort } = options;
      const first = fleetPort ?? FLEET_PORT;
      const port = {
        ask: this.world.askFleet.bind(this.world, index),
        extension: answerExtension.bind(null, this.world.simulation.hosts, journal),
      };
      const wanted = first === 0 ? 0 : first + index * PORT_STEP;
      return new FleetServer(port, { port: wanted, orAny: fleetPort === undefined }, http);
    });
    const fleetSwitches = this.#fleets.map(
      (front, index) =>
        new PortSwitch(
          announced(front, (address) => options.fleetOpened?.(index, address)),
          failed,
        ),
    );
    this.#fleetSwitches = fleetSwitches;
    const members = scenario.hosts.map(
      ({ index }) => new MemberServer(this.world.member(index), ports[index] ?? 0, http),
    );
    this.#memberSwitches = members.map((server) => new PortSwitch(server, options.failed));
  }

  /** Client address of a host's member, `127.0.0.1:PORT`. */
  addressOf(node: NodeIndex): string {
    return `127.0.0.1:${this.#ports[node] ?? 0}`;
  }

  /** Address of the discovery service; null if the scenario has none or it has not opened yet. */
  get discoveryAddress(): string | null {
    return this.#discovery?.address ?? null;
  }

  /** Address of the update service; null if the scenario has none or it has not opened yet. */
  get updateAddress(): string | null {
    return this.#updates?.address ?? null;
  }

  start(): void {
    this.world.start();
  }

  /** Stops the time and closes every port. */
  async stop(): Promise<void> {
    this.world.stop();
    const services = Object.values(this.#serviceSwitches);
    const switches = [...this.#memberSwitches, ...this.#fleetSwitches, ...services];
    await Promise.all(switches.map((each) => each?.set(false)));
  }
}

/** Distance between the ports of neighbouring hosts; leaves out 2380, etcd's peer port. */
export const PORT_STEP = 10;

/** Port of the API in fleet's documentation. */
const FLEET_PORT = 49_153;

/** A server that can be opened and closed repeatedly. */
interface Listener {
  open(): Promise<void>;
  close(): Promise<void>;
}

/** Default port of discovery.etcd.io's program. */
const DISCOVERY_PORT = 8087;

function discoveryServer(
  registry: Registry,
  port: number | undefined,
  http: HttpServerOptions,
): DiscoveryServer {
  const wanted = { port: port ?? DISCOVERY_PORT, orAny: port === undefined };
  return new DiscoveryServer(registry, wanted, true, http);
}

/** Default port of Nebraska. */
const UPDATE_PORT = 8000;

function updateServer(
  updates: UpdatePort,
  slots: RebootSlots,
  port: number | undefined,
  options: ConstructorParameters<typeof UpdateServer>[3],
): UpdateServer {
  const wanted = { port: port ?? UPDATE_PORT, orAny: port === undefined };
  return new UpdateServer(updates, slots, wanted, options);
}

/** Calls `opened` with the address when the server opens for the first time. */
function announced(
  front: Listener & { readonly address: string | null },
  opened: ((address: string) => void) | undefined,
): Listener {
  return {
    close: () => front.close(),
    open: async () => {
      const known = front.address !== null;
      await front.open();
      if (!known && front.address !== null) opened?.(front.address);
    },
  };
}

/** Opens and closes a server, one change after the other. */
class PortSwitch {
  readonly #front: Listener;
  readonly #failed: (error: unknown) => void;
  #turn: Promise<void> = Promise.resolve();

  constructor(front: Listener, failed: (error: unknown) => void) {
    this.#front = front;
    this.#failed = failed;
  }

  set(open: boolean): Promise<void> {
    this.#turn = this.#turn
      .then(() => (open ? this.#front.open() : this.#front.close()))
      .catch(this.#failed);
    return this.#turn;
  }
}
