/**
 * One host of a cluster: firmware and boot loader, systemd, coreos-cloudinit, and the daemons that
 * systemd starts (etcd, fleetd, update_engine, locksmithd, docker and others).
 *
 * `hostMachine` is one machine made of the machines of these programs. The world delivers stimuli to
 * it (power, packets, timers, exits of processes) and performs its effects. A world has to answer the
 * effects whose doc comments name a reply, and may ignore the rest:
 *
 * ```ts
 * const host = createHost(config);
 * const facts: HostFact[] = [];
 * const effects: HostEffect[] = [];
 * hostMachine.step(host, { kind: "power-on" }, now, { facts, effects });
 * // effects: [{ kind: "booting", … }], which the world answers with { kind: "booted" }
 * ```
 */
export { ARCHITECTURE, OS_VARIANT } from "./agent.js";
export { receiveAlone, syncAlone } from "./alone.js";
export { USER_DATA } from "./cloudinit.js";
export type { DaemonTable } from "./context.js";
export { APP_ID, createHost } from "./create.js";
export {
  type AnyDaemon,
  type AnyEffect,
  type AnyStimulus,
  type DaemonCopy,
  type DaemonDefinition,
  type DaemonEffect,
  type DaemonFact,
  type DaemonProcess,
  type DaemonStimulus,
  daemonKindOf,
  daemonTable,
  defineDaemon,
  programKindOf,
  programNames,
} from "./daemons/index.js";
export { peerPacket, refusesPeer } from "./etcd-listeners.js";
export { lastRaftId, nodeOfPeer, noteRemovedPeer } from "./etcd-peers.js";
export { etcdUnitOf } from "./etcd-setup.js";
export { callOfTimer, isEtcdReply } from "./etcdlink.js";
export type {
  EtcdChange,
  HostEffect,
  HostFact,
  HostStimulus,
  RunProgram,
  SlotCommand,
  TimerOwner,
} from "./events.js";
export { FAMILIES, type Family, isAgentless, slotRulesOf } from "./family.js";
export { FOLDER_MARK, isFileCommand } from "./file-commands.js";
export { completeStep, hostMachineWith, stepFully } from "./host.js";
export { MemberOutput } from "./member-output.js";
export type { Surroundings } from "./member-status.js";
export type { BootSetup, PackageUpdates } from "./package-state.js";
export {
  type AgentReply,
  type AgentRequest,
  isClientTraffic,
  isNeverDuplicated,
  type OperatorRequest,
  type Packet,
  packetBytes,
} from "./packet.js";
export { type ProgramCommand, programCommandOf } from "./program-command.js";
export { sourceOf } from "./programs.js";
export { receiveIfQuiet, tickIfQuiet, tickOf } from "./quiet.js";
export { engineOf } from "./real-containers.js";
export { REBOOT_REASONS, rebootCauseOf } from "./reboot-reason.js";
export { serviceOfContainer } from "./services.js";
export type {
  Daemon,
  EtcdProcess,
  HostConfig,
  HostDefect,
  HostState,
  InstallFailure,
} from "./state.js";
export { slotLabel, statusOf, storedKey, UNKNOWN_VERSION } from "./status.js";
export { stockUnit } from "./stock-units.js";
export { isOfStore, pendingStores } from "./stores.js";
export { isSystemctl } from "./systemctl-command.js";
export { CERTIFICATE_FLAWS, type CertificateFlaw, type Trouble } from "./trouble-state.js";
export { type UnseenUnits, unseenUnits } from "./unseen-units.js";
export { bootIdOf } from "./updater.js";
export { FLATCAR_UPDATE_CONF, vendorUnits } from "./vendor.js";
