import { type Outcome, SECOND, stepInPlace } from "../../core/kernel/index.js";
import type { EtcdReply, V2Request } from "../../core/models/etcd/index.js";
import type {
  EnginePresence,
  FleetFact,
  RpcReply,
  RpcRequest,
  RpcUnit,
} from "../../core/models/fleet/index.js";
import {
  engineChanged,
  FLEET_DEFAULTS,
  type FleetEffect,
  type FleetHttpRequest,
  type FleetHttpResponse,
  type FleetState,
  type FleetStimulus,
  fleetd,
} from "../../core/models/fleet/index.js";
import { Registry } from "../../core/models/fleet/testing/registry.js";
import type { Fates } from "./etcd-proxy.js";
import { inOrder, optionsOf } from "./fleet-grpc.js";

/** The callers in the model: its own client, and the test. */
const SELF = 0;
const TEST = 1;

const METHODS = { get: "GET", put: "PUT", post: "POST", delete: "DELETE", watch: "GET" };

/** A modelled fleetd with a v2 store that responds immediately. Only the test decides which engine leads. */
export class ModelMux {
  readonly registry = new Registry("faithful");
  readonly state: FleetState;
  readonly exits: number[] = [];
  /** What happens to its requests to etcd. */
  fate: Fates = () => "answered";
  readonly #effects: FleetEffect[] = [];
  #performing = false;
  #now = 0;
  #replies: RpcReply[] = [];
  #responses: FleetHttpResponse[] = [];

  constructor(machineId: string, publicIp: string) {
    this.state = fleetd.create({ ...FLEET_DEFAULTS, machineId, publicIp, enableGrpc: true });
    this.state.phase = "running";
  }

  engineChanged(engine: EnginePresence): void {
    const out: Outcome<FleetFact, FleetEffect> = { facts: [], effects: [] };
    engineChanged({ state: this.state, now: this.#now, out }, engine);
    this.#take(out);
  }

  /** Advances the time. */
  pass(seconds: number): void {
    this.#now += seconds * SECOND;
  }

  /** Makes this one the leader. */
  lead(): void {
    const { machineId, publicIp } = this.state.config;
    this.engineChanged({ id: machineId, publicIp, grpc: true });
  }

  /** Calls the server. */
  call(request: RpcRequest): RpcReply {
    this.#step({ kind: "rpc-request", client: { from: TEST, call: 0 }, request });
    const [reply] = this.#replies.splice(0);
    if (reply === undefined) throw new Error(`no answer to ${request.rpc}`);
    return reply;
  }

  ask(request: FleetHttpRequest): FleetHttpResponse {
    this.#step({ kind: "http-request", client: { from: TEST, call: 0 }, request });
    const [response] = this.#responses.splice(0);
    if (response === undefined) throw new Error(`no answer to ${request.method} ${request.target}`);
    return response;
  }

  etcd(request: V2Request): EtcdReply {
    return this.registry.etcd(request);
  }

  #step(stimulus: FleetStimulus): void {
    this.#take(stepInPlace(fleetd, this.state, stimulus, ++this.#now));
  }

  #take({ effects }: Outcome<FleetFact, FleetEffect>): void {
    this.#effects.push(...effects);
    if (this.#performing) return;
    this.#performing = true;
    for (let next = this.#effects.shift(); next !== undefined; next = this.#effects.shift()) {
      this.#perform(next);
    }
    this.#performing = false;
  }

  #perform(effect: FleetEffect): void {
    switch (effect.kind) {
      case "etcd-call": {
        const { id, request } = effect;
        const fate = this.fate(METHODS[request.op], request.key);
        const made = fate === "request-lost" ? null : this.registry.etcd(request);
        const reply: EtcdReply =
          made === null || fate === "reply-lost" ? { ok: false, unreachable: "timeout" } : made;
        this.#step({ kind: "etcd-reply", id, reply });
        return;
      }
      case "rpc-call": {
        const { id, address, request } = effect;
        if (address === this.state.config.publicIp) {
          this.#step({ kind: "rpc-request", client: { from: SELF, call: id }, request });
        } else this.#receive(id, { ok: false, rpc: "error", error: "refused" });
        return;
      }
      case "rpc-response":
        if (effect.client.from === SELF) this.#receive(effect.client.call, effect.reply);
        else this.#replies.push(effect.reply);
        return;
      case "rpc-hangup":
        if (effect.peer === SELF) {
          this.#step({ kind: "rpc-closed", address: this.state.config.publicIp });
        }
        return;
      case "http-response":
        this.#responses.push(effect.response);
        return;
      case "exit":
        this.exits.push(effect.code);
        return;
      default:
        return;
    }
  }

  #receive(id: number, reply: RpcReply): void {
    this.#step({ kind: "rpc-reply", id, reply });
  }
}

/** The answer as fleet's client returns it, in the format of the Go program. */
export function modelAnswer(request: RpcRequest, reply: RpcReply): unknown {
  switch (reply.rpc) {
    case "error":
      return "error";
    case "done":
      return null;
    case "units":
      return reply.units.map(stored);
    case "unit":
      return reply.unit && stored(reply.unit);
    case "schedule":
      return request.rpc === "GetScheduledUnit" ? (reply.units[0] ?? null) : inOrder(reply.units);
    case "states":
      return request.rpc === "GetUnitState" ? (reply.states[0] ?? NO_STATE) : reply.states;
  }
}

const NO_STATE = { name: "", machine: "", load: "", active: "", sub: "", hash: "" };

function stored({ name, file, state }: RpcUnit): unknown {
  return { name, state, options: optionsOf(file) };
}
