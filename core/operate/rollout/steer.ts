import type { Steer } from "./events.js";
import { type Context, type DriverState, isPaused, standingOf, windDown } from "./state.js";

/** What an operator can do now. A rollout that is ending can't be steered. */
export function steeringOf(state: DriverState): Steer["action"][] {
  if (state.stage === "new" || state.ending !== null) return [];
  return [isPaused(state) ? "resume" : "pause", "abort"];
}

/** Obeys an operator. No step is cut off: a host finds out when its next step is derived. */
export function steer(context: Context, { action, author }: Steer): void {
  const { state, now, out } = context;
  if (!steeringOf(state).includes(action)) return;
  out.facts.push({ kind: "rollout.steered", action, author, version: state.config.version });
  if (action === "abort") {
    const detail = `${author} aborted it`;
    windDown(context, { outcome: "stopped", cause: "aborted", host: "", detail });
    return;
  }
  const earlier = (state.pause?.earlier ?? 0) + now - (state.pause?.since ?? now);
  state.pause = { since: action === "pause" ? now : null, earlier };
  state.turnAt = null;
  for (const host of state.hosts) {
    // No host may begin because of a look from before the pause.
    host.survey = null;
    if (host.node !== undefined) host.node.sight = null;
    if (host.dueAt !== null) host.dueAt = now;
    if (standingOf(state, host) === "todo" && host.silence === null) host.waiting = null;
  }
}
