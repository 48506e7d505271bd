import { DROPPED } from "../api/index.js";
import type { CallOwner, TimerName } from "./calls.js";
import { createState } from "./state.js";
import { disarm, forget, type Step } from "./step.js";

/** Owners whose calls last until the process exits. */
const OUTLIVING: ReadonlySet<CallOwner> = new Set(["api", "rpc-server", "rpc-change"]);

/**
 * Cancels all timers except `kept`, and all outstanding calls except those of API clients and other
 * fleetds, and of the connection to the registry.
 */
export function cancelCalls(step: Step, kept?: TimerName): void {
  const { state } = step;
  for (const timer of [...state.timers]) if (timer !== kept) disarm(step, timer);
  if (state.grpc !== null) state.grpc.timerAt = null;
  forget(step, "watch");
  for (const [id, owner] of state.calls) if (!OUTLIVING.has(owner)) state.calls.delete(id);
}

/** Ends the process. Only the used ids are kept, so that late replies are ignored. */
export function exit(step: Step, code: number): void {
  const { state, out } = step;
  cancelCalls(step);
  dropRequests(step);
  stopServer(step);
  const { nextId } = state;
  Object.assign(state, createState(state.config), { nextId });
  out.facts.push({ kind: "fleet.exited", machine: state.config.machineId, code });
  out.effects.push({ kind: "exit", code });
}

/** Closes the connections of API clients that are waiting for a response. */
function dropRequests({ state, out }: Step): void {
  for (const { client } of state.api.values()) {
    out.effects.push({ kind: "http-response", client, response: DROPPED });
  }
  state.api.clear();
}

/** Stops the gRPC server and closes all of its connections. */
export function stopServer(step: Step): void {
  const { grpc, calls } = step.state;
  if (grpc === null || grpc.server === null) return;
  for (const id of grpc.server.calls.keys()) calls.delete(id);
  for (const peer of grpc.server.peers) step.out.effects.push({ kind: "rpc-hangup", peer });
  grpc.server = null;
}
