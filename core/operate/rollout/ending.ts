import { haltCause } from "../../rules/policy/index.js";
import {
  type Context,
  type DriverState,
  type Ending,
  failureOf,
  isObserved,
  isSilent,
  isStuckOut,
  leftBecause,
  standingOf,
} from "./state.js";
import { isWatched } from "./watch.js";

/** Applies the halt rules. At the end, any failed or silent host means that the rollout is not done. */
export function haltedBy(context: Context, isEnd: boolean): Ending | null {
  const { state } = context;
  const failed = state.hosts.filter((host) => failureOf(state, host) !== null);
  const [first] = failed;
  const failure = first === undefined ? null : failureOf(state, first);
  // An early stop leaves no time to repeat a first look that was lost.
  const isCutShort = state.ending?.cause === "interrupted";
  // A way back doesn't wait for hosts that were silent before it began, but it is not done without them.
  const gone = state.hosts.filter(
    (host) =>
      (isSilent(context, host) || (isEnd && !isCutShort && host.status === null)) &&
      (!isObserved(state, host) || isWatched(state, host)),
  );
  const ended = first === undefined ? 0 : failed.length + countDone(state);
  const outcomes = { failed: failed.length, ended, silent: gone.length };
  const cause = haltCause(state.config.policy.halt, outcomes);
  if (cause === null && !isEnd) return null;
  if (first !== undefined && failure !== null && (isEnd || cause !== "silent")) {
    return { outcome: "halted", host: first.name, ...failure };
  }
  const [host] = gone;
  if (host === undefined) return null;
  const isRebooting = host.update.leftBoot === host.status?.bootId;
  const what = isRebooting ? "it did not return from its reboot" : "it does not answer";
  const detail = host.silence === null ? "its step does not end" : `${what}: ${host.silence.error}`;
  return { outcome: "halted", cause: "silent", host: host.name, detail };
}

export function countDone(state: DriverState): number {
  return state.hosts.filter((host) => standingOf(state, host) === "done").length;
}

/** Says why a rollout in which no further host can begin is not done; null if it is, as far as its steps go. */
export function unfinished(context: Context): Ending | null {
  const { state } = context;
  const halted = haltedBy(context, true);
  if (halted !== null) return halted;
  const own = state.hosts.filter((host) => !isObserved(state, host));
  for (const { name: host, node } of own) {
    if (node?.gaveUp != null)
      return { outcome: "halted", cause: "blocked", host, detail: node.gaveUp };
  }
  const out = own.find(isStuckOut);
  if (out !== undefined) {
    const detail = "a command of reboot.after failed, so it is still out of service";
    return { outcome: "halted", cause: "hook", host: out.name, detail };
  }
  const todo = own.filter((host) => standingOf(state, host) === "todo").length;
  if (todo > 0) {
    const detail = `the waves have no place for ${todo} of the hosts`;
    return { outcome: "stopped", cause: "no-wave", host: "", detail };
  }
  const left = own.find((host) => standingOf(state, host) === "left");
  if (left === undefined) {
    const [host] = state.config.unreachable ?? [];
    const detail = "it did not answer at the start, and was left out";
    return host === undefined ? null : { outcome: "stopped", cause: "unreachable", host, detail };
  }
  const about = { host: left.name, detail: leftBecause(state, left) };
  if (state.config.back) return { outcome: "halted", cause: "no-kept-slot", ...about };
  return { outcome: "stopped", cause: left.isAhead ? "newer" : "unsupported", ...about };
}
