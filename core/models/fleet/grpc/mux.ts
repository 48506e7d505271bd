import { SECOND, unreachable } from "../../../kernel/index.js";
import type { EtcdReply } from "../../etcd/index.js";
import type { EngineChange, EnginePresence, GrpcState } from "../process/index.js";
import {
  callEtcd,
  emptyMemory,
  exit,
  type RpcMemory,
  type Step,
  stopServer,
} from "../process/index.js";
import {
  afterReplies,
  BROKEN,
  etcdSchedule,
  etcdUnits,
  hasGrpc,
  isNotFound,
  isRpcReply,
  parseMachine,
  publicIpOf,
  type RegistryRead,
  type RegistryReply,
  readMachines,
} from "../registry/index.js";
import { connect, requestStatus, sendHeldCalls } from "./client.js";
import { rpcUnit } from "./server.js";

/** fleetd exits if a connection takes longer than this. */
export const CONNECT_PATIENCE = 12 * SECOND;

/**
 * Handles a change of the leading engine. No call reaches the registry during the change. A leader
 * with gRPC becomes the registry of all machines. If this machine leads, it first loads the
 * registry from etcd into memory. fleet ignores read errors here, so units that cannot be read are
 * missing. Source: registry/rpc/registrymux.go EngineChanged.
 */
export function engineChanged(step: Step, engine: EnginePresence): void {
  const { grpc } = step.state;
  if (grpc === null) return;
  if (grpc.change === null) begin(step, grpc, engine);
  else grpc.changes.push(engine);
}

function begin(step: Step, grpc: GrpcState, engine: EnginePresence): void {
  const moved = grpc.engine?.id !== engine.id;
  grpc.engine = engine;
  const change: EngineChange = { engine, moved, step: "server", replies: [], loaded: null };
  grpc.change = change;
  if (grpc.server !== null && grpc.client !== null) requestStatus(step, grpc, "rpc-change");
  else {
    if (moved) stopServer(step);
    startServer(step, grpc, change);
  }
}

/** Handles a reply that the change was waiting for. */
export function changeReplied(step: Step, reply: RegistryReply): void {
  const { grpc } = step.state;
  const change = grpc?.change ?? null;
  if (grpc === null || change === null) return;
  if (isRpcReply(reply)) {
    rpcReplied(step, grpc, change, reply.ok);
    return;
  }
  if (change.step === "load") {
    change.replies.push(reply);
    load(step, change);
  } else if (change.step === "machines") serve(step, grpc, change, reply);
}

function rpcReplied(step: Step, grpc: GrpcState, change: EngineChange, ok: boolean): void {
  switch (change.step) {
    case "server":
      if (!ok || change.moved) stopServer(step);
      startServer(step, grpc, change);
      return;
    case "status":
      if (ok) conclude(step, grpc, "rpc");
      else makeConnection(step, grpc, change);
      return;
    case "connect":
      if (ok) conclude(step, grpc, "rpc");
      else exit(step, 1);
      return;
    case "load":
    case "machines":
      return;
    default:
      unreachable(change.step);
  }
}

function startServer(step: Step, grpc: GrpcState, change: EngineChange): void {
  if (change.engine.id === step.state.config.machineId && grpc.server === null) {
    change.step = "load";
    load(step, change);
  } else choose(step, grpc, change);
}

function load(step: Step, change: EngineChange): void {
  const { keyPrefix } = step.state.config;
  const next = afterReplies(loading(keyPrefix), change.replies);
  if (!next.done) {
    callEtcd(step, "rpc-change", next.request);
    return;
  }
  change.loaded = next.result;
  change.step = "machines";
  callEtcd(step, "rpc-change", readMachines(keyPrefix));
}

/** Reads units, then the schedule. Everything after an error is missing. */
function* loading(prefix: string): RegistryRead<RpcMemory> {
  const memory = emptyMemory();
  const units = yield* etcdUnits(prefix);
  if (units === BROKEN) return memory;
  for (const unit of units) memory.units.set(unit.name, rpcUnit(unit));
  const schedule = yield* etcdSchedule(prefix);
  if (schedule === BROKEN) return memory;
  for (const [name, { machine }] of schedule) memory.schedule.set(name, machine);
  return memory;
}

/** Starts the server. Without a list of machines that fails and fleetd exits. */
function serve(step: Step, grpc: GrpcState, change: EngineChange, reply: EtcdReply): void {
  const { loaded } = change;
  const machines = enginesIn(reply);
  if (loaded === null || machines === null) {
    exit(step, 1);
    return;
  }
  const hasOthers = machines.some((machine) => !machine.grpc);
  grpc.server = { memory: loaded, hasOthers, peers: new Set(), calls: new Map() };
  const scheduled = [...loaded.schedule.values()].filter((machine) => machine !== "").length;
  const { machineId: machine } = step.state.config;
  step.out.facts.push({ kind: "fleet.grpc-serving", machine, units: loaded.units.size, scheduled });
  choose(step, grpc, change);
}

function choose(step: Step, grpc: GrpcState, change: EngineChange): void {
  if (!change.engine.grpc) {
    stopServer(step);
    conclude(step, grpc, "etcd");
  } else if (grpc.client === null) makeConnection(step, grpc, change);
  else {
    change.step = "status";
    requestStatus(step, grpc, "rpc-change");
  }
}

function makeConnection(step: Step, grpc: GrpcState, change: EngineChange): void {
  change.step = "connect";
  connect(step, grpc, "rpc-change", CONNECT_PATIENCE);
}

function conclude(step: Step, grpc: GrpcState, registry: "etcd" | "rpc"): void {
  switchRegistry(step, grpc, registry);
  grpc.change = null;
  sendHeldCalls(step, grpc);
  const next = grpc.changes.shift();
  if (next !== undefined) begin(step, grpc, next);
}

/** Sends all further calls to another registry. */
export function switchRegistry(step: Step, grpc: GrpcState, registry: "etcd" | "rpc"): void {
  const { machineId: machine } = step.state.config;
  if (grpc.current !== registry) {
    const kind = registry === "rpc" ? "fleet.registry-engine" : "fleet.registry-etcd";
    step.out.facts.push({ kind, machine, engine: grpc.engine?.id ?? "" });
  }
  grpc.current = registry;
}

/** The machines in a reply, as engines. Null on an error, or if a record isn't valid JSON. */
export function enginesIn(reply: EtcdReply): EnginePresence[] | null {
  if (!reply.ok) return isNotFound(reply) ? [] : null;
  const engines: EnginePresence[] = [];
  for (const directory of reply.node.nodes ?? []) {
    const machine = parseMachine(directory);
    if (machine === null) return null;
    const { id } = machine;
    if (id !== "") engines.push({ id, publicIp: publicIpOf(directory), grpc: hasGrpc(directory) });
  }
  return engines;
}
