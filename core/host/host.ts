import { type Machine, type Micros, type Out, unreachable } from "../kernel/index.js";
import { systemd } from "../models/systemd/index.js";
import { agentAnswered, agentSessions, agentTimer, commandAgent } from "./agent.js";
import {
  actOnHost,
  bootOtherSlot,
  kernelUp,
  loadSlot,
  powerLoss,
  reboot,
  shutDown,
} from "./boot.js";
import { checkpointTimer, unitOfCheckpointTimer } from "./checkpoints.js";
import { CLOUD_INIT_TIMER, cloudInitWaits } from "./cloudinit.js";
import { type DaemonTable, type HostStep, type Inner, LazyStep, reap } from "./context.js";
import { createHost } from "./create.js";
import {
  DAEMONS,
  deliverPacket,
  deliverReply,
  deliverStored,
  deliverTimer,
  fleetRequested,
  stepFleet,
} from "./daemons/index.js";
import { JOIN_TIMER, joinAgain, joinCluster, sendMembers } from "./etcd-bootstrap.js";
import { CONTAINER_TIMER, containerTimer } from "./etcd-container.js";
import { discoveryAnswered, discoverySilent, stepDiscovery } from "./etcd-discovery.js";
import { passOn, receiveClient, receivePeer, stepMember, syncMember } from "./etcd-member.js";
import { changeEtcd } from "./etcd-setup.js";
import { armCallTimers, callOfTimer, etcdAnswered, etcdTimedOut } from "./etcdlink.js";
import type { HostEffect, HostFact, HostStimulus } from "./events.js";
import { rpcAnswered, rpcCalled } from "./fleetlink.js";
import { WATCHDOG_TIMER } from "./hang.js";
import { concludeProbe, isHealthy, probeAnswered } from "./health.js";
import {
  cancelUpdate,
  commandSlots,
  endInstall,
  INSTALL_TIMER,
  STAGED_TIMER,
  signalStaged,
} from "./installer.js";
import type { MemberOutput } from "./member-output.js";
import { installPackages, PACKAGES_TIMER } from "./packages.js";
import { type Packet, packetBytes } from "./packet.js";
import { panic } from "./power.js";
import {
  defectStrikes,
  endDaemon,
  hangUpUnit,
  holdUnit,
  poisoned,
  startProcess,
} from "./processes.js";
import {
  childExited,
  endProgram,
  etcdctlAnswered,
  programOfTimer,
  programTimer,
} from "./programs.js";
import { stepQuietly } from "./quiet.js";
import { REBOOT_REASONS } from "./reboot-reason.js";
import type { HostConfig, HostState } from "./state.js";
import { isOfStore } from "./stores.js";
import { stepSystemd } from "./systemdlink.js";
import { MEMORY_TIMER } from "./trouble-start.js";
import { beginTrouble, endTrouble, killForMemory, missWatchdog } from "./trouble-units.js";
import { omahaAnswered, slotWritten } from "./updater.js";
import { requestOfTimer, webAnswered, webRequested, webTimedOut } from "./web.js";

/**
 * One host: firmware and boot loader, systemd, and the daemons that systemd starts. Messages
 * between the machines of the host are delivered within the step, in order. All other effects go to
 * the world.
 */
export const hostMachine: HostMachine = hostMachineWith(DAEMONS);

type HostMachine = Machine<HostConfig, HostState, HostStimulus, HostFact, HostEffect>;

/** Returns the machine of a host that can run the daemons of `table`. */
export function hostMachineWith(table: DaemonTable): HostMachine {
  return {
    name: "host",
    create: createHost,
    step(host, stimulus, now, out) {
      if (!stepQuietly(host, stimulus, now, out)) stepFully(host, stimulus, now, out, table);
    },
  };
}

/** Handles any event, also those that `stepQuietly` has a shorter way for. */
export function stepFully(
  host: HostState,
  stimulus: HostStimulus,
  now: Micros,
  out: Out<HostFact, HostEffect>,
  table: DaemonTable = DAEMONS,
): void {
  const step = new LazyStep(table, host, now, out);
  // Most events are for the etcd member alone.
  if (stimulus.kind === "timer" && stimulus.owner === "etcd") stepMember(step, stimulus);
  else if (stimulus.kind === "packet" && stimulus.packet.kind === "peer") {
    receivePeer(step, stimulus.from, stimulus.packet);
  } else receive(step, stimulus);
  if (!step.isAtRest) drain(step);
}

/** Completes a step that began with `receiveAlone` or `syncAlone`. */
export function completeStep(
  host: HostState,
  output: MemberOutput,
  now: Micros,
  out: Out<HostFact, HostEffect>,
  table: DaemonTable = DAEMONS,
): void {
  const step = new LazyStep(table, host, now, out);
  passOn(step, output);
  if (!step.isAtRest) drain(step);
}

/** Delivers the messages between the host's machines until none is left. */
function drain(step: HostStep): void {
  const { inbox } = step;
  for (let i = 0; i < inbox.length; i++) {
    if (i > INNER_MAX) throw new Error(`${step.host.config.name} does not come to rest`);
    handOn(step, inbox[i] as Inner);
  }
  armCallTimers(step);
}

/**
 * More messages than any step needs. A step that reaches this limit is a loop between two machines.
 */
const INNER_MAX = 100_000;

function handOn(step: HostStep, inner: Inner): void {
  switch (inner.to) {
    case "systemd":
      stepSystemd(step, inner.stimulus);
      return;
    case "discovery":
      stepDiscovery(step, inner.stimulus);
      return;
    case "program":
      etcdctlAnswered(step, inner.stimulus.id, inner.stimulus.reply);
      return;
    case "exit": {
      const daemon = step.host.daemons.get(inner.pid);
      const { code, signal = null } = inner;
      if (daemon !== undefined) endDaemon(step, daemon, signal === null ? code : null, signal);
      return;
    }
    case "client":
      endProgram(step, inner.pid, inner.code, null);
      return;
    case "reaper":
      reap(step, inner.pid, inner.code, inner.signal);
      return;
    case "power-off":
      shutDown(step, "power-off", inner.reason);
      return;
    case "reboot":
      reboot(step, inner.reason, inner.method);
      return;
    case "host":
      actOnHost(step, inner.stimulus);
      return;
    default:
      if (isForOneProcess(inner)) deliverReply(step, inner.to, inner.stimulus);
      else deliver(step, inner.to, inner.stimulus);
  }
}

function isForOneProcess(inner: Inner): inner is Inner & { readonly to: `daemon:${number}` } {
  return inner.to.startsWith("daemon:");
}

function deliver(step: HostStep, address: string, stimulus: unknown): void {
  const kind = step.table.byAddress.get(address);
  if (kind?.deliver === undefined) throw new RangeError(`no daemon has the address ${address}`);
  kind.deliver(step, stimulus);
}

function receive(step: HostStep, stimulus: HostStimulus): void {
  switch (stimulus.kind) {
    case "packet":
      receivePacket(step, stimulus.from, stimulus.packet);
      return;
    case "timer":
      receiveTimer(step, stimulus);
      return;
    case "disk-synced":
      if (isOfStore(stimulus.token)) deliverStored(step, stimulus.token);
      else syncMember(step, stimulus);
      return;
    case "process-exited":
      if (!childExited(step, stimulus)) step.inbox.push({ to: "systemd", stimulus });
      return;
    case "process-ready":
      step.inbox.push({ to: "systemd", stimulus });
      return;
    case "program-exit":
      step.inbox.push({ ...stimulus, to: "exit" });
      return;
    case "ordered":
      step.inbox.push({ to: "fleet", stimulus });
      return;
    case "manifest":
    case "fetched":
    case "fetch-broken":
      step.inbox.push({ to: "container", stimulus });
      return;
    case "download-progress":
    case "download-done":
    case "download-failed":
      step.inbox.push({ to: "update", stimulus });
      return;
    case "slot-written":
      slotWritten(step, stimulus);
      return;
    case "power-on":
      loadSlot(step);
      return;
    case "booted":
      kernelUp(step);
      return;
    case "power-loss":
      powerLoss(step, stimulus);
      return;
    case "hold-unit":
      holdUnit(step, stimulus.unit);
      return;
    case "install-file":
      installFile(step, stimulus.path, stimulus.text);
      return;
    case "release-unit": {
      const at = step.host.held.indexOf(stimulus.unit);
      if (at >= 0) step.host.held.splice(at, 1);
      return;
    }
    case "damage-log":
      if (step.host.member !== null) step.host.member.disk.damaged = true;
      return;
    case "begin-trouble":
      beginTrouble(step, stimulus.trouble);
      return;
    case "end-trouble":
      endTrouble(step, stimulus.id);
      return;
    case "package":
      if (step.host.config.packageUpdates === undefined) return;
      step.host.packages = [...(step.host.packages ?? []), stimulus.release];
      return;
    case "clock-changed":
      if (step.host.power === "up") step.inbox.push({ to: "systemd", stimulus });
      return;
    case "systemctl": {
      const { verb, unit } = stimulus;
      if (verb === "sighup") {
        hangUpUnit(step, unit);
        return;
      }
      const request =
        verb === "daemon-reload"
          ? ({ call: verb } as const)
          : verb === "isolate"
            ? ({ call: "start", unit, mode: "isolate" } as const)
            : ({ call: verb, unit, mode: "replace" } as const);
      // Negative, because fleetd numbers its own calls from 1. The reply is ignored.
      const id = -step.host.nextCall++;
      if (step.host.power !== "up") return;
      const { isStep } = stimulus;
      if (isStep) step.out.facts.push({ kind: "host.systemctl", by: "", verb, unit, error: "" });
      const reset = isStep && verb === "start" ? [{ call: "reset-failed", unit } as const] : [];
      for (const each of [...reset, request]) {
        step.inbox.push({ to: "systemd", stimulus: { kind: "systemd-call", id, request: each } });
      }
      return;
    }
    case "sessions": {
      if (step.host.power !== "up") return;
      step.host.sessions = stimulus.count;
      step.inbox.push({ to: "locksmith", stimulus });
      if (step.host.agent !== undefined) agentSessions(step, step.host.agent, stimulus.count);
      return;
    }
    case "updater-command":
      if (step.host.agent !== undefined) commandAgent(step, step.host.agent, stimulus);
      return;
    case "cancel-update":
      cancelUpdate(step, stimulus.keepsSlot);
      return;
    case "etcd-change":
      changeEtcd(step, stimulus.change);
      return;
    case "slot-command":
      commandSlots(step, stimulus.command);
      return;
    case "reboot":
      reboot(step, stimulus.reason);
      return;
    case "workload-healthy":
      step.host.isWorkloadHealthy = true;
      if (isHealthy(step.host)) step.inbox.push({ to: "locksmith", stimulus: { kind: "healthy" } });
      return;
    case "operator":
      if (stimulus.action === "rollback") bootOtherSlot(step);
      else if (stimulus.action === "reboot") reboot(step, REBOOT_REASONS.operator.write({}));
      else step.inbox.push({ to: "update", stimulus: { kind: "attempt-update" } });
      return;
    default:
      unreachable(stimulus);
  }
}

/** Writes a file to the disk within this step, so that a boot right after it finds the file. */
function installFile(step: HostStep, path: string, text: string): void {
  const { host, now } = step;
  host.files.set(path, text);
  const stimulus = { kind: "file-changed", path, text } as const;
  if (host.power === "up") stepSystemd(step, stimulus);
  else systemd.step(host.systemd, stimulus, now, { facts: [], effects: [] });
}

function receivePacket(step: HostStep, from: number, packet: Packet): void {
  switch (packet.kind) {
    case "peer":
      receivePeer(step, from, packet);
      return;
    case "etcd-request":
    case "etcd-cancel":
    case "etcd-message":
    case "etcd-flow":
      receiveClient(step, from, packet);
      return;
    case "etcd-response":
      etcdAnswered(step, packet.call, packet.reply);
      return;
    case "members-request":
      sendMembers(step, from);
      return;
    case "members-response":
      joinCluster(step, packet);
      return;
    case "omaha-response":
      omahaAnswered(step, packet.id, packet.reply);
      return;
    case "discovery-response":
      discoveryAnswered(step, packet.id, packet.reply);
      return;
    case "graph-reply":
    case "fleet-lock-answer":
    case "manifest":
      agentAnswered(step, packet);
      return;
    case "health-request": {
      const answer = {
        kind: "health-response",
        call: packet.call,
        healthy: isHealthy(step.host),
      } as const;
      step.out.effects.push({ kind: "send", to: from, packet: answer, bytes: packetBytes(answer) });
      return;
    }
    case "health-response":
      probeAnswered(step, from, packet.call, packet.healthy);
      return;
    case "daemon":
      deliverPacket(step, packet);
      return;
    case "poison":
      poisoned(step, packet.process, packet.code);
      return;
    case "fleet-request":
      fleetRequested(step, from, packet);
      return;
    case "fleet-rpc":
      rpcCalled(step, from, packet);
      return;
    case "fleet-rpc-reply":
      rpcAnswered(step, packet.call, packet.reply);
      return;
    case "fleet-rpc-closed":
      if (step.host.fleet !== null) {
        stepFleet(step, { kind: "rpc-closed", address: packet.address });
      }
      return;
    case "web-request":
      webRequested(step, from, packet);
      return;
    case "web-response":
      webAnswered(step, packet);
      return;
    case "omaha-request":
    case "operator-request":
    case "graph-request":
    case "fleet-lock-request":
    case "manifest-request":
    case "discovery-request":
    case "discovery-hangup":
    case "fleet-response":
      // These are for a service, an operator or a client. A host ignores them.
      return;
    default:
      unreachable(packet);
  }
}

function receiveTimer(step: HostStep, stimulus: HostStimulus & { kind: "timer" }): void {
  const { owner, timer } = stimulus;
  const fired = { kind: "timer", timer } as const;
  if (owner === "systemd") stepSystemd(step, fired);
  else if (owner === "host") hostTimer(step, timer);
  else if (owner === "discovery") stepDiscovery(step, fired);
  else if (owner === "daemon") deliverTimer(step, timer);
  else deliver(step, owner, fired);
}

function hostTimer(step: HostStep, timer: string): void {
  const call = callOfTimer(timer);
  const program = programOfTimer(timer);
  const request = requestOfTimer(timer);
  const kept = unitOfCheckpointTimer(timer);
  if (call !== null) etcdTimedOut(step, call);
  else if (kept !== null) {
    const afresh = checkpointTimer(step, kept);
    if (afresh !== null) startProcess(step, afresh);
  } else if (program !== null) programTimer(step, program);
  else if (request !== null) webTimedOut(step, request);
  else if (timer === CONTAINER_TIMER) containerTimer(step);
  else if (timer.startsWith("defect:")) defectStrikes(step, timer);
  else if (timer.startsWith("omaha:")) omahaAnswered(step, Number(timer.slice(6)), null);
  else if (timer.startsWith("agent:")) agentTimer(step, timer);
  else if (timer.startsWith("discovery:")) {
    discoverySilent(step, Number(timer.slice(10)));
  } else if (timer === JOIN_TIMER) joinAgain(step);
  else if (timer === "probe") concludeProbe(step);
  else if (timer === INSTALL_TIMER) endInstall(step);
  else if (timer === STAGED_TIMER) signalStaged(step);
  else if (timer === "panic") panic(step);
  else if (timer === PACKAGES_TIMER) installPackages(step);
  else if (timer.startsWith(MEMORY_TIMER)) killForMemory(step, Number(timer.split(":")[1]));
  else if (timer.startsWith(WATCHDOG_TIMER)) missWatchdog(step, Number(timer.split(":")[1]));
  else if (timer === CLOUD_INIT_TIMER) cloudInitWaits(step);
}
