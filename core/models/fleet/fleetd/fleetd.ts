import { type Machine, type TimerFired, unreachable, without } from "../../../kernel/index.js";
import type { EtcdReplied } from "../../etcd/index.js";
import type { SystemdReplied } from "../../systemd/index.js";
import {
  agentReplied,
  generate,
  generateReplied,
  noteStatus,
  publishReplied,
  runAgent,
  unitChanged,
  watchPauseOver,
  watchReplied,
} from "../agent/index.js";
import {
  engineReplied,
  isLeading,
  ordered,
  resumeEngine,
  runEngine,
  stolenLeaseExpired,
} from "../engine/index.js";
import {
  callAnswered,
  callsDue,
  changeReplied,
  connectionClosed,
  connectorReplied,
  type FinishedCall,
  findEngine,
  handleCall,
  serverReplied,
} from "../grpc/index.js";
import type {
  CallOwner,
  FleetConfig,
  FleetEffect,
  FleetFact,
  FleetRpcClosed,
  FleetRpcReplied,
  FleetStimulus,
  TimerName,
} from "../process/index.js";
import { arm, createState, type FleetState, fixesOf, type Step } from "../process/index.js";
import type { RegistryReply } from "../registry/index.js";
import { apiReplied, handleRequest } from "./api-server.js";
import { registerSecond, reloadConfig, requestStop, secondReplied } from "./reload.js";
import {
  beat,
  beatLimit,
  beatReplied,
  fence,
  heartbeatJobs,
  heartbeatReplied,
  killProcess,
  monitorTick,
  noteStatusInPurge,
  purgeReplied,
  registerAgain,
  registerReplied,
  republishTick,
  restartWhenStopped,
  shutdownLimit,
  startProcess,
  unitFilesRead,
} from "./server.js";

/**
 * One fleetd process: server, agent, unit-state publisher and engine. It shares nothing with other
 * machines except etcd. After it has exited, `start` starts it again.
 */
export const fleetd: Machine<FleetConfig, FleetState, FleetStimulus, FleetFact, FleetEffect> = {
  name: "fleet",
  create: createState,
  step(state, stimulus, now, out) {
    const step: Step = { state, now, out };
    handle(step, stimulus);
    if (state.grpc !== null) resumeEngine(step);
    if (state.phase === "stopping") restartWhenStopped(step);
  },
};

function handle(step: Step, stimulus: FleetStimulus): void {
  switch (stimulus.kind) {
    case "start":
      startProcess(step);
      return;
    case "stop":
      if (stimulus.signal === "SIGTERM") requestStop(step);
      else killProcess(step);
      return;
    case "hang-up":
      reloadConfig(step);
      return;
    case "timer":
      timerFired(step, stimulus);
      return;
    case "etcd-reply":
      etcdReplied(step, stimulus);
      return;
    case "systemd-reply":
      systemdReplied(step, stimulus);
      return;
    case "http-request":
      handleRequest(step, stimulus);
      return;
    case "unit-changed":
      noteStatus(step, stimulus.status);
      noteStatusInPurge(step, stimulus.status);
      unitChanged(step, stimulus.status.name);
      return;
    case "ordered":
      ordered(step, stimulus.id, stimulus.orders);
      return;
    case "rpc-request":
      handleCall(step, stimulus.client, stimulus.request);
      return;
    case "rpc-reply":
    case "rpc-closed":
      rpcReceived(step, stimulus);
      return;
    default:
      unreachable(stimulus);
  }
}

function timerFired(step: Step, { timer }: TimerFired): void {
  // Only armed timers fire, so the name is one of `TimerName`.
  const name = timer as TimerName;
  if (!step.state.timers.delete(name)) return;
  switch (name) {
    case "register":
      registerAgain(step);
      return;
    case "reload":
      registerSecond(step);
      return;
    case "beat":
      monitorTick(step);
      return;
    case "beat-retry":
      beat(step);
      return;
    case "beat-limit":
      beatLimit(step);
      return;
    case "fence":
      fence(step);
      return;
    case "heartbeat":
      heartbeatJobs(step);
      return;
    case "agent":
      runAgent(step);
      return;
    case "engine":
      engineTick(step);
      return;
    case "engine-steal":
      stolenLeaseExpired(step);
      return;
    case "generate":
      generate(step);
      return;
    case "republish":
      republishTick(step);
      return;
    case "watch":
      if (watchPauseOver(step)) wake(step);
      return;
    case "shutdown":
      shutdownLimit(step);
      return;
    case "rpc":
      if (step.state.grpc !== null) finish(step, callsDue(step, step.state.grpc));
      return;
    case "connector":
      findEngine(step);
      return;
    default:
      unreachable(name);
  }
}

/**
 * The engine's interval. It tries to lead each time. With `readsOnNews`, an engine that follows
 * another one does so only after half the remaining time of the lease.
 */
function engineTick(step: Step): void {
  const { engine, config } = step.state;
  const follows = engine.lease !== null && !isLeading(step.state);
  const patience = 2 * config.engineReconcileInterval;
  if (fixesOf(step).readsOnNews && follows && step.now - engine.leasedAt <= patience) {
    arm(step, "engine", config.engineReconcileInterval);
  } else runEngine(step);
}

/**
 * Runs a pass of agent and engine. With `readsOnNews` only the leading engine runs one, because no
 * other has work.
 */
function wake(step: Step): void {
  const { state } = step;
  runAgent(step);
  if (state.config.disableEngine) return;
  if (!fixesOf(step).readsOnNews || isLeading(state)) runEngine(step);
}

/** With gRPC: handles a reply of the leading engine, or the end of its connections. */
function rpcReceived(step: Step, stimulus: FleetRpcReplied | FleetRpcClosed): void {
  const { grpc } = step.state;
  if (grpc === null) return;
  if (stimulus.kind === "rpc-closed") finish(step, connectionClosed(step, grpc, stimulus.address));
  else {
    const finished = callAnswered(step, grpc, stimulus.id, stimulus.reply);
    if (finished !== null) finish(step, [finished]);
  }
}

/**
 * Passes on the results of finished calls. One of them may end the process, which cancels the rest.
 */
function finish(step: Step, finished: readonly FinishedCall[]): void {
  for (const { id, reply } of finished) {
    const owner = takeCall(step, id);
    if (owner !== undefined) registryReplied(step, owner, id, reply);
  }
}

/** Removes and returns the owner of a call. */
function takeCall({ state }: Step, id: number): CallOwner | undefined {
  const owner = state.calls.get(id);
  if (owner !== undefined) state.calls = without(state.calls, id);
  return owner;
}

function etcdReplied(step: Step, { id, reply }: EtcdReplied): void {
  const owner = takeCall(step, id);
  switch (owner) {
    case undefined:
      return;
    case "register":
    case "register-create":
      registerReplied(step, reply, owner === "register-create");
      return;
    case "reload":
      secondReplied(step, reply);
      return;
    case "beat":
    case "beat-create":
      beatReplied(step, reply, owner === "beat-create");
      return;
    case "heartbeat":
      heartbeatReplied(step, id, reply);
      return;
    case "watch":
      if (watchReplied(step, reply)) wake(step);
      return;
    case "rpc-server":
      serverReplied(step, id, reply);
      return;
    default:
      registryReplied(step, owner, id, reply);
  }
}

/** Handles the reply to a registry call, from etcd or the leading engine. */
function registryReplied(step: Step, owner: CallOwner, id: number, reply: RegistryReply): void {
  switch (owner) {
    case "agent":
      agentReplied(step, reply);
      return;
    case "engine":
      engineReplied(step, reply);
      return;
    case "publish":
      publishReplied(step, id, reply);
      return;
    case "purge":
      purgeReplied(step, reply);
      return;
    case "api":
      apiReplied(step, id, reply);
      return;
    case "rpc-change":
      changeReplied(step, reply);
      return;
    case "connector":
      connectorReplied(step, reply);
      return;
    case "start":
    case "generate":
    case "register":
    case "register-create":
    case "reload":
    case "beat":
    case "beat-create":
    case "heartbeat":
    case "watch":
    case "rpc-server":
      throw new Error(`an answer of the registry to a call of another: ${id}`);
    default:
      unreachable(owner);
  }
}

function systemdReplied(step: Step, { id, reply }: SystemdReplied): void {
  const owner = takeCall(step, id);
  if (owner === undefined) return;
  switch (owner) {
    case "start":
      unitFilesRead(step, reply);
      return;
    case "agent":
      agentReplied(step, reply);
      return;
    case "generate":
      generateReplied(step, reply);
      return;
    case "purge":
      purgeReplied(step, reply);
      return;
    case "register":
    case "register-create":
    case "reload":
    case "beat":
    case "beat-create":
    case "heartbeat":
    case "engine":
    case "publish":
    case "watch":
    case "api":
    case "rpc-change":
    case "rpc-server":
    case "connector":
      throw new Error(`an answer of systemd to a call of the registry: ${id}`);
    default:
      unreachable(owner);
  }
}
