import { unreachable } from "../kernel/index.js";
import {
  activate,
  applySlotFlags,
  beginInstall,
  clearFlags,
  completeInstall,
  copySlots,
  isArmed,
  markGood,
  otherSlot,
  type SlotName,
  viewSlots,
} from "../models/update/index.js";
import { armTimer, type HostStep } from "./context.js";
import type { SlotCommand } from "./events.js";
import { slotRulesOf } from "./family.js";
import type { InstallFailure } from "./state.js";
import { updateFailure } from "./trouble-update.js";
import { startUpdater, stepUpdate } from "./updater.js";

export const INSTALL_TIMER = "install";
export const STAGED_TIMER = "staged";

const ERRORS: Readonly<Record<InstallFailure, string>> = {
  "damaged-image": "signature verification failed",
  "install-fails": "failed to write the slot: input/output error",
};

/** What update_engine knows of a release that it has not downloaded itself. */
const LOCAL_PAYLOAD = {
  urls: [],
  packageName: "",
  sizeBytes: 0,
  sha256: "",
  isDelta: false,
  disablePayloadBackoff: true,
  maxFailureCountPerUrl: null,
};

/** Part of an installation's time that checking the image takes. */
const CHECK_SHARE = 0.1;

/** Carries out a command, if the host is up. */
export function commandSlots(step: HostStep, command: SlotCommand): void {
  const { host } = step;
  const { running, slots, config } = host;
  if (host.power !== "up" || running === null) return;
  switch (command.do) {
    case "install":
      startInstall(step, running, command);
      return;
    case "mark-good":
      markGood(slots, command.slot, slotRulesOf(config));
      break;
    case "mark-bad":
      applySlotFlags(slots, clearFlags(command.slot));
      break;
    case "activate":
      activate(slots, command.slot, slotRulesOf(config));
      break;
    case "set":
      host.slots = copySlots(command.slots);
      if (command.needsReboot) host.needsReboot = true;
      break;
    default:
      unreachable(command);
  }
  const slot = command.do === "set" ? running : command.slot;
  slotsChanged(step, running, command.do, slot);
  if (command.do === "set" && host.updateRunning) startUpdater(step);
}

/**
 * Cancels an update that waits for its reboot. update_engine forgets it, but leaves its slot first in line, unless
 * `keepsSlot` is set. Hosts without update_engine have only their slots to change.
 */
export function cancelUpdate(step: HostStep, keepsSlot: boolean): void {
  const { power, running, slots, agent, updateRunning } = step.host;
  if (power !== "up" || running === null) return;
  const hasEngine = agent === undefined && updateRunning;
  if (hasEngine) stepUpdate(step, { kind: "reset-status" });
  if ((keepsSlot || !hasEngine) && isArmed(slots, running)) {
    commandSlots(step, { do: "activate", slot: running });
  }
}

function startInstall(
  step: HostStep,
  running: SlotName,
  { version, takes, failure }: SlotCommand & { readonly do: "install" },
): void {
  const { host, out } = step;
  if (host.installer?.running != null) return;
  host.installer = { running: { version, failure }, error: "" };
  out.facts.push({ kind: "update.status", status: "DOWNLOADING", version });
  // A damaged image is refused before anything is written.
  const isRefused = failure === "damaged-image";
  if (!isRefused) {
    beginInstall(host.slots, running, version, slotRulesOf(host.config));
    slotsChanged(step, running, "write", otherSlot(running));
  }
  const delay = Math.ceil(isRefused ? takes * CHECK_SHARE : takes);
  armTimer(step, "host", { kind: "arm-timer", timer: INSTALL_TIMER, delay });
}

/** Ends the installation that is under way. */
export function endInstall(step: HostStep): void {
  const { host, out } = step;
  const { running, installer } = host;
  if (running === null || installer?.running == null) return;
  const { version, failure } = installer.running;
  const why = updateFailure(host, "disk-error", "disk-full", "boot-full", "finalize-fails");
  const trouble = why === null ? "" : why.message || "failed to activate the slot";
  const error = failure === null ? trouble : ERRORS[failure];
  host.installer = { running: null, error };
  if (error === "") {
    completeInstall(host.slots, running, version, slotRulesOf(host.config));
    slotsChanged(step, running, "install", otherSlot(running));
  } else out.facts.push({ kind: "host.install-failed", version, error });
  const status = error === "" ? "UPDATED_NEED_REBOOT" : "IDLE";
  out.facts.push({ kind: "update.status", status, version });
}

/** Records a change, and tells the host's own updater, which keeps a copy of the slots. */
function slotsChanged(step: HostStep, running: SlotName, change: string, slot: SlotName): void {
  const { host, out } = step;
  const version = host.slots[slot].version ?? "";
  out.facts.push({ kind: "host.slot-changed", change, slot, version });
  out.facts.push({ kind: "update.slots", running, slots: viewSlots(host.slots) });
  if (!host.updateRunning) return;
  (host.agent?.state ?? host.update).slots = copySlots(host.slots);
  if (host.agent !== undefined || (host.update.stage !== "none" && change !== "set")) return;
  const other = host.slots[otherSlot(running)];
  // Until the running slot is marked good the old one is next, but that is no update.
  const isStaged = isArmed(host.slots, running) && host.slots[running].successful;
  host.update.status = isStaged ? "UPDATED_NEED_REBOOT" : "IDLE";
  host.update.manifest = isStaged ? { ...LOCAL_PAYLOAD, version: other.version ?? "" } : null;
  // In a step of its own, because locksmithd may reboot the host at once.
  if (change === "install" || change === "set") {
    armTimer(step, "host", { kind: "arm-timer", timer: STAGED_TIMER, delay: 0 });
  }
}

/** Tells locksmithd of a release that waits for its reboot. */
export function signalStaged({ host, inbox }: HostStep): void {
  const { status } = host.update;
  if (status !== "UPDATED_NEED_REBOOT") return;
  inbox.push({ to: "locksmith", stimulus: { kind: "update-status", status } });
}
