import { unreachable } from "../kernel/index.js";
import type { HostAction } from "../models/systemd/index.js";
import {
  applySlotFlags,
  bootOutcome,
  markGood,
  nextBoot,
  otherSlot,
  prioritize,
  viewSlots,
} from "../models/update/index.js";
import { newAgent } from "./agent.js";
import { reportUnkept } from "./checkpoints.js";
import { CONTAINER_UNITS, CONTAINER_UNITS_ENABLED } from "./container-units.js";
import { newContainers } from "./containers.js";
import { armTimer, type HostStep } from "./context.js";
import { newSystemd, newUpdateEngine } from "./create.js";
import { currentDefects, strikesAfter } from "./defects.js";
import { etcdContainerUp } from "./etcd-container.js";
import type { HostStimulus } from "./events.js";
import { familyOf, slotRulesOf } from "./family.js";
import { bootAfterIgnition, runIgnition } from "./ignition.js";
import { stockUnitsAtBoot } from "./image.js";
import { packageUnits } from "./packages.js";
import { goDown, shortcutOf, stopMember } from "./power.js";
import { REBOOT_REASONS } from "./reboot-reason.js";
import { noteAssumedUnits, noteDoubtfulBoot, noteFiles } from "./stand-ins.js";
import { stepSystemd } from "./systemdlink.js";
import { bootId } from "./updater.js";
import { vendorUnits } from "./vendor.js";

/** Firmware and boot loader: selects a slot, uses up one of its tries and loads the kernel. */
export function loadSlot(step: HostStep): void {
  const { host, out } = step;
  if (host.power !== "off") return;
  const method = host.rebootMethod;
  const choice = nextBoot(host.slots);
  if (choice !== null) applySlotFlags(host.slots, choice.changes);
  if (choice !== null && host.config.agentless !== undefined) {
    if (slotRulesOf(host.config).countsEveryBoot) host.slots[choice.slot].successful = false;
  }
  const outcome = bootOutcome(host.slots, choice);
  switch (outcome.boot) {
    case "up":
      host.power = "booting";
      host.running = outcome.slot;
      out.effects.push({ kind: "booting", version: outcome.version, ...shortcutOf(host) });
      if (method === "soft-reboot") return;
      for (const checkpoint of host.checkpoints?.values() ?? []) checkpoint.hasNewKernel = true;
      armPanic(step);
      return;
    case "broken":
      if (method !== undefined) delete host.rebootMethod;
      out.facts.push({ kind: "host.down", reason: "broken-image" });
      out.effects.push({ kind: "reset" });
      return;
    case "no-slot":
      out.facts.push({ kind: "host.down", reason: "no-bootable-slot" });
      return;
    default:
      unreachable(outcome);
  }
}

function armPanic(step: HostStep): void {
  for (const defect of currentDefects(step)) {
    if (defect.kind !== "panic-on-boot") continue;
    const delay = strikesAfter(step, defect);
    armTimer(step, "host", { kind: "arm-timer", timer: "panic", delay });
  }
}

/** Runs Ignition if this is the first boot, and starts systemd. */
export function kernelUp(step: HostStep): void {
  const { host, out } = step;
  if (host.power !== "booting" || host.running === null) return;
  const ignition = runIgnition(step);
  if (ignition === "stopped") return;
  host.power = "up";
  host.boots++;
  if (host.rebootMethod !== undefined) delete host.rebootMethod;
  if (host.sessions !== undefined) host.sessions = 0;
  const { agentless } = host.config;
  // Whoever installs a host confirms its first boot.
  if (agentless !== undefined && (agentless.marksGood || host.boots === 1)) {
    markGood(host.slots, host.running, slotRulesOf(host.config));
  }
  const version = host.slots[host.running].version ?? "";
  out.facts.push({ kind: "host.up", version, slot: host.running, boot: host.boots });
  const { onlyUnit } = host.config;
  if (onlyUnit !== undefined) {
    const vendorUnits = [{ name: onlyUnit.name, text: onlyUnit.content }];
    stepSystemd(step, {
      kind: "boot",
      bootId: bootId(step),
      defaultTarget: onlyUnit.name,
      vendorUnits,
    });
    return;
  }
  out.facts.push({ kind: "update.slots", running: host.running, slots: viewSlots(host.slots) });
  noteFiles(step);
  if (ignition === "applied") {
    noteDoubtfulBoot(step);
    noteAssumedUnits(step);
  }
  etcdContainerUp(step);
  const vendor = [
    ...packageUnits(host.config),
    ...vendorUnits(host.config.oemConfig !== undefined, familyOf(host.config)),
    ...(host.containers === undefined ? [] : CONTAINER_UNITS),
  ];
  stepSystemd(step, {
    kind: "boot",
    bootId: bootId(step),
    ...(host.config.ignition === undefined
      ? {
          defaultTarget: "multi-user.target",
          vendorUnits: [...vendor, ...stockUnitsAtBoot(host, vendor)],
        }
      : bootAfterIgnition(host, vendor, ignition === "applied")),
    ...(host.containers === undefined ? {} : { vendorEnabled: CONTAINER_UNITS_ENABLED }),
  });
}

/**
 * `cgpt prioritize` for the other slot, and a reboot. cgpt does not look at the image. A slot that was never written or
 * has failed has neither tries nor a success, so GRUB passes over it.
 */
export function bootOtherSlot(step: HostStep): void {
  const { host, out } = step;
  if (host.power !== "up" || host.running === null) return;
  const slot = otherSlot(host.running);
  applySlotFlags(host.slots, prioritize(host.slots, slot));
  out.facts.push({ kind: "host.slot-chosen", slot, version: host.slots[slot].version ?? "" });
  out.facts.push({ kind: "update.slots", running: host.running, slots: viewSlots(host.slots) });
  shutDown(step, "reboot", REBOOT_REASONS.rollback.write({}));
}

/** A planned reboot: by the host's own method unless another one is given, and with its checkpoints. */
export function reboot(
  step: HostStep,
  reason: string,
  method = step.host.config.reboot?.method,
): void {
  const { host } = step;
  if (host.power !== "up" || host.halting !== null) return;
  if (method !== undefined && (method !== "reboot" || host.config.reboot !== undefined)) {
    host.rebootMethod = method;
    reportUnkept(step);
  }
  shutDown(step, "reboot", reason);
}

/** `systemctl reboot` or `systemctl poweroff`: stops all units in order first. */
export function shutDown(step: HostStep, end: "reboot" | "power-off", reason: string): void {
  if (step.host.power !== "up" || step.host.halting !== null) return;
  beginHalt(step, end, reason);
  stepSystemd(step, { kind: "shutdown" });
}

function beginHalt(step: HostStep, end: "reboot" | "power-off", reason: string): void {
  step.host.halting = end;
  const kind = end === "reboot" ? "host.rebooting" : "host.powering-off";
  step.out.facts.push({ kind, reason, ...shortcutOf(step.host) });
}

/**
 * `FailureAction=` and similar settings. With `-force` no unit is stopped first; with `-immediate`
 * the disks are not synced either.
 */
export function actOnHost(step: HostStep, { action, unit, by }: HostAction): void {
  if (step.host.power !== "up") return;
  const [word = "", how = ""] = action.split("-");
  const end = word === "reboot" ? "reboot" : "power-off";
  const reason = REBOOT_REASONS.action.write({ on: by.slice(0, -"Action".length), action, unit });
  if (how === "") {
    shutDown(step, end, reason);
    return;
  }
  beginHalt(step, end, reason);
  stopMember(step, how === "immediate" ? 0 : Number.MAX_SAFE_INTEGER);
  goDown(step, end);
}

/** Ends everything at once. The state partition may be lost too, as if the host was installed again. */
export function powerLoss(
  step: HostStep,
  {
    survivingWrites,
    survivingStores = 0,
    diskLost: lost,
  }: HostStimulus & { readonly kind: "power-loss" },
): void {
  const { host } = step;
  if (host.power !== "off") {
    stopMember(step, survivingWrites);
    goDown(step, "power-loss", survivingStores);
  }
  if (host.rebootMethod !== undefined) delete host.rebootMethod;
  if (!lost) return;
  host.checkpoints?.clear();
  delete host.stores;
  host.member = null;
  delete host.etcdSetup;
  if (host.etcdContainer !== undefined) delete host.etcdContainer;
  host.files.clear();
  host.systemd = newSystemd(host.config);
  host.update = newUpdateEngine(host.config);
  const containers = newContainers(host.config);
  if (containers !== undefined) host.containers = containers;
  const agent = newAgent(host.config);
  if (agent !== undefined) host.agent = agent;
}
