import { MINUTE, SECOND } from "../../../kernel/index.js";
import type { EtcdReply } from "../../etcd/index.js";
import type { SystemdReply, UnitStatus } from "../../systemd/index.js";
import {
  beginWatching,
  hasStopped,
  republish,
  runAgent,
  startGenerator,
  stopPublishing,
  templateBlocksStates,
} from "../agent/index.js";
import { haltEngine, isLeading, runEngine } from "../engine/index.js";
import { beatCall, callRegistry, findEngine } from "../grpc/index.js";
import type { PurgeStep } from "../process/index.js";
import {
  arm,
  callEtcd,
  callSystemd,
  cancelCalls,
  disarm,
  exit,
  fixesOf,
  forget,
  presenceOf,
  republishInterval,
  type Step,
  ttlSeconds,
} from "../process/index.js";
import type { RegistryReply } from "../registry/index.js";
import {
  clearHeartbeat,
  deleteMachine,
  heartbeat,
  isNotFound,
  releaseLease,
  removeUnitState,
  renewHeartbeat,
  writeMachine,
} from "../registry/index.js";
import { parseUnit, recognizedUnitType } from "../unit/index.js";

/** fleet panics if its components have not stopped within this time. */
const SHUTDOWN_LIMIT = MINUTE;

/** Starts the process: reads the unit files that an earlier process left. */
export function startProcess(step: Step): void {
  const { state } = step;
  if (state.phase !== "down") return;
  state.phase = "starting";
  callSystemd(step, "start", { call: "read-units", directory: state.config.unitsDirectory });
}

/** Handles the unit files. fleetd cannot start without them. */
export function unitFilesRead(step: Step, reply: SystemdReply): void {
  if (!reply.ok || reply.call !== "files") {
    exit(step, 1);
    return;
  }
  for (const { name, text } of reply.files) {
    if (!recognizedUnitType(name)) continue;
    const parsed = parseUnit(text);
    if (!parsed.ok) {
      exit(step, 1);
      return;
    }
    step.state.agent.files.set(name, parsed.unit.hash);
  }
  findEngine(step);
  beginRegistering(step);
}

function beginRegistering(step: Step): void {
  step.state.phase = "registering";
  step.state.server.backoff = SECOND;
  register(step);
}

/**
 * Registers the machine. The first start fails if the registry already has the machine; a restart
 * overwrites it. Profile `fixed` overwrites only records that this host wrote.
 */
function register(step: Step): void {
  const { restarted } = step.state.server;
  const takesBack = restarted || fixesOf(step).presenceIsOwn;
  step.state.server.presenceSentAt = step.now;
  writePresence(step, takesBack ? "register" : "register-create", takesBack);
}

/** The wait after a failed registration is over. */
export function registerAgain(step: Step): void {
  register(step);
}

function writePresence(
  step: Step,
  owner: "register" | "register-create" | "beat" | "beat-create",
  exists: boolean,
): void {
  const { state } = step;
  const { config } = state;
  const { presenceIsOwn, patientBeats } = fixesOf(step);
  const condition = exists && presenceIsOwn ? "same" : exists;
  const write = writeMachine(config.keyPrefix, presenceOf(config), ttlSeconds(state), condition);
  const third = Math.floor(config.agentTtl / 3);
  callEtcd(step, owner, write, patientBeats ? third : config.etcdRequestTimeout);
}

/** Handles the reply to a registration. */
export function registerReplied(step: Step, reply: EtcdReply, created: boolean): void {
  const { state } = step;
  const { server } = state;
  if (reply.ok) {
    presenceWritten(step);
    step.out.facts.push({ kind: "fleet.registered", machine: state.config.machineId });
    startComponents(step);
  } else if (!created) {
    writePresence(step, "register-create", false);
  } else {
    arm(step, "register", server.backoff);
    server.backoff = Math.min(2 * server.backoff, MINUTE);
  }
}

/**
 * Presence was written. It is valid until its TTL after the write began. Profile `fixed` stops the
 * units before that.
 */
function presenceWritten(step: Step): void {
  const { config, server } = step.state;
  server.fenced = false;
  if (!fixesOf(step).fences) return;
  const deadline = server.presenceSentAt + Math.floor((config.agentTtl * 5) / 6);
  arm(step, "fence", Math.max(0, deadline - step.now));
}

/** Starts the server's components: monitor, watch, agent, engine and publishers. */
export function startComponents(step: Step): void {
  const { state } = step;
  const { config } = state;
  state.phase = "running";
  state.server.hearsSignals = true;
  state.server.restarted = false;
  arm(step, "beat", Math.floor(config.agentTtl / 2));
  arm(step, "heartbeat", republishInterval(state));
  arm(step, "republish", republishInterval(state));
  startGenerator(step);
  beginWatching(step);
  runAgent(step);
  if (!config.disableEngine) runEngine(step);
}

/** The monitor's tick: starts a round of heartbeats. If one is running, another follows it. */
export function monitorTick(step: Step): void {
  const { config, server } = step.state;
  arm(step, "beat", Math.floor(config.agentTtl / 2));
  if (server.beating) server.beatDue = true;
  else beginBeating(step);
}

function beginBeating(step: Step): void {
  const { config, server } = step.state;
  server.beating = true;
  server.beatDue = false;
  server.beatLimitPassed = false;
  server.presenceSentAt = step.now;
  arm(step, "beat-limit", Math.floor(config.agentTtl / 3));
  beat(step);
}

/** Sends one heartbeat of the round. With `patientBeats` another can follow before the reply. */
export function beat(step: Step): void {
  writePresence(step, "beat", true);
  if (fixesOf(step).patientBeats) armBeat(step);
}

function armBeat(step: Step): void {
  arm(step, "beat-retry", Math.floor(step.state.config.agentTtl / 12));
}

/** Handles the reply to a heartbeat. */
export function beatReplied(step: Step, reply: EtcdReply, created: boolean): void {
  const { server } = step.state;
  const { patientBeats } = fixesOf(step);
  if (reply.ok) {
    disarm(step, "beat-limit");
    disarm(step, "beat-retry");
    forget(step, "beat");
    forget(step, "beat-create");
    presenceWritten(step);
    server.beating = false;
    if (server.beatDue) beginBeating(step);
  } else if (!created && (!patientBeats || isNotFound(reply))) {
    writePresence(step, "beat-create", false);
  } else if (server.beatLimitPassed) {
    if (!isBeatUnderWay(step)) presenceLost(step);
  } else if (!patientBeats) {
    armBeat(step);
  }
}

/** The time for the round is over. An outstanding heartbeat can still succeed. */
export function beatLimit(step: Step): void {
  step.state.server.beatLimitPassed = true;
  disarm(step, "beat-retry");
  if (!isBeatUnderWay(step)) presenceLost(step);
}

function isBeatUnderWay({ state }: Step): boolean {
  return [...state.calls.values()].some((owner) => owner === "beat" || owner === "beat-create");
}

/**
 * The monitor gives up: the components stop, the units continue, and the server registers again.
 */
function presenceLost(step: Step): void {
  const { state } = step;
  disarm(step, "beat-retry");
  step.out.facts.push({ kind: "fleet.presence-lost", machine: state.config.machineId });
  state.phase = "stopping";
  state.server.beating = false;
  stopComponents(step);
  arm(step, "shutdown", SHUTDOWN_LIMIT);
}

function stopComponents(step: Step): void {
  for (const timer of [
    "beat",
    "heartbeat",
    "agent",
    "engine",
    "generate",
    "republish",
    "watch",
  ] as const) {
    disarm(step, timer);
  }
  forget(step, "watch");
  forget(step, "generate");
  stopPublishing(step);
  haltEngine(step);
}

/**
 * After the monitor has given up, the server restarts when the last pass has ended. Called after
 * every step.
 */
export function restartWhenStopped(step: Step): void {
  const { state } = step;
  if (state.phase !== "stopping") return;
  if (state.agent.step !== "idle" || state.engine.step !== "idle") return;
  disarm(step, "shutdown");
  state.server.restarted = true;
  beginRegistering(step);
}

/** The components did not stop in time. fleet panics, and its units continue. */
export function shutdownLimit(step: Step): void {
  exit(step, 2);
}

/** Profile `fixed`: stops the units, because another machine may soon start them. */
export function fence(step: Step): void {
  const { agent, server, config } = step.state;
  server.fenced = true;
  agent.upToDate = false;
  let units = 0;
  for (const [unit, state] of agent.cache) {
    if (state !== "launched") continue;
    units++;
    agent.cache.set(unit, "loaded");
    callSystemd(step, null, { call: "stop", unit, mode: "replace" });
  }
  step.out.facts.push({ kind: "fleet.fenced", machine: config.machineId, units });
}

/** Sends the heartbeat of every launched unit. */
export function heartbeatJobs(step: Step): void {
  const { agent, config } = step.state;
  arm(step, "heartbeat", republishInterval(step.state));
  const ttl = ttlSeconds(step.state);
  for (const [unit, state] of agent.cache) {
    if (state !== "launched") continue;
    if (fixesOf(step).quietHeartbeats) {
      const renewal = renewHeartbeat(config.keyPrefix, unit, config.machineId, ttl);
      agent.renewals.set(callEtcd(step, "heartbeat", renewal), unit);
    } else callRegistry(step, null, beatCall(step, unit));
  }
}

/** Writes a heartbeat that was missing when it should have been renewed. */
export function heartbeatReplied(step: Step, id: number, reply: EtcdReply): void {
  const { agent, config } = step.state;
  const unit = agent.renewals.get(id);
  agent.renewals.delete(id);
  if (unit === undefined || agent.cache.get(unit) !== "launched") return;
  if (reply.ok || "unreachable" in reply) return;
  const ttl = ttlSeconds(step.state);
  callEtcd(step, "heartbeat", heartbeat(config.keyPrefix, unit, config.machineId, ttl));
}

/** The tick that publishes all unit states again. */
export function republishTick(step: Step): void {
  arm(step, "republish", republishInterval(step.state));
  republish(step);
}

/**
 * SIGTERM: unloads all units, removes their states and the machine's presence, and releases the
 * lease. fleet 1.0 handles no signals before it has registered once.
 */
export function terminate(step: Step): void {
  const { state } = step;
  if (state.phase === "down" || state.phase === "purging") return;
  if (!state.server.hearsSignals && !fixesOf(step).fences) {
    killedBySignal(step);
    return;
  }
  const writes = fixesOf(step).oneCopy ? writesUnderWay(step) : [];
  const purge = [...writes.map((): PurgeStep => ({ kind: "written" })), ...purgeSteps(step)];
  // Without etcd, each step waits for a timeout, and the last units would outlive the presence.
  cancelCalls(step, "fence");
  for (const id of writes) state.calls.set(id, "purge");
  state.phase = "purging";
  state.server.purge = purge;
  nextPurgeStep(step);
}

/** The calls that write a unit's heartbeat or state. They could overtake the purge's removal of it. */
function writesUnderWay({ state: { calls, agent } }: Step): number[] {
  const owners = new Set(["publish", "heartbeat"]);
  if (agent.calls[0]?.kind === "registry") owners.add("agent");
  return [...calls].filter(([, owner]) => owners.has(owner)).map(([id]) => id);
}

/**
 * SIGKILL: the process is gone, but its units continue. With fencing, `ExecStopPost=` of
 * fleet.service stops the units, because no agent is left to do it in time.
 */
export function killProcess(step: Step): void {
  const { phase, agent } = step.state;
  if (phase === "down") return;
  if (fixesOf(step).fences) {
    for (const unit of agent.files.keys())
      callSystemd(step, null, { call: "stop", unit, mode: "replace" });
  }
  exit(step, 137);
}

/**
 * A signal without a handler ends the process. systemd considers SIGTERM and SIGHUP a clean exit.
 */
export function killedBySignal(step: Step): void {
  exit(step, 0);
}

function purgeSteps(step: Step): PurgeStep[] {
  const { state } = step;
  const { config, agent, publisher, engine } = state;
  const { keyPrefix, machineId } = config;
  const own = fixesOf(step).clearsOnlyOwn ? machineId : null;
  const steps: PurgeStep[] = [];
  const units = templateBlocksStates(step, agent.files.keys())
    ? []
    : [...agent.files.keys()].sort();
  for (const unit of units) {
    const clear = clearHeartbeat(keyPrefix, unit, own);
    const rpc = { rpc: "ClearUnitHeartbeat", unit } as const;
    steps.push({ kind: "registry", call: { rpc, etcd: clear } });
    steps.push({ kind: "stop", unit }, { kind: "remove", unit });
  }
  // Units that were unloaded before may still be stopping.
  const stopping = [...new Set([...units, ...state.generator.subscribed])].sort();
  if (fixesOf(step).oneCopy && stopping.length > 0)
    steps.push({ kind: "stopped", units: stopping });
  for (const unit of publisher.cache.keys()) {
    const [first, ...others] = removeUnitState(keyPrefix, unit, own);
    const rpc = { rpc: "RemoveUnitState", unit } as const;
    if (first !== undefined) steps.push({ kind: "registry", call: { rpc, etcd: first } });
    for (const request of others) steps.push({ kind: "etcd", request });
  }
  if (isLeading(state) && engine.lease !== null) {
    steps.push({ kind: "etcd", request: releaseLease(keyPrefix, engine.lease.index) });
  }
  steps.push({ kind: "etcd", request: deleteMachine(keyPrefix, machineId) });
  return steps;
}

function nextPurgeStep(step: Step): void {
  const { server, config } = step.state;
  const [next] = server.purge;
  if (next === undefined) {
    exit(step, 0);
    return;
  }
  switch (next.kind) {
    case "written":
      return;
    case "etcd":
      callEtcd(step, "purge", next.request);
      return;
    case "registry":
      callRegistry(step, "purge", next.call);
      return;
    case "stop":
      callSystemd(step, "purge", { call: "stop", unit: next.unit, mode: "replace" });
      return;
    case "remove":
      callSystemd(step, "purge", {
        call: "remove-unit",
        unit: next.unit,
        directory: config.unitsDirectory,
      });
      return;
    case "stopped":
      callSystemd(step, "purge", { call: "list-units", units: next.units });
  }
}

/** Handles a change announced by systemd: a purge may wait for the unit to stop. */
export function noteStatusInPurge(step: Step, status: UnitStatus): void {
  const { phase, server, calls } = step.state;
  const [next] = server.purge;
  if (phase !== "purging" || next?.kind !== "stopped" || !hasStopped(status)) return;
  const units = next.units.filter((unit) => unit !== status.name);
  server.purge[0] = { kind: "stopped", units };
  if (units.length > 0 || [...calls.values()].includes("purge")) return;
  server.purge.shift();
  nextPurgeStep(step);
}

/** The units that systemd lists as not stopped. */
function stillRunning(units: readonly string[], reply: RegistryReply | SystemdReply): string[] {
  if (!reply.ok || !("call" in reply) || reply.call !== "units") return [];
  const running = reply.units.filter((status) => !hasStopped(status)).map(({ name }) => name);
  return running.filter((unit) => units.includes(unit));
}

/** Handles a reply during a purge. Errors don't end the purge, but a unit that did not stop keeps its file. */
export function purgeReplied(step: Step, reply: RegistryReply | SystemdReply): void {
  const { server, agent } = step.state;
  const done = server.purge.shift();
  if (done?.kind === "stopped") {
    const units = stillRunning(done.units, reply);
    if (units.length > 0) {
      server.purge.unshift({ kind: "stopped", units });
      return;
    }
  }
  if (done?.kind === "stop" && !reply.ok) server.purge.shift();
  if (done?.kind === "remove") {
    agent.files.delete(done.unit);
    const reason = "purging agent";
    step.out.facts.push({ kind: "fleet.task", task: "UnloadUnit", unit: done.unit, reason });
  }
  const [next] = server.purge;
  if (done?.kind === "registry" && done.call.rpc.rpc === "RemoveUnitState") {
    // fleet stops at the first error. Over gRPC a single call does it all.
    const over = "rpc" in reply || (!reply.ok && !isNotFound(reply as EtcdReply));
    if (over && next?.kind === "etcd" && next.request.key.includes("/states/")) {
      server.purge.shift();
    }
  }
  nextPurgeStep(step);
}
