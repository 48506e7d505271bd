import { type Micros, SECOND, unreachable } from "../../kernel/index.js";
import {
  FLEET_DEFAULTS,
  type FleetConfig,
  type FleetEffect,
  type FleetHttpReply,
  type FleetStimulus,
  fleetd,
} from "../../models/fleet/index.js";
import { armTimer, type DaemonKind, daemonNamed, type HostStep, reap } from "../context.js";
import { callEtcd, cancelEtcd, clientGone, unknownServerOf } from "../etcdlink.js";
import { durationOf } from "../etcdsettings.js";
import { answerCall, callEngine, hangUp } from "../fleetlink.js";
import { type Packet, packetBytes } from "../packet.js";
import { noteUnknownServer } from "../stand-ins.js";
import type { Daemon } from "../state.js";

/** fleetd, with its engine and its agent. */
export const fleetDaemon: DaemonKind<FleetStimulus> = {
  name: "fleetd",
  address: "fleet",
  endpoints: "FLEET_ETCD_SERVERS",
  matches: (program) => program === "fleetd",
  start(step, daemon) {
    step.host.fleet = fleetd.create(fleetConfig(step, daemon));
    const server = unknownServerOf(step, "fleet");
    if (server !== undefined) noteUnknownServer(step, daemon.unit, server);
    stepFleet(step, { kind: "start" });
  },
  deliver: stepFleet,
  signal(step, signal) {
    if (step.host.fleet === null || (signal !== "SIGHUP" && signal !== "SIGTERM")) return false;
    stepFleet(step, signal === "SIGHUP" ? { kind: "hang-up" } : { kind: "stop", signal });
    return true;
  },
  stop(step) {
    stepFleet(step, { kind: "stop", signal: "SIGKILL" });
    fleetGone(step);
  },
  clear(host) {
    host.fleet = null;
  },
};

/** Drops fleetd and cancels its pending calls. */
function fleetGone(step: HostStep): void {
  step.host.fleet = null;
  step.host.rpcs?.clear();
  clientGone(step, "fleet");
}

export function stepFleet(step: HostStep, stimulus: FleetStimulus): void {
  const { fleet, slept = 0, sleptAlone = 0 } = step.host;
  if (fleet === null) return;
  const effects: FleetEffect[] = [];
  fleetd.step(fleet, stimulus, step.now - slept - sleptAlone, { facts: step.out.facts, effects });
  for (const effect of effects) performFleet(step, effect);
}

/** Handles a request to fleet's HTTP API. */
export function fleetRequested(
  step: HostStep,
  from: number,
  { call, request }: Packet & { readonly kind: "fleet-request" },
): void {
  const client = { from, call };
  if (step.host.fleet !== null) stepFleet(step, { kind: "http-request", client, request });
  else answerFleetClient(step, { client, response: { kind: "refused" } });
}

function answerFleetClient(
  step: HostStep,
  { client, response }: Pick<FleetHttpReply, "client" | "response">,
): void {
  const packet = { kind: "fleet-response", call: client.call, response } as const;
  step.out.effects.push({ kind: "send", to: client.from, packet, bytes: packetBytes(packet) });
}

function performFleet(step: HostStep, effect: FleetEffect): void {
  switch (effect.kind) {
    case "etcd-call":
      callEtcd(step, "fleet", effect);
      return;
    case "etcd-cancel":
      cancelEtcd(step, "fleet", effect);
      return;
    case "systemd-call":
      step.inbox.push({ to: "systemd", stimulus: effect });
      return;
    case "order":
      step.out.effects.push(effect);
      return;
    case "http-response":
      answerFleetClient(step, effect);
      return;
    case "rpc-call":
      callEngine(step, effect);
      return;
    case "rpc-response":
      answerCall(step, effect.client, effect.reply);
      return;
    case "rpc-hangup":
      hangUp(step, effect.peer);
      return;
    case "exit": {
      const daemon = daemonNamed(step, "fleetd");
      fleetGone(step);
      if (daemon !== null) reap(step, daemon.pid, effect.code, null);
      return;
    }
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "fleet", effect);
      return;
    default:
      unreachable(effect);
  }
}

function fleetConfig(step: HostStep, daemon: Daemon): FleetConfig {
  const { config } = step.host;
  const { environment } = daemon;
  const metadata = parseMetadata(environment.FLEET_METADATA ?? "");
  const { unitsDirectory, keyPrefix } = FLEET_DEFAULTS;
  // Every field once: V8 gives each object a layout of its own if a spread is followed by fields that it has and
  // others that it lacks.
  return {
    unitsDirectory,
    keyPrefix,
    machineId: config.machineId,
    publicIp: environment.FLEET_PUBLIC_IP ?? config.address,
    metadata: { ...metadata, ...config.metadata },
    agentTtl: config.fleet.keepsTtl
      ? config.fleet.agentTtl
      : (durationOf(environment.FLEET_AGENT_TTL ?? "") ?? config.fleet.agentTtl),
    engineReconcileInterval:
      secondsOf(environment.FLEET_ENGINE_RECONCILE_INTERVAL) ?? config.fleet.engineReconcile,
    etcdRequestTimeout:
      secondsOf(environment.FLEET_ETCD_REQUEST_TIMEOUT) ?? config.fleet.etcdRequestTimeout,
    disableEngine: environment.FLEET_DISABLE_ENGINE === "true",
    enableGrpc: config.fleet.enableGrpc || environment.FLEET_ENABLE_GRPC === "true",
    profile: config.fleet.profile,
  };
}

/** Parses a number of seconds such as `1.5`. Returns null if there is none. */
function secondsOf(text = ""): Micros | null {
  const seconds = Number(text);
  return seconds > 0 ? Math.round(seconds * SECOND) : null;
}

/** Parses `metadata` of fleet.conf: `k=v,k2=v2`, with surrounding spaces removed. */
function parseMetadata(text: string): Record<string, string> {
  const metadata: Record<string, string> = {};
  for (const pair of text.split(",")) {
    const at = pair.indexOf("=");
    if (at > 0) metadata[pair.slice(0, at).trim()] = pair.slice(at + 1).trim();
  }
  return metadata;
}
