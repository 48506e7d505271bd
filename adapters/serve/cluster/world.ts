import type { HostState, Packet } from "../../../core/host/index.js";
import type { Micros, NodeIndex } from "../../../core/kernel/index.js";
import type { ClientReply, ClientRequest } from "../../../core/models/etcd/index.js";
import type { FleetHttpRequest, FleetHttpResponse } from "../../../core/models/fleet/index.js";
import type { FaultKind } from "../../../sim/scenario/index.js";
import {
  type Intervention,
  Simulation,
  type SimulationOptions,
} from "../../../sim/simulation/index.js";
import type { MemberCall, MemberCallOptions, MemberPort } from "../../protocols/etcd/index.js";
import { ReplyQueue } from "./replies.js";
import { type ServedService, ServiceCalls } from "./service-calls.js";

/** Longest time to simulate before pending socket events are handled, ms of real time. */
const SLICE_MS = 20;

/** Longest time to deliver replies before requests of other clients are read, ms. */
const REPLIES_MS = 5;

/** If the simulation lags by more than this, it stops trying to catch up, ms of real time. */
const BEHIND_MAX_MS = 250;

/** Simulated time between two checks of the real clock while catching up, µs. */
const STEP: Micros = 20_000;

export interface ServedWorldOptions extends Omit<SimulationOptions, "outside"> {
  /** Simulated seconds per real second; 0 stops the time. */
  readonly speed: number;
  /** Client URL of a host's member. */
  readonly urlOf: (node: NodeIndex) => string;
  /** Called when a host's etcd process starts or stops; a restart is reported as both. */
  readonly changed: (node: NodeIndex, serving: boolean) => void;
  /** Called when a host stops or resumes talking to its clients, because it is paused or they are cut off. */
  readonly silenceChanged: (node: NodeIndex, silent: boolean) => void;
  /** Resolves once the log so far is on disk. Replies wait for it, so that a crash loses nothing that was replied to. */
  readonly persist?: () => Promise<void>;
  /** Called when a host's fleetd starts or stops; a restart is reported as both. */
  readonly fleetChanged: (node: NodeIndex, running: boolean) => void;
  /** Called when a service of the scenario becomes reachable, or an outage begins. */
  readonly serviceChanged: (service: ServedService, up: boolean) => void;
  /** Called with an unexpected error while a reply was delivered. The simulation continues. */
  readonly onError: (error: unknown, request: string) => void;
  /** Called with an unexpected error of the simulation, which has stopped. */
  readonly failed: (error: unknown) => void;
}

/** A call of a client to a member that has not ended. */
interface PendingCall {
  readonly node: NodeIndex;
  /** True if more than one reply may follow. */
  readonly stream: boolean;
  readonly onReply: (reply: ClientReply) => void;
}

/** A request to a host's fleetd without a reply yet. */
interface FleetCall {
  readonly node: NodeIndex;
  readonly onReply: (response: FleetHttpResponse) => void;
}

/** Traffic held back while clients are cut off from a host; TCP would retransmit it. */
type Held =
  | { readonly to: "host"; readonly packet: Packet }
  | { readonly to: "client"; readonly call: number; readonly deliver: () => void };

/**
 * A simulated cluster that runs in real time and takes requests of real clients. A request is delivered
 * only after all events that were due by then, so that the run can be executed again from its log.
 */
export class ServedWorld {
  readonly simulation: Simulation;
  /** The scenario's services, for their ports. */
  readonly services: ServiceCalls;
  readonly #options: ServedWorldOptions;
  readonly #memberCalls = new Map<number, PendingCall>();
  readonly #fleetCalls = new Map<number, FleetCall>();
  readonly #replies = new ReplyQueue();
  /** Replies that depend on records which may not be on disk. */
  readonly #unsafe: { readonly call: number; readonly deliver: () => void }[] = [];
  #persisting = false;
  readonly #processes: string[] = [];
  readonly #fleets: string[] = [];
  readonly #silent: boolean[] = [];
  /** When clients are reconnected to a host. */
  readonly #cutUntil: (Micros | null)[] = [];
  readonly #cutOff = new Map<NodeIndex, Held[]>();
  readonly #periodic = new Set<{ at: Micros; readonly span: Micros; readonly task: () => void }>();
  #speed: number;
  #realFrom = now();
  #from: Micros = 0;
  #calls = 0;
  #lost = 0;
  #timer: NodeJS.Timeout | null = null;
  #soon: NodeJS.Immediate | null = null;
  #stopped = true;

  constructor(options: ServedWorldOptions) {
    this.#options = options;
    this.#speed = options.speed;
    this.simulation = new Simulation({
      ...options,
      outside: (node, packet) => {
        if (packet.kind === "etcd-response") this.#replied(node, packet);
        else if (packet.kind === "fleet-response") this.#fleetReplied(node, packet);
        else this.services.replied(packet);
      },
    });
    this.services = new ServiceCalls({
      simulation: this.simulation,
      newCall: () => ++this.#calls,
      intervene: (what) => this.intervene(what),
      reply: (call, deliver) => this.#reply(call, deliver),
      changed: options.serviceChanged,
    });
  }

  /** Starts the time. */
  start(): void {
    this.#stopped = false;
    this.#rebase();
    this.#pumpSoon();
  }

  /** Stops the time for good. */
  stop(): void {
    this.#stopped = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    if (this.#soon !== null) clearImmediate(this.#soon);
  }

  get speed(): number {
    return this.#speed;
  }

  set speed(speed: number) {
    this.#catchUp();
    this.#speed = speed;
    this.#rebase();
    this.#pumpSoon();
  }

  /** Total real time that the simulation has skipped because it could not keep up, ms. */
  get lostMs(): number {
    return Math.round(this.#lost);
  }

  /** Runs a task at the current time, which stands still meanwhile. Returns null if the cluster is not running. */
  atOnce<Result>(task: (simulation: Simulation) => Result): Result | null {
    if (this.#stopped) return null;
    this.#catchUp();
    this.#pumpSoon();
    return task(this.simulation);
  }

  /** Applies an intervention at the current time. */
  intervene(what: Intervention): void {
    this.atOnce((simulation) => simulation.intervene(what));
  }

  /** Injects a fault at the current time. */
  begin(kind: FaultKind, id: number, duration: Micros): void {
    this.atOnce((simulation) =>
      simulation.intervene({ kind: "fault", fault: { ...kind, id, at: simulation.at, duration } }),
    );
  }

  /**
   * Cuts clients off from a host, or reconnects them. Held-back traffic then arrives.
   *
   * @param duration - reconnects them after this time, µs; null: not by itself
   */
  cutClients(node: NodeIndex, cut: boolean, duration: Micros | null = null): void {
    if (cut) this.#cutUntil[node] = duration === null ? null : this.simulation.at + duration;
    if (cut === this.#cutOff.has(node)) return;
    if (cut) {
      // Unacknowledged data fills TCP's window, so the member can no longer send.
      this.#reportFlow(node, true);
      this.#cutOff.set(node, []);
      this.#pumpSoon();
      return;
    }
    const held = this.#cutOff.get(node) ?? [];
    this.#cutOff.delete(node);
    this.#reportFlow(node, false);
    for (const one of held) {
      if (one.to === "host") this.#toHost(node, one.packet);
      else this.#reply(one.call, one.deliver);
    }
    this.#pumpSoon();
  }

  /** Reports to a member whether its clients' streams accept data. */
  #reportFlow(node: NodeIndex, blocked: boolean): void {
    for (const [call, pending] of this.#memberCalls) {
      if (pending.node === node && pending.stream) {
        this.#toHost(node, { kind: "etcd-flow", call, blocked });
      }
    }
  }

  areClientsCut(node: NodeIndex): boolean {
    return this.#cutOff.has(node);
  }

  /** A host's member, for its client port. */
  member(node: NodeIndex): MemberPort {
    const { simulation } = this;
    const host = () => simulation.hosts[node];
    return {
      state: () => (isServing(host()) ? (host()?.member ?? null) : null),
      ask: (request, options, onReply) => this.#ask(node, request, options, onReply),
      reachable: (urls) => urls.map((url) => this.#reachable(url)),
      every: (span, task) => {
        const timer = { at: simulation.at + span, span, task };
        this.#periodic.add(timer);
        return { stop: () => void this.#periodic.delete(timer) };
      },
    };
  }

  /** Sends a request to a host's fleetd. `onReply` is called once, after this method has returned. */
  askFleet(
    node: NodeIndex,
    request: FleetHttpRequest,
    onReply: (response: FleetHttpResponse) => void,
  ): void {
    if (isFleetRunning(this.simulation.hosts[node])) {
      const call = ++this.#calls;
      this.#fleetCalls.set(call, { node, onReply });
      this.#toHost(node, { kind: "fleet-request", call, request });
    } else {
      this.#replies.push(++this.#calls, () => onReply({ kind: "refused" }));
      this.#pumpSoon();
    }
  }

  #reachable(url: string): string {
    const address = /^https?:\/\/([^:/]+)/.exec(url)?.[1];
    const host = this.simulation.scenario.hosts.find((one) => one.address === address);
    return host === undefined ? url : this.#options.urlOf(host.index);
  }

  #ask(
    node: NodeIndex,
    request: ClientRequest,
    options: MemberCallOptions,
    onReply: (reply: ClientReply) => void,
  ): MemberCall {
    const call = ++this.#calls;
    if (isServing(this.simulation.hosts[node])) {
      const stream = request.op === "watch-stream" || request.op === "watch";
      this.#memberCalls.set(call, { node, stream, onReply });
      this.#toHost(node, { kind: "etcd-request", call, request, ...options });
    } else {
      this.#replies.push(call, () => onReply({ ok: false, unreachable: "refused" }));
      this.#pumpSoon();
    }
    const say = (packet: Packet): void => {
      if (this.#memberCalls.has(call)) this.#toHost(node, packet);
    };
    return {
      say: (message) => say({ kind: "etcd-message", call, message }),
      flow: (blocked) => say({ kind: "etcd-flow", call, blocked }),
      hangUp: () => {
        if (!this.#memberCalls.delete(call)) return;
        this.#toHost(node, { kind: "etcd-cancel", call });
      },
    };
  }

  #toHost(node: NodeIndex, packet: Packet): void {
    const held = this.#cutOff.get(node);
    if (held !== undefined) held.push({ to: "host", packet });
    else if (isThere(this.simulation.hosts[node], packet)) {
      this.intervene({ kind: "packet", host: node, packet });
    }
  }

  /** Called within a simulation step; the reply is passed on after the step. */
  #replied(node: NodeIndex, packet: Packet & { readonly kind: "etcd-response" }): void {
    const { call, reply } = packet;
    const deliver = (): void => {
      const pending = this.#memberCalls.get(call);
      if (pending === undefined) return;
      if (!pending.stream || !reply.ok) this.#memberCalls.delete(call);
      pending.onReply(reply);
    };
    this.#toClient(node, call, deliver);
  }

  #fleetReplied(node: NodeIndex, packet: Packet & { readonly kind: "fleet-response" }): void {
    const { call, response } = packet;
    this.#toClient(node, call, () => {
      const pending = this.#fleetCalls.get(call);
      this.#fleetCalls.delete(call);
      pending?.onReply(response);
    });
  }

  #toClient(node: NodeIndex, call: number, deliver: () => void): void {
    const held = this.#cutOff.get(node);
    if (held === undefined) this.#reply(call, deliver);
    else held.push({ to: "client", call, deliver });
  }

  /** Delivers a reply once the log is on disk. All replies that wait at the same time share one sync. */
  #reply(call: number, deliver: () => void): void {
    if (this.#options.persist === undefined) this.#replies.push(call, deliver);
    else this.#unsafe.push({ call, deliver });
  }

  #persist(): void {
    if (this.#persisting || this.#unsafe.length === 0) return;
    const batch = this.#unsafe.splice(0);
    this.#persisting = true;
    void this.#options.persist?.().then(() => {
      this.#persisting = false;
      for (const { call, deliver } of batch) this.#replies.push(call, deliver);
      this.#pumpSoon();
    });
  }

  #rebase(): void {
    this.#realFrom = now();
    this.#from = this.simulation.at;
  }

  /** Simulates up to the current real time, for at most `SLICE_MS`. */
  #catchUp(): void {
    if (this.#stopped) return;
    const { simulation } = this;
    const began = now();
    const target = this.#from + Math.floor((began - this.#realFrom) * 1_000 * this.#speed);
    // An intervention may have left events that are due at once. They come before the next one, also if the time stands.
    simulation.advance(simulation.at);
    while (simulation.at < target && now() - began < SLICE_MS) {
      simulation.advance(Math.min(target, simulation.at + STEP));
    }
    const behind = this.#speed > 0 ? (target - simulation.at) / 1_000 / this.#speed : 0;
    if (behind <= BEHIND_MAX_MS) return;
    this.#lost += behind;
    this.#rebase();
  }

  #pump(): void {
    if (this.#stopped) return;
    try {
      this.#catchUp();
      this.#reportProcesses();
      for (const timer of [...this.#periodic]) {
        if (timer.at > this.simulation.at) continue;
        timer.at = this.simulation.at + timer.span;
        this.#run(timer.task);
      }
      this.#persist();
      const end = now() + REPLIES_MS;
      this.#replies.deliver(
        (deliver) => this.#run(deliver),
        () => now() > end,
      );
    } catch (error) {
      this.stop();
      this.#options.failed(error);
      return;
    }
    if (this.#replies.isEmpty) this.#sleep();
    else this.#pumpSoon();
  }

  /** Runs a task of the servers, whose errors must not stop the simulation. */
  #run(task: () => void): void {
    try {
      task();
    } catch (error) {
      this.#options.onError(error, "reply");
    }
  }

  #pumpSoon(): void {
    if (this.#soon !== null || this.#stopped) return;
    this.#soon = setImmediate(() => {
      this.#soon = null;
      this.#pump();
    });
  }

  #sleep(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    if (this.#speed === 0 || this.#stopped) return;
    let next = this.simulation.nextAt;
    for (const timer of this.#periodic) next = Math.min(next, timer.at);
    for (const [node] of this.#cutOff) next = Math.min(next, this.#cutUntil[node] ?? next);
    const due = this.#realFrom + (next - this.#from) / 1_000 / this.#speed;
    const wait = Math.min(1_000, Math.ceil(due - now()));
    if (wait <= 0) this.#pumpSoon();
    else this.#timer = setTimeout(() => this.#pump(), wait);
  }

  /** Reports a fleetd that has started or stopped, and closes the connections to one that stopped. */
  #reportFleet(host: HostState): void {
    const node = host.config.index;
    const daemon = host.daemons.values().find(({ name }) => name === "fleetd");
    const process = isFleetRunning(host) ? `${host.boots}:${daemon?.pid ?? 0}` : "";
    const before = this.#fleets[node] ?? "";
    if (process === before) return;
    this.#fleets[node] = process;
    if (before !== "") {
      for (const [call, pending] of this.#fleetCalls) {
        if (pending.node !== node) continue;
        this.#fleetCalls.delete(call);
        this.#replies.push(call, () => pending.onReply({ kind: "dropped" }));
      }
      this.#options.fleetChanged(node, false);
    }
    if (process !== "") this.#options.fleetChanged(node, true);
  }

  /** Reports processes that have started or stopped, and drops the calls to those that stopped. */
  #reportProcesses(): void {
    this.services.report();
    for (const host of this.simulation.hosts) {
      this.#reportFleet(host);
      const node = host.config.index;
      const until = this.#cutUntil[node] ?? null;
      if (until !== null && until <= this.simulation.at) this.cutClients(node, false);
      const silent = this.simulation.isPaused(node) || this.#cutOff.has(node);
      if (silent !== (this.#silent[node] ?? false)) {
        this.#silent[node] = silent;
        this.#options.silenceChanged(node, silent);
      }
      const process = isServing(host) ? `${host.boots}:${host.etcd?.pid ?? 0}` : "";
      const before = this.#processes[node] ?? "";
      if (process === before) continue;
      this.#processes[node] = process;
      if (before !== "") {
        for (const [call, pending] of this.#memberCalls)
          if (pending.node === node) this.#memberCalls.delete(call);
        const held = this.#cutOff.get(node);
        if (held !== undefined) held.length = 0;
        this.#options.changed(node, false);
      }
      if (process !== "") this.#options.changed(node, true);
    }
  }
}

/** True if a host's fleetd runs, so that its port is open. */
export function isFleetRunning(host: HostState | undefined): boolean {
  return host?.power === "up" && host.fleet !== null;
}

/** True if the process that receives such a packet runs. */
function isThere(host: HostState | undefined, { kind }: Packet): boolean {
  return kind === "fleet-request" ? isFleetRunning(host) : isServing(host);
}

/** True if a host's etcd process runs and is a member, so that its client port is open. */
export function isServing(host: HostState | undefined): boolean {
  return host?.power === "up" && host.etcd?.serving === true && host.member?.run != null;
}

function now(): number {
  return performance.now();
}
