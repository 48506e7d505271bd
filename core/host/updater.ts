import {
  copySlots,
  type UpdateEffect,
  type UpdateFact,
  type UpdateStimulus,
  updateEngine,
} from "../models/update/index.js";
import { stepAgent } from "./agent.js";
import { armTimer, type HostStep } from "./context.js";
import { isProven } from "./health.js";
import type { HostState } from "./state.js";
import { slotFailure, type UpdateFailure } from "./trouble-update.js";
import { performUpdate } from "./update-effects.js";

/**
 * Starts update_engine, or the agent of another OS family, with the current partition table and what it has stored.
 */
export function startUpdater(step: HostStep): void {
  const { host } = step;
  if (host.running === null) return;
  host.updateRunning = true;
  stepUpdate(step, {
    kind: "start",
    running: host.running,
    slots: copySlots(host.slots),
    bootId: bootId(step),
  });
}

/** @param why - what the updater logs if this stimulus lets the update fail */
export function stepUpdate(step: HostStep, stimulus: UpdateStimulus, why?: UpdateFailure): void {
  const { host } = step;
  if (!host.updateRunning) return;
  if (host.agent !== undefined) {
    if (why !== undefined) step.out.facts.push({ kind: "update.failed", ...why });
    stepAgent(step, host.agent, stimulus);
    return;
  }
  const effects: UpdateEffect[] = [];
  const facts: UpdateFact[] = [];
  updateEngine.step(host.update, stimulus, step.now, { facts, effects });
  for (const fact of facts)
    step.out.facts.push(fact.kind === "update.failed" ? { ...fact, ...why } : fact);
  for (const effect of effects) performUpdate(step, effect);
}

/** Returns the id of the current boot, by which update_engine tells a reboot from a restart. */
export function bootId({ host }: Pick<HostStep, "host">): string {
  return bootIdOf(host.config.machineId, host.boots);
}

/** Returns the id of a host's boot with this number. */
export function bootIdOf(machineId: string, boot: number): string {
  return `${machineId.slice(0, 24)}${String(boot).padStart(8, "0")}`;
}

/** Delivers the update service's reply, or null after a timeout. */
export function omahaAnswered(
  step: HostStep,
  id: number,
  reply: Extract<UpdateStimulus, { kind: "omaha-reply" }>["reply"] | null,
): void {
  armTimer(step, "host", { kind: "cancel-timer", timer: `omaha:${id}` });
  stepUpdate(step, { kind: "omaha-reply", id, reply: reply ?? { ok: false, status: null } });
}

/** The image is completely written and was read back. */
export function slotWritten(
  step: HostStep,
  stimulus: Extract<UpdateStimulus, { kind: "slot-written" }>,
): void {
  const { host } = step;
  const why = slotFailure(host);
  if (why !== null) {
    const verdict = why.step === "write" ? "bad-root-hash" : "postinst-failed";
    stepUpdate(step, { ...stimulus, verdict }, why);
    return;
  }
  if (host.running !== null && stimulus.verdict === "good") {
    host.slots[host.running === "USR-A" ? "USR-B" : "USR-A"].complete = true;
  }
  stepUpdate(step, stimulus);
}

/**
 * Whether the running slot may be marked good. If not, the slot has no tries left, so the next reset boots
 * the other slot. A slot that was marked good before is not checked again.
 */
export function mayMarkGood(host: HostState): boolean {
  if (!host.config.safeguards.markGoodGate || host.running === null) return true;
  return host.slots[host.running].successful || isProven(host);
}
