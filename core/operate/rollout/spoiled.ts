/**
 * A command of `before` may itself make a gate fail, as Ceph's `noout` does `ceph health`. Such a gate is spoiled. That alone is
 * no mistake, because a service that `before` stops runs again after the boot.
 */
import { hashState } from "../../kernel/index.js";
import { change, type Subject } from "./change.js";
import { type Gate, gatesOf } from "./config.js";
import type { Note } from "./events.js";
import type { DriverState } from "./state.js";
import type { Tracked } from "./tracked.js";

/** Names a gate in a note. Its text may hold a password, and its place changes when the policy is edited. */
export const keyOf = (gate: Gate): string => hashState(Object.values(gate).sort());

/** Asks each gate between `before` and the reboot, and notes those that fail. Returns true when that is over. */
export function areGatesProbed(subject: Subject, note: Note): boolean {
  const { state, host, out } = subject;
  const { policy, acceptsUnhealthy } = state.config;
  const gates = gatesOf(policy, host.name);
  const { hooks } = host.update;
  if (hooks === null || hooks.done === 0 || gates.length === 0) return true;
  if (hooks.probe === undefined && (acceptsUnhealthy || host.health?.outage != null)) return true;
  hooks.probe ??= { left: gates, failed: [], isAsking: false };
  const {
    left: [gate],
    failed,
  } = hooks.probe;
  if (gate !== undefined) {
    hooks.probe.isAsking = true;
    host.pending = "check";
    out.effects.push({ kind: "check", host: host.name, gate });
    return false;
  }
  if (failed.every((key) => note.spoiled?.includes(key))) return true;
  change(subject, { kind: "note" }, note, { ...note, spoiled: [...failed] });
  return false;
}

export function isSpoiled({ note }: Tracked, gate: Gate): boolean {
  return note?.isOut === true && note.spoiled?.includes(keyOf(gate)) === true;
}

/** Another host that awaits its reboot, and whose `before` may have spoiled this gate for the whole cluster. */
export function spoilerOf(state: DriverState, host: Tracked, gate: Gate): Tracked | undefined {
  if (gate.kind === "unit" || gate.kind === "port") return undefined;
  if (state.config.policy.before === undefined) return undefined;
  return state.hosts.find((other) => {
    const { name, note, status, update } = other;
    if (name === host.name || !note?.isOut || note.bootId !== status?.bootId) return false;
    const isUnprobed = note.phase === "installed" && update.hooks?.probe?.left.length !== 0;
    return isUnprobed || isSpoiled(other, gate);
  });
}
