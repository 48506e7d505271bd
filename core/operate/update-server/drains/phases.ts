import type { DrainFact } from "../messages.js";
import type { Drain } from "../state.js";
import type { Step } from "../step.js";

/** Drains change their phase only by facts, so that a version with other rules reads the same cordons from a log. */
export function applyDrainFact({ state, now }: Step, { kind: _, ...told }: DrainFact): void {
  const { host, group, phase } = told;
  const holders = state.rebootGroups.get(group)?.holders;
  const before = state.drains?.get(host);
  if (phase === "over") {
    if (before?.phase !== "freed") holders?.delete(host);
    state.drains?.delete(host);
    if (state.drains?.size === 0) delete state.drains;
    return;
  }
  if (before === undefined) holders?.set(host, now);
  const since = before?.phase === phase ? before.since : now;
  const drain = { askedAt: now, pods: null, ...before, ...told, phase, since };
  if (before === undefined) drain.clearedAt = now;
  if (phase === "draining") delete drain.clearedAt;
  state.drains ??= new Map();
  state.drains.set(host, drain);
}

/** Moves a drain to a phase, or gives it another `detail`. */
export function enter(
  step: Step,
  {
    host,
    group,
    node,
    machineId,
    bootId,
    ownsCordon,
    residents,
    moved,
  }: Omit<DrainFact, "kind" | "phase" | "detail">,
  phase: DrainFact["phase"],
  detail = "",
): void {
  const before = step.state.drains?.get(host);
  const isSame =
    before?.phase === phase && before.detail === detail && before.ownsCordon === ownsCordon;
  if (step.decided !== undefined || isSame) return;
  const kind = "server.drain";
  const fact: DrainFact = {
    kind,
    host,
    group,
    node,
    machineId,
    bootId,
    ownsCordon,
    phase,
    detail,
    ...(residents && { residents }),
    ...(moved && { moved }),
  };
  applyDrainFact(step, fact);
  step.facts.push(fact);
  if (phase === "over" && before?.phase !== "freed")
    step.facts.push({ kind: "fleetlock.released", group, host });
}

export const isBeforeGrant = ({ phase }: Drain): boolean =>
  phase === "cordoning" || phase === "draining" || phase === "drained";

/** Begins to give the node back. A host that had its grant may have rebooted, so its node must prove ready first. */
export function beginReturn(step: Step, drain: Drain, why: string): void {
  if (isBeforeGrant(drain)) enter(step, drain, "cancelled", why);
  else if (drain.phase === "granted") enter(step, drain, "returning");
}

export const UNCORDONED = "somebody else has uncordoned it";
