import { SECOND, unreachable } from "../../../kernel/index.js";
import type { EnginePresence, GrpcState } from "../process/index.js";
import { arm, callEtcd, disarm, exit, type Step } from "../process/index.js";
import {
  isRpcReply,
  parseLease,
  type RegistryReply,
  readLease,
  readMachines,
} from "../registry/index.js";
import { connect, requestStatus } from "./client.js";
import { CONNECT_PATIENCE, enginesIn, switchRegistry } from "./mux.js";

/**
 * How often a fleetd without an engine looks for the leader, and how long it dials before it looks
 * again.
 */
const LOOK_INTERVAL = 5 * SECOND;
/** The same while there is no leader. */
const FIND_INTERVAL = 2 * SECOND;

/**
 * Looks for the leading engine. A fleetd with `disable_engine` has no engine of its own that knows
 * it, so it looks every five seconds. If the leader's machine isn't in the registry, fleet
 * dereferences a null pointer. Source: registry/rpc/registrymux.go ConnectToRegistry,
 * rpcDialerNoEngine.
 */
export function findEngine(step: Step): void {
  const { grpc, config } = step.state;
  if (grpc === null || !config.disableEngine) return;
  const { connector } = grpc;
  const finds = connector.step === "connect";
  connector.step = finds ? "find-lease" : "lease";
  callEtcd(step, "connector", readLease(config.keyPrefix));
}

/** Handles a reply of the search. */
export function connectorReplied(step: Step, reply: RegistryReply): void {
  const { grpc, config } = step.state;
  if (grpc === null) return;
  const { connector } = grpc;
  if (isRpcReply(reply)) {
    if (reply.ok) connected(step, grpc);
    else if (connector.step !== "status") exit(step, 1);
    else {
      connector.step = "connect";
      connect(step, grpc, "connector", CONNECT_PATIENCE);
      arm(step, "connector", LOOK_INTERVAL);
    }
    return;
  }
  switch (connector.step) {
    case "lease":
    case "find-lease": {
      if (!reply.ok) {
        lookLater(step, grpc);
        return;
      }
      connector.leader = parseLease(reply.node).machine;
      connector.step = connector.step === "lease" ? "machines" : "find-machines";
      callEtcd(step, "connector", readMachines(config.keyPrefix));
      return;
    }
    case "machines":
    case "find-machines": {
      const engines = enginesIn(reply);
      const leader = engines?.find(({ id }) => id === connector.leader);
      if (connector.step === "find-machines") {
        if (leader?.grpc === true) grpc.engine = leader;
        lookLater(step, grpc);
      } else if (engines === null) lookLater(step, grpc);
      else if (leader !== undefined) engineFound(step, grpc, leader);
      else exit(step, 2);
      return;
    }
    case "idle":
    case "status":
    case "connect":
      return;
    default:
      unreachable(connector.step);
  }
}

/**
 * The leader is known. fleet ignores a new address and keeps connecting to the last one until that
 * fails for some time. If it closed the connection because an engine without gRPC led, it never
 * connects again and stays with etcd, even when an engine with gRPC leads again.
 */
function engineFound(step: Step, grpc: GrpcState, leader: EnginePresence): void {
  const { connector } = grpc;
  if (!leader.grpc) {
    connector.closed ||= grpc.client !== null;
    grpc.client = null;
    switchRegistry(step, grpc, "etcd");
    lookLater(step, grpc);
  } else if (connector.closed) {
    connector.step = "idle";
  } else if (grpc.client === null) {
    connector.step = "connect";
    connect(step, grpc, "connector", CONNECT_PATIENCE);
    arm(step, "connector", LOOK_INTERVAL);
  } else {
    connector.step = "status";
    requestStatus(step, grpc, "connector");
  }
}

function connected(step: Step, grpc: GrpcState): void {
  switchRegistry(step, grpc, "rpc");
  grpc.connector.step = "idle";
  disarm(step, "connector");
  arm(step, "connector", LOOK_INTERVAL);
}

/** Keeps dialing if it is dialing, otherwise waits. */
function lookLater(step: Step, grpc: GrpcState): void {
  const { connector } = grpc;
  const finds = connector.step === "find-lease" || connector.step === "find-machines";
  const failed = connector.step === "find-lease";
  connector.step = finds ? "connect" : "idle";
  arm(step, "connector", failed ? FIND_INTERVAL : LOOK_INTERVAL);
}
