import type { UpdateStatus } from "../engine-state.js";
import { applySlotFlags, type SlotFlagsChange, type SlotName, viewSlots } from "../slots.js";
import type {
  CommandError,
  UpdaterEffect,
  UpdaterFact,
  UpdaterOut,
  UpdaterState,
  UpdaterTask,
} from "./updater-state.js";

/**
 * Reports the status in update_engine's words, so that the same programs and reports can follow it.
 */
export function setStatus(
  state: UpdaterState,
  running: SlotName,
  status: UpdateStatus,
  out: UpdaterOut,
): void {
  const version = (status === "IDLE" ? state.slots[running].version : state.target) ?? "";
  if (state.status === status && state.announced === version) return;
  state.status = status;
  state.announced = version;
  out.facts.push({ kind: "update.status", status, version });
  out.effects.push({ kind: "status-signal", status, version });
}

export function slotsFact(state: UpdaterState, running: SlotName): UpdaterFact {
  return { kind: "update.slots", running, slots: viewSlots(state.slots) };
}

/** One atomic write of the partition table. */
export function writeFlags(
  state: UpdaterState,
  reason: Extract<UpdaterEffect, { kind: "slot-flags" }>["reason"],
  changes: readonly SlotFlagsChange[],
  out: UpdaterOut,
): void {
  applySlotFlags(state.slots, changes);
  out.effects.push({ kind: "slot-flags", reason, changes });
}

/** Returns the id for the next request, download or write. */
export function nextId(state: UpdaterState): number {
  const id = state.nextId;
  state.nextId = id + 1;
  return id;
}

export function endTask(
  state: UpdaterState,
  { command, answer }: UpdaterTask,
  error: CommandError | null,
  out: UpdaterOut,
): void {
  state.task = null;
  if (answer !== null) out.effects.push({ kind: "command-result", id: answer, error });
  if (error !== null) out.facts.push({ kind: "bottlerocket.failed", command, error });
}
