import type { Micros } from "../kernel/index.js";
import { viewUnit } from "../models/systemd/index.js";
import {
  decodeSemaphore,
  fcosGraph,
  healthOf,
  isArmed,
  isEligible,
  nextBoot,
  otherSlot,
  SLOT_ORDER,
  type SlotName,
  semaphoreKey,
} from "../models/update/index.js";
import {
  type AgentStatus,
  armedSlot,
  type HostStatus,
  type LockStatus,
  type SlotStatus,
} from "../operate/status/index.js";
import { FAMILIES, familyOf } from "./family.js";
import { versionOf } from "./image.js";
import { memberStatusOf, type Surroundings } from "./member-status.js";
import type { HostState } from "./state.js";
import { bootId } from "./updater.js";

/** The version of a slot that can boot, but whose release is not known. */
export const UNKNOWN_VERSION = "unknown";

const WRITING: readonly string[] = ["UPDATE_AVAILABLE", "DOWNLOADING", "VERIFYING", "FINALIZING"];

/**
 * Returns what `orrery status` would see on a simulated host, or null unless it is up. It shows no more than the real
 * system's tools do.
 *
 * @param uptime - the time since its boot, which a host doesn't keep
 * @param around - needed to tell whether its member is behind, or cannot read
 */
export function statusOf(
  host: HostState,
  uptime: Micros = 0,
  around?: Surroundings,
): HostStatus | null {
  const { config, running, installer } = host;
  if (host.power !== "up" || running === null) return null;
  const { system, id } = FAMILIES[familyOf(config)];
  const isUpdating = host.updateRunning && WRITING.includes(host.update.status);
  const hasSlots = system !== "packages" && system !== "unknown";
  const slots = hasSlots ? SLOT_ORDER.flatMap((name) => slotOf(host, name)) : [];
  const isQueued = hasSlots ? armedSlot({ slots }) !== undefined : isArmed(host.slots, running);
  const lock = lockOf(host);
  return {
    name: config.name,
    machineId: config.machineId,
    bootId: bootId({ host }),
    uptime,
    os: config.osId ?? id,
    version: versionOf(host),
    system,
    slots,
    isInstalling: installer?.running != null || isUpdating,
    installError: installer?.error ?? "",
    needsReboot: host.needsReboot === true || isQueued,
    agents: agentsOf(host),
    etcd: memberStatusOf(host, around),
    failedUnits: [...host.systemd.units.keys()]
      .filter((name) => viewUnit(host.systemd, name)?.activeState === "failed")
      .sort(),
    ...(lock !== null && { lock }),
    ...(host.halting !== null && { phase: "stopping" }),
  };
}

/** Returns what commands on the host call a slot. */
export function slotLabel({ config, slots }: HostState, name: SlotName): string {
  const { label, version } = slots[name];
  const { labels, system } = FAMILIES[familyOf(config)];
  const usual = labels?.[SLOT_ORDER.indexOf(name)] ?? (system === "sysupdate" ? version : null);
  return label ?? usual ?? fcosGraph.commitOf(version ?? name);
}

/** Partitions are listed even if they are empty; deployments are not. */
function slotOf(host: HostState, name: SlotName): SlotStatus[] {
  const slot = host.slots[name];
  const { labels, system } = FAMILIES[familyOf(host.config)];
  if (labels === undefined && slot.version === null) return [];
  const isBooted = name === host.running;
  const next = nextBoot(host.slots)?.slot;
  const isNext = next === name;
  const isHidden =
    system === "flatcar" && !isBooted && host.update.status !== "UPDATED_NEED_REBOOT";
  const isKnown = slot.complete && slot.version !== UNKNOWN_VERSION && !isHidden;
  let state = healthOf(slot, isBooted);
  if (system === "rauc") {
    const isFallback =
      next !== undefined && host.slots[next].priority < host.slots[otherSlot(next)].priority;
    // RAUC tells only whether a slot has attempts left.
    if (isEligible(slot)) state = isNext && !isBooted && !isFallback ? state : "good";
    else state = isBooted && (next === undefined || isFallback) ? "trying" : "bad";
  } else if (state === "good" && slot.tries > 0) state = "trying";
  const version = isKnown ? slot.version : null;
  return [{ name: slotLabel(host, name), version, isBooted, isNext, state }];
}

function agentsOf({ agent, locksmith, update, updateRunning }: HostState): AgentStatus[] {
  if (!updateRunning) return [];
  const usual = { state: "active", reboots: false, askedAgo: null };
  if (agent?.family === "fedora-coreos") {
    const { enabled } = agent.state.config;
    return [
      { name: "zincati", ...usual, ...(enabled ? { reboots: true } : { state: "disabled" }) },
    ];
  }
  if (agent !== undefined) return [];
  const state = update.config.enabled ? update.status : "disabled";
  const engine = { name: "update-engine", ...usual, state };
  if (locksmith === null || locksmith.config.strategy === "off") return [engine];
  const { strategy, windowStart, windowLength } = locksmith.config;
  const window = windowStart !== "" && { window: `${windowStart} for ${windowLength}` };
  return [engine, { name: "locksmithd", ...usual, reboots: true, strategy, ...window }];
}

/** Returns a key of the v2 store of a host's member; null if it has none or doesn't run. */
export function storedKey({ member, etcd }: HostState, key: string) {
  const root = etcd?.serving === true ? member?.run?.stores.v2.root : undefined;
  const names = key.split("/").filter((name) => name !== "");
  return names.reduce((node, name) => node?.children?.get(name), root)?.shown ?? null;
}

function lockOf(host: HostState): LockStatus | null {
  const group = host.locksmith?.config.group ?? "";
  const stored = storedKey(host, semaphoreKey(group));
  const semaphore = stored === null ? null : decodeSemaphore(stored.value ?? "");
  if (stored === null || semaphore === null) return null;
  const { max, holders } = semaphore;
  return {
    kind: "locksmith",
    group,
    max,
    holders: holders ?? [],
    revision: stored.modifiedIndex ?? 0,
  };
}
