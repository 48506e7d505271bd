/** Reads the mark back at each checkup, because a mark can succeed without an effect (rauc#1140), and a reboot can use it up. */
import { isNewer } from "../../rules/policy/index.js";
import { armedSlot, bootedSlot, type HostStatus } from "../status/index.js";
import type { Subject } from "./change.js";
import { standingOf } from "./state.js";
import type { Symptom } from "./tracked.js";

/** Null unless a host that is done would lose its release at the next boot. */
export function nextBootSymptom(subject: Subject): Symptom | null {
  const { status } = subject;
  const booted = bootedSlot(status);
  if (booted === undefined || booted.isNext || !isPromised(subject)) return null;
  const next = status.slots.find(({ isNext }) => isNext);
  if (next?.version === status.version || hasUpdateArmed(status)) return null;
  // Not every boot loader tells its order.
  if (next === undefined && booted.state !== "trying" && booted.state !== "bad") return null;
  const starts = next === undefined ? "find no good slot" : `start ${next.version ?? next.name}`;
  const reason = booted.state === "good" ? "first in the boot order" : "marked good";
  const detail = `its next boot would ${starts}, because ${booted.name} is not ${reason}`;
  return { detail, isOwn: true };
}

/** A plain reboot and a way back promise nothing about the hosts that did not need them. */
function isPromised({ state, host, status }: Subject): boolean {
  const { version, back, driver } = state.config;
  if (standingOf(state, host) !== "done") return false;
  if (version !== "" && !back) return true;
  const { note } = host;
  return note?.version === version && (note.driver === driver || note.bootId === status.bootId);
}

/** Somebody may have installed the next release already. Flatcar doesn't say its version. */
function hasUpdateArmed(status: HostStatus): boolean {
  const armed = armedSlot(status);
  if (armed === undefined) return false;
  return armed.version === null ? armed.state === "trying" : isNewer(armed.version, status.version);
}
