import { isNewer } from "../policy/index.js";
import { bootedSlot, type HostStatus, type SlotStatus } from "../status/index.js";
import type { DriverPolicy } from "./config.js";
import type { HostLook, Note } from "./events.js";

/** The slot that a host ran before its present release, if that can still boot. */
export function keptSlot(status: HostStatus, note: Note | null): SlotStatus | undefined {
  const others = status.slots.filter(({ isBooted, state }) => !isBooted && state !== "bad");
  if (note?.version === status.version && note.from !== bootedSlot(status)?.name) {
    // Flatcar doesn't say the version of the other slot.
    return others.find(({ name, version }) => name === note.from && version !== status.version);
  }
  // Something else has updated the host. A slot that is armed or newer is no way back.
  return others.find(
    ({ state, isNext, version }) =>
      state === "good" && !isNext && version !== null && isNewer(status.version, version),
  );
}

/**
 * The release that `--back` takes back: that of the last update on any host, or else the newest with a kept slot. It
 * stays the same while hosts go back, so that the command can be repeated. Null if there is none.
 */
export function lastRelease(looks: readonly HostLook[]): string | null {
  const updates = looks.flatMap(({ note, reading: { status } }) => {
    if (note === null || status === null || note.version === "") return [];
    // Such a note is left when an update is withdrawn.
    return note.phase === "confirmed" && note.from === bootedSlot(status)?.name ? [] : note;
  });
  const [last] = updates.sort((left, right) => right.hostAt - left.hostAt);
  if (last !== undefined) return last.version;
  const versions = looks.flatMap(({ note, reading: { status } }) =>
    status !== null && keptSlot(status, note) !== undefined ? status.version : [],
  );
  return versions.find((each) => !versions.some((other) => isNewer(other, each))) ?? null;
}

/** A way back waits for no wave, period or window, and a silent host doesn't halt it. */
export function policyOfWayBack({ soak: _, ...policy }: DriverPolicy): DriverPolicy {
  const { silent: _silent, ...halt } = policy.halt;
  return { ...policy, waves: [], throttle: null, maxPerPeriod: null, window: null, halt };
}
