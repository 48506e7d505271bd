import { type Micros, SECOND, unreachable } from "../kernel/index.js";
import { bottlerocket, type UpdateStimulus, zincati } from "../models/update/index.js";
import { armTimer, type HostStep } from "./context.js";
import type { HostStimulus } from "./events.js";
import { type AgentReply, type AgentRequest, packetBytes } from "./packet.js";
import type { HostAgentConfig, HostConfig, HostState, UpdateAgent } from "./state.js";
import { refusesToFinalize, updateFailure } from "./trouble-update.js";
import { performUpdate } from "./update-effects.js";
import { agentUnit } from "./vendor.js";

/** Returns the agent of a new host; nothing on CoreOS. */
export function newAgent(config: HostConfig): UpdateAgent | undefined {
  const { agent } = config;
  if (agent === undefined) return undefined;
  return agent.family === "fedora-coreos" ? newZincati(config, agent) : newUpdater(config, agent);
}

function newZincati(config: HostConfig, agent: HostAgentConfig): UpdateAgent {
  const state = zincati.zincati.create({
    profile: "faithful",
    identity: {
      basearch: ARCHITECTURE,
      stream: agent.stream,
      platform: "metal",
      nodeUuid: config.machineId,
      group: "default",
      rolloutWariness: null,
    },
    enabled: config.updateNode !== null,
    allowDowngrade: false,
    strategy: strategyOf(agent),
    steadyInterval: 300 * SECOND,
    epoch: 0,
    sizeBytes: agent.sizeBytes,
    seed: config.seed,
  });
  return { family: "fedora-coreos", state };
}

/**
 * Gives Zincati the settings of its fragments, on a host that Ignition has set up. A reboot window of the scenario takes
 * precedence.
 *
 * @returns the error with which Zincati exits, or null
 */
export function configureAgent(host: HostState): string | null {
  const { agent, config } = host;
  if (agent?.family !== "fedora-coreos" || config.ignition === undefined) return null;
  const fragments = zincati.readFragments(host.files);
  if (!fragments.ok) return fragments.error;
  const { zones = [], schedule } = config.agent ?? {};
  const old = agent.state.config;
  const identity = { ...old.identity, nodeUuid: config.machineId };
  const read = zincati.readSettings(fragments.settings, identity, zones, old.profile);
  if (!read.ok) return read.error;
  const enabled = read.config.enabled && config.updateNode !== null;
  const strategy = schedule === undefined ? read.config.strategy : old.strategy;
  host.agent = {
    ...agent,
    state: { ...agent.state, config: { ...old, ...read.config, enabled, strategy } },
  };
  return null;
}

function strategyOf({ fleetLock, schedule }: HostAgentConfig): zincati.Strategy {
  if (schedule !== undefined) return { kind: "periodic", schedule };
  return { kind: fleetLock ? "fleet_lock" : "immediate" };
}

function newUpdater(config: HostConfig, agent: HostAgentConfig): UpdateAgent {
  const { markGoodDelay } = bottlerocket.BOTTLEROCKET_SLOTS;
  const state = bottlerocket.bottlerocketUpdater.create({
    settings: {
      variant: OS_VARIANT,
      arch: ARCHITECTURE,
      // The real host draws it at its first boot.
      seed: Number.parseInt(config.machineId.slice(0, 8), 16) % 2048,
      versionLock: "latest",
      ignoreWaves: false,
    },
    epoch: 0,
    checkInterval: 120 * SECOND,
    automatic: agent.isOperated !== true,
    imageBytes: agent.sizeBytes,
    slots: {
      ...bottlerocket.BOTTLEROCKET_SLOTS,
      // The safeguard needs time to see whether the host is healthy.
      markGoodDelay: config.safeguards.markGoodGate ? 45 * SECOND : markGoodDelay,
    },
  });
  return { family: "bottlerocket", state };
}

/** The only architecture and variant of simulated hosts. */
export const ARCHITECTURE = "x86_64";
export const OS_VARIANT = "metal-dev";

/** Delivers a stimulus that update_engine would get on CoreOS. */
export function stepAgent(step: HostStep, agent: UpdateAgent, stimulus: UpdateStimulus): void {
  switch (stimulus.kind) {
    case "download-done":
      if (agent.family === "fedora-coreos") deploy(step, agent.state, stimulus);
      else stepUpdater(step, agent.state, stimulus);
      return;
    case "start":
    case "timer":
    case "download-progress":
    case "download-failed":
      if (agent.family === "fedora-coreos") stepZincati(step, agent.state, stimulus);
      else stepUpdater(step, agent.state, stimulus);
      return;
    case "slot-written":
      if (agent.family === "bottlerocket") stepUpdater(step, agent.state, stimulus);
      return;
    case "attempt-update":
      checkNow(step, agent);
      return;
    case "omaha-reply":
    case "reset-status":
      return;
    default:
      unreachable(stimulus);
  }
}

/** An operator wants a check now. Zincati makes one only when it starts. */
function checkNow(step: HostStep, agent: UpdateAgent): void {
  if (agent.family === "bottlerocket") {
    stepUpdater(step, agent.state, { kind: "command", id: 0, command: "refresh" });
    return;
  }
  const request = { call: "restart", unit: agentUnit(agent.family), mode: "replace" } as const;
  const id = -step.host.nextCall++;
  step.inbox.push({ to: "systemd", stimulus: { kind: "systemd-call", id, request } });
}

/** Users have logged in or out. Bottlerocket doesn't wait for them. */
export function agentSessions(step: HostStep, agent: UpdateAgent, count: number): void {
  if (agent.family === "fedora-coreos") stepZincati(step, agent.state, { kind: "sessions", count });
}

/** The cluster's operator tells Bottlerocket's updater what to do. */
export function commandAgent(
  step: HostStep,
  agent: UpdateAgent,
  { id, command }: Extract<HostStimulus, { kind: "updater-command" }>,
): void {
  if (agent.family !== "bottlerocket" || !step.host.updateRunning) return;
  stepUpdater(step, agent.state, { kind: "command", id, command });
}

function stepZincati(
  step: HostStep,
  state: zincati.ZincatiState,
  stimulus: zincati.ZincatiStimulus,
): void {
  const effects: zincati.ZincatiEffect[] = [];
  zincati.zincati.step(state, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) performZincati(step, state, effect);
}

function performZincati(
  step: HostStep,
  state: zincati.ZincatiState,
  effect: zincati.ZincatiEffect,
): void {
  switch (effect.kind) {
    case "graph-request": {
      const { kind, id, query } = effect;
      ask(step, { kind, id, query });
      return;
    }
    case "fleet-lock-request": {
      const { kind, id, request } = effect;
      ask(step, { kind, id, request });
      return;
    }
    case "finalize":
      finalize(step, state, effect);
      return;
    case "download":
    case "arm-timer":
      performUpdate(step, effect);
      return;
    default:
      unreachable(effect);
  }
}

/** rpm-ostree stages a release on the root file system. */
function deploy(
  step: HostStep,
  state: zincati.ZincatiState,
  done: Extract<UpdateStimulus, { kind: "download-done" }>,
): void {
  const why =
    done.id === state.awaiting ? updateFailure(step.host, "disk-error", "disk-full") : null;
  if (why !== null) step.out.facts.push({ kind: "update.failed", ...why });
  stepZincati(step, state, why === null ? done : { kind: "download-failed", id: done.id });
}

/**
 * `rpm-ostree finalize-deployment` only unlocks the deployment and reboots. ostree-finalize-staged.service writes /boot during
 * the shutdown, so if that fails, Zincati never learns of it, and stages the same release again after the boot.
 */
function finalize(
  step: HostStep,
  state: zincati.ZincatiState,
  { id, version }: Extract<zincati.ZincatiEffect, { kind: "finalize" }>,
): void {
  const { host, out } = step;
  if (host.running === null) return;
  const ok = !refusesToFinalize(host);
  const why = ok
    ? updateFailure(host, "disk-error", "disk-full", "boot-full", "finalize-fails")
    : updateFailure(host, "finalize-fails");
  if (why === null) zincati.finalizeDeployment(host.slots, host.running, version);
  else out.facts.push({ kind: "update.failed", ...why });
  stepZincati(step, state, { kind: "finalized", id, ok });
  if (ok) step.inbox.push({ to: "reboot", reason: `update to ${version}` });
}

function stepUpdater(
  step: HostStep,
  state: bottlerocket.UpdaterState,
  stimulus: bottlerocket.UpdaterStimulus,
): void {
  const effects: bottlerocket.UpdaterEffect[] = [];
  bottlerocket.bottlerocketUpdater.step(state, stimulus, step.now, {
    facts: step.out.facts,
    effects,
  });
  for (const effect of effects) performUpdater(step, state, effect);
}

function performUpdater(
  step: HostStep,
  state: bottlerocket.UpdaterState,
  effect: bottlerocket.UpdaterEffect,
): void {
  switch (effect.kind) {
    case "manifest-request":
      ask(step, effect);
      return;
    case "status-signal":
      // As with `apiclient update apply --reboot`.
      if (effect.status === "UPDATED_NEED_REBOOT" && state.config.automatic) {
        stepUpdater(step, state, { kind: "command", id: 0, command: "reboot" });
      }
      return;
    case "reboot":
      step.inbox.push({ to: "reboot", reason: effect.reason });
      return;
    case "command-result": {
      const { id, error } = effect;
      if (!state.config.automatic) step.out.facts.push({ kind: "bottlerocket.result", id, error });
      return;
    }
    case "download":
    case "slot-write":
    case "slot-flags":
    case "arm-timer":
    case "cancel-timer":
      performUpdate(step, effect);
      return;
    default:
      unreachable(effect);
  }
}

/** Time after which Linux gives up to connect (tcp_syn_retries = 6). The agents wait longer. */
const CONNECT_TIMEOUT: Micros = 127 * SECOND;

/** Sends a request to the update service. */
function ask(step: HostStep, packet: AgentRequest): void {
  const { updateNode } = step.host.config;
  if (updateNode !== null) {
    step.out.effects.push({ kind: "send", to: updateNode, packet, bytes: packetBytes(packet) });
  }
  const timer = `agent:${packet.kind}:${packet.id}`;
  armTimer(step, "host", { kind: "arm-timer", timer, delay: CONNECT_TIMEOUT });
}

const REQUEST_OF = {
  "graph-reply": "graph-request",
  "fleet-lock-answer": "fleet-lock-request",
  manifest: "manifest-request",
} as const satisfies Record<AgentReply["kind"], AgentRequest["kind"]>;

/** Delivers the update service's reply. */
export function agentAnswered(step: HostStep, reply: AgentReply): void {
  const timer = `agent:${REQUEST_OF[reply.kind]}:${reply.id}`;
  armTimer(step, "host", { kind: "cancel-timer", timer });
  const { agent, updateRunning } = step.host;
  if (agent === undefined || !updateRunning) return;
  if (agent.family === "fedora-coreos") {
    if (reply.kind !== "manifest") stepZincati(step, agent.state, reply);
  } else if (reply.kind === "manifest") stepUpdater(step, agent.state, reply);
}

/** No reply has arrived. */
export function agentTimer(step: HostStep, timer: string): void {
  const [, kind, number] = timer.split(":");
  const id = Number(number);
  if (kind === "graph-request") {
    agentAnswered(step, { kind: "graph-reply", id, reply: { ok: false, status: null } });
  } else if (kind === "fleet-lock-request") {
    agentAnswered(step, { kind: "fleet-lock-answer", id, answer: null });
  } else agentAnswered(step, { kind: "manifest", id, manifest: null });
}
