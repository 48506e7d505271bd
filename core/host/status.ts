import type { Micros } from "../kernel/index.js";
import type { AgentStatus, HostStatus, MemberStatus, SlotStatus } from "../status/index.js";
import { viewUnit } from "../systemd/index.js";
import {
  fcosGraph,
  healthOf,
  isArmed,
  nextBoot,
  SLOT_ORDER,
  type SlotName,
} from "../update/index.js";
import { FAMILIES, familyOf } from "./family.js";
import { versionOf } from "./image.js";
import type { HostState } from "./state.js";
import { bootId } from "./updater.js";

/**
 * Returns what `orrery status` would see on a simulated host, or null unless it is up.
 *
 * @param uptime - the time since its boot, which a host doesn't keep
 */
export function statusOf(host: HostState, uptime: Micros = 0): HostStatus | null {
  const { config, running, installer } = host;
  if (host.power !== "up" || running === null) return null;
  const { system, id } = FAMILIES[familyOf(config)];
  const isUpdating = host.updateRunning && WRITING.includes(host.update.status);
  return {
    name: config.name,
    machineId: config.machineId,
    bootId: bootId({ host }),
    uptime,
    os: config.osId ?? id,
    version: versionOf(host),
    system,
    slots: system === "packages" ? [] : SLOT_ORDER.flatMap((name) => slotOf(host, name)),
    isInstalling: installer?.running != null || isUpdating,
    installError: installer?.error ?? "",
    needsReboot: host.needsReboot === true || isArmed(host.slots, running),
    agents: agentsOf(host),
    etcd: memberOf(host),
    failedUnits: [...host.systemd.units.keys()]
      .filter((name) => viewUnit(host.systemd, name)?.activeState === "failed")
      .sort(),
  };
}

const WRITING: readonly string[] = ["DOWNLOADING", "VERIFYING", "FINALIZING"];

/** Returns what commands on the host call a slot. */
export function slotLabel({ config, slots }: HostState, name: SlotName): string {
  const { label, version } = slots[name];
  const fixed = FAMILIES[familyOf(config)].labels?.[SLOT_ORDER.indexOf(name)];
  return label ?? fixed ?? fcosGraph.commitOf(version ?? name);
}

/** Partitions are listed even if they are empty; deployments are not. */
function slotOf(host: HostState, name: SlotName): SlotStatus[] {
  const slot = host.slots[name];
  const isPartition = FAMILIES[familyOf(host.config)].labels !== undefined;
  if (!isPartition && slot.version === null) return [];
  const isBooted = name === host.running;
  return [
    {
      name: slotLabel(host, name),
      version: slot.complete && slot.version !== UNKNOWN_VERSION ? slot.version : null,
      isBooted,
      isNext: (nextBoot(host.slots)?.slot ?? null) === name,
      state: healthOf(slot, isBooted),
    },
  ];
}

/** The version of a slot that can boot, but whose release is not known. */
export const UNKNOWN_VERSION = "unknown";

function agentsOf({ agent, locksmith, update, updateRunning }: HostState): AgentStatus[] {
  const found = (name: string, state: string, reboots: boolean): AgentStatus[] => [
    { name, state, reboots, askedAgo: null },
  ];
  if (!updateRunning) return [];
  if (agent?.family === "fedora-coreos") {
    return found("zincati", agent.state.phase.name, agent.state.config.enabled);
  }
  if (agent !== undefined) return found("apiserver", "running", agent.state.config.automatic);
  const strategy = locksmith?.config.strategy ?? "off";
  return [
    ...found("update-engine", update.status, false),
    ...(strategy === "off" ? [] : found("locksmithd", strategy, true)),
  ];
}

function memberOf({ member, etcd }: HostState): MemberStatus | null {
  if (member === null) return null;
  const run = etcd?.serving === true ? member.run : null;
  if (run === null) return { id: "", role: "down", term: 0, voters: null };
  const { role, lead, term, tracker } = run.node;
  const voters = tracker.config.incoming;
  const follows = voters.includes(run.id) ? "follower" : "learner";
  return {
    id: run.memberId,
    role: role === "leader" ? role : lead === 0 ? "no-leader" : follows,
    term,
    voters: voters.length,
  };
}
