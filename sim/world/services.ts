import {
  type AgentRequest,
  APP_ID,
  type HostEffect,
  type OperatorRequest,
  type Packet,
  packetBytes,
} from "../../core/host/index.js";
import {
  MILLISECOND,
  type Micros,
  type NodeIndex,
  type Outcome,
  unreachable,
} from "../../core/kernel/index.js";
import {
  type DiscoveryReply,
  discoveryRegistry,
  type RegistryEffect,
  type RegistryFact,
  type RegistryState,
} from "../../core/models/discovery/index.js";
import {
  type Group,
  type OmahaReply,
  type ServiceEffect,
  type ServiceState,
  type ServiceStimulus,
  stateForHash,
  updateService,
} from "../../core/models/update/index.js";
import {
  changedPolicy,
  type PolicyChange,
  type Scenario,
  updateGroups,
} from "../scenario/index.js";
import { type AgentServerFact, AgentServers, isForAgents } from "./agent-servers.js";
import { OsImages } from "./os-images.js";
import { serviceConfig } from "./update-config.js";
import { SimulatedServer, type SimulatedServerFact } from "./update-server.js";
import type { World } from "./world.js";

/** Time that a service needs to process a request. */
const SERVICE_TIME: Micros = 5 * MILLISECOND;

const NO_CHANGE: PolicyChange = {
  enabled: null,
  maxUpdatesPerPeriod: null,
  period: null,
  updateTimeout: null,
  safeMode: null,
  officeHours: null,
};

/** A request that waits for a reply. */
interface PendingRequest {
  readonly node: NodeIndex;
  readonly id: number;
  /** Whether there may be several replies. */
  readonly stream: boolean;
}

/** The update service and the discovery service. The former is Nebraska, or with the profile `fixed` `orrery update-service`. */
export class Services {
  /** @internal Null if the scenario has Nebraska, or no update service. */
  readonly server: SimulatedServer | null;
  readonly #world: World;
  readonly #update: ServiceState | null;
  /** For hosts of other OS families; null without any. */
  readonly #agents: AgentServers | null;
  readonly #registry: RegistryState | null;
  readonly #images: OsImages;
  /** Number of active outages of each service. */
  readonly #outages = { update: 0, discovery: 0 };
  /** Pending requests, by the number that the service uses. */
  readonly #requests = new Map<number, PendingRequest>();
  #nextRequest = 1;

  constructor(world: World) {
    this.#world = world;
    const { scenario } = world;
    const { update, safeguards } = scenario;
    this.server =
      update !== null && safeguards.updateProfile === "fixed"
        ? new SimulatedServer(scenario, this.#now(update.node), () => this.isUp("update"))
        : null;
    this.#update =
      this.server?.state.service ?? (update && updateService.create(serviceConfig(scenario)));
    const application = this.#update?.applications.get(APP_ID);
    this.#agents =
      application === undefined || world.hosts.every(({ config }) => config.agent === undefined)
        ? null
        : new AgentServers(application, scenario.update?.fleetLock);
    this.#registry =
      scenario.discovery === null
        ? null
        : discoveryRegistry.create({
            host: scenario.discovery.url.replace(/\/[0-9a-f]{32}$/, ""),
            seed: 0,
          });
    this.#images = new OsImages(world, () => this.#outages.update === 0);
    if (scenario.discovery !== null) this.#openToken(scenario.discovery);
  }

  /** Returns the states of both services, for the state hash. */
  states(): unknown {
    const update = this.#update === null ? null : stateForHash(this.#update);
    const { downloads } = this.#images;
    const shared = downloads.length === 0 ? {} : { downloads };
    const agents = this.#agents === null ? {} : { agents: this.#agents.state() };
    const server = this.server === null ? {} : { activity: this.server.state.activity };
    return { update, registry: this.#registry, ...shared, ...agents, ...server };
  }

  /** Whether the scenario has this service and no outage affects it. */
  isUp(service: "update" | "discovery"): boolean {
    const state = service === "update" ? this.#update : this.#registry;
    return state !== null && this.#outages[service] === 0;
  }

  /** State of the update service; null if the scenario has none. */
  get update(): ServiceState | null {
    return this.#update;
  }

  /** State of the discovery service; null if the scenario has none. */
  get registry(): RegistryState | null {
    return this.#registry;
  }

  /** Ends (`up`) or begins an outage, in which requests are lost. Outages may overlap. */
  setUp(service: "update" | "discovery", up: boolean): void {
    this.#outages[service] += up ? -1 : 1;
  }

  /** Handles a packet to a service. */
  receive(node: NodeIndex, from: NodeIndex, packet: Packet, cause: number): void {
    const service = this.#world.name(node);
    if (service === "update" && packet.kind === "omaha-request") {
      if (this.#outages.update > 0) return;
      const id = this.#note(from, packet.id);
      this.#stepUpdate({ kind: "omaha-request", id, request: packet.request }, cause);
    } else if (service === "update" && packet.kind === "operator-request") {
      this.#stepUpdate(packet, cause);
    } else if (service === "update" && isForAgents(packet)) {
      if (this.#outages.update === 0) this.#answerAgent(from, packet, cause);
    } else if (service === "discovery" && packet.kind === "discovery-request") {
      if (this.#outages.discovery > 0) return;
      const { request } = packet;
      const stream = request.op === "watch" && request.stream === true;
      const id = this.#note(from, packet.id, stream);
      this.#stepRegistry({ kind: "registry-request", id, request }, cause);
    } else if (service === "discovery" && packet.kind === "discovery-hangup") {
      for (const [id, request] of this.#requests) {
        if (request.node !== from || request.id !== packet.id) continue;
        this.#requests.delete(id);
        this.#stepRegistry({ kind: "registry-hangup", id }, cause);
      }
    }
  }

  /** Simulates the download of an OS image by a host. */
  download(node: NodeIndex, effect: HostEffect & { kind: "download" }, cause: number): void {
    this.#images.fetch(node, effect, cause);
  }

  /** Cancels the downloads of a host that has lost power. */
  forget(node: NodeIndex): void {
    this.#images.forget(node);
  }

  /** The service begins its work. */
  start(): void {
    const { update } = this.#world.scenario;
    if (update === null || this.#update === null) return;
    // The age of the first releases counts from now on.
    const start = { kind: "timer", timer: "start" } as const;
    if (this.server !== null) this.#world.schedule(0, () => this.#stepUpdate(start, -1));
    else
      updateService.step(this.#update, start, this.#now(update.node), { facts: [], effects: [] });
  }

  /** Points a channel at a release. */
  publish(channel: string, version: string): void {
    this.order({ kind: "set-channel", appId: APP_ID, channelId: channel, packageId: version }, -1);
  }

  /** @internal Delivers an operator's stimulus to the update service, if the scenario has one. */
  order(stimulus: ServiceStimulus, cause: number): void {
    if (this.#update?.applications.has(APP_ID)) this.#stepUpdate(stimulus, cause);
  }

  /** Lets a channel never offer a release. */
  skip(channel: string, version: string): void {
    const known = this.#update?.applications.get(APP_ID)?.packages.get(version);
    if (known === undefined) return;
    const channelsBlacklist = [...known.channelsBlacklist, channel];
    const changed = { ...known, channelsBlacklist };
    this.#stepUpdate({ kind: "add-package", appId: APP_ID, package: changed }, -1);
  }

  /** Keeps a group on a release, whatever its channel gets; with null, it follows its channel again. */
  pin(version: string | null, group = this.#world.scenario.update?.group ?? ""): void {
    const { update } = this.#world.scenario;
    const own = update && updateGroups(update).find((each) => each.group === group)?.channel;
    if (update === null || typeof own !== "string") return;
    const channelId = version === null ? own : `pinned to ${version}`;
    if (version !== null && !this.#update?.applications.get(APP_ID)?.channels.has(channelId)) {
      const packageId = version;
      this.#stepUpdate({ kind: "add-channel", appId: APP_ID, channelId, packageId }, -1);
      const { floors } = update;
      if (floors !== undefined) {
        this.#stepUpdate({ kind: "set-floors", appId: APP_ID, channelId, floors }, -1);
      }
    }
    this.#stepUpdate({ kind: "set-group-channel", appId: APP_ID, groupId: group, channelId }, -1);
  }

  /** Changes the policy of an update group; by default, of the first one. */
  setPolicy(change: PolicyChange, name = this.#world.scenario.update?.group ?? ""): void {
    const group = this.#update?.applications.get(APP_ID)?.groups.get(name);
    if (group === undefined) return;
    const { scenario } = this.#world;
    const changed = changedPolicy(group.policy, change, scenario.hosts);
    const groupId = group.id;
    // Enabling updates also ends a halt, which leaves them enabled.
    const isHalted = this.#isHalted(group);
    this.#stepUpdate({ kind: "set-policy", appId: APP_ID, groupId, policy: changed }, -1);
    if (change.enabled === true && isHalted) {
      this.#stepUpdate({ kind: "set-updates", appId: APP_ID, groupId, enabled: true }, -1);
    }
  }

  /** Stops the updates of the group to which the service has assigned a machine. */
  haltGroupOf(machineId: string): void {
    const group = this.#update?.applications.get(APP_ID)?.instances.get(machineId)?.groupId;
    if (group !== undefined) this.setPolicy({ ...NO_CHANGE, enabled: false }, group);
  }

  #isHalted({ id, trials }: Group): boolean {
    if (this.server === null) return trials.values().some(({ halted }) => halted !== null);
    const { apps, rollouts } = this.server.state;
    return rollouts.get(apps.get(APP_ID)?.groups.get(id)?.rollout ?? 0)?.status === "halted";
  }

  #note(node: NodeIndex, id: number, stream = false): number {
    const number = this.#nextRequest++;
    this.#requests.set(number, { node, id, stream });
    return number;
  }

  #stepUpdate(stimulus: ServiceStimulus | OperatorRequest, cause: number): void {
    const state = this.#update;
    const node = this.#world.scenario.update?.node;
    if (state === null || node === undefined) return;
    const out: Outcome<SimulatedServerFact, ServiceEffect> = { facts: [], effects: [] };
    const now = this.#now(node);
    if (this.server !== null) this.server.step(stimulus, now, out);
    else if (stimulus.kind !== "operator-request") updateService.step(state, stimulus, now, out);
    // The log has times of the run, not of the service's clock.
    const offset = now - this.#world.at;
    const facts = out.facts.map((fact) =>
      fact.kind === "service.denied" && fact.earliest !== null
        ? { ...fact, earliest: fact.earliest - offset }
        : fact,
    );
    this.#record("update", facts, cause);
    const application = state.applications.get(APP_ID);
    if (this.#agents !== null && application !== undefined) {
      this.#record("update", this.#agents.refresh(application, now), cause);
    }
    for (const effect of out.effects) {
      switch (effect.kind) {
        case "omaha-response": {
          const reply: OmahaReply = { ok: true, response: effect.response };
          this.#answer(node, effect.id, (id) => ({ kind: "omaha-response", id, reply }), cause);
          break;
        }
        case "arm-timer": {
          const { timer, delay } = effect;
          const world = this.#world;
          world.schedule(world.at + delay, () => this.#stepUpdate({ kind: "timer", timer }, cause));
          break;
        }
        default:
          unreachable(effect);
      }
    }
  }

  /** Answers the agent of a host that has another OS than CoreOS. */
  #answerAgent(from: NodeIndex, packet: AgentRequest, cause: number): void {
    const { hosts, scenario } = this.#world;
    const application = this.#update?.applications.get(APP_ID);
    const node = scenario.update?.node;
    if (this.#agents === null || application === undefined || node === undefined) return;
    const track = hosts[from]?.config.agent?.stream ?? "";
    const now = this.#now(node);
    const { reply, facts } = this.#agents.answer(application, track, packet, now);
    this.#record("update", facts, cause);
    const number = this.#note(from, packet.id);
    this.#answer(node, number, () => reply, cause);
  }

  #stepRegistry(stimulus: Parameters<typeof discoveryRegistry.step>[1], cause: number): void {
    const state = this.#registry;
    const node = this.#world.scenario.discovery?.node;
    if (state === null || node === undefined) return;
    const out: Outcome<RegistryFact, RegistryEffect> = { facts: [], effects: [] };
    discoveryRegistry.step(state, stimulus, this.#now(node), out);
    this.#record("discovery", out.facts, cause);
    for (const effect of out.effects) {
      const reply: DiscoveryReply = effect.reply;
      this.#answer(node, effect.id, (id) => ({ kind: "discovery-response", id, reply }), cause);
    }
  }

  /** Sends a reply after the service's processing time. */
  #answer(node: NodeIndex, number: number, packet: (id: number) => Packet, cause: number): void {
    const request = this.#requests.get(number);
    if (request === undefined) return;
    if (!request.stream) this.#requests.delete(number);
    const answer = packet(request.id);
    const world = this.#world;
    world.schedule(world.at + SERVICE_TIME, () =>
      world.send(node, request.node, answer, packetBytes(answer), cause),
    );
  }

  /** Creates the scenario's discovery token, with its size. */
  #openToken(discovery: NonNullable<Scenario["discovery"]>): void {
    const state = this.#registry;
    if (state === null) return;
    const key = `/${discovery.token}/_config/size`;
    discoveryRegistry.step(
      state,
      {
        kind: "registry-request",
        id: 0,
        request: { op: "put", key, value: String(discovery.size) },
      },
      0,
      { facts: [], effects: [] },
    );
  }

  #now(node: NodeIndex): Micros {
    return this.#world.clocks[node]?.read(this.#world.at) ?? this.#world.at;
  }

  #record(
    host: string,
    facts: readonly (SimulatedServerFact | AgentServerFact | RegistryFact)[],
    cause: number,
  ): void {
    for (const fact of facts) {
      const { kind, ...data } = fact;
      this.#world.record(host, kind, data, cause < 0 ? null : cause);
    }
  }
}
