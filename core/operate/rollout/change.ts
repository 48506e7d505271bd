import type { HostStatus } from "../status/index.js";
import type { Note, Step } from "./events.js";
import type { Context } from "./state.js";
import type { Tracked } from "./tracked.js";

/** A host with a fresh status, while its next step is derived. */
export interface Subject extends Context {
  readonly host: Tracked;
  readonly status: HostStatus;
}

export function change(
  subject: Subject,
  step: Step,
  before: Note | null,
  after: Note | null,
): void {
  const { state, out, host, status, now } = subject;
  const { name } = host;
  host.pending = step.kind;
  host.isChanged = true;
  host.survey = null;
  state.survey = null;
  host.waiting = null;
  if (host.node !== undefined) host.node.sight = null;
  if (step.kind === "install" || step.kind === "reboot") host.update.stepAt = now;
  if (step.kind === "reboot") host.update.leftBoot = status.bootId;
  const version = (after ?? before)?.version ?? "";
  const slot = "slot" in step ? step.slot : "";
  out.facts.push({ kind: "rollout.step", host: name, step: step.kind, version, slot });
  const { driver } = state.config;
  out.effects.push({
    kind: "change",
    host: name,
    driver,
    bootId: status.bootId,
    step,
    before,
    after,
  });
}
