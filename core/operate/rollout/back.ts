import { isNewer } from "../../rules/policy/index.js";
import { armedSlot, bootedSlot, type HostStatus, type SlotStatus } from "../status/index.js";
import type { DriverPolicy, RolloutConfig } from "./config.js";
import type { HostLook, Note } from "./events.js";
import { follows } from "./revision.js";

/** The slot that a host ran before its present release, if that can still boot. */
export function keptSlot(status: HostStatus, note: Note | null): SlotStatus | undefined {
  const others = status.slots.filter(({ isBooted, state }) => !isBooted && state !== "bad");
  if (note?.version === status.version && note.from !== bootedSlot(status)?.name) {
    // Flatcar doesn't say the version of the other slot.
    return others.find(({ name, version }) => name === note.from && version !== status.version);
  }
  // Something else has updated the host. A slot that is armed or newer is no way back.
  const armed = armedSlot(status);
  return others.find(
    ({ name, state, version }) =>
      state === "good" &&
      name !== armed?.name &&
      version !== null &&
      isNewer(status.version, version),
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

/** Makes `config` the way back from the last release of the hosts that it may change. Its version is "" if they have none. */
export function wayBackOf(config: RolloutConfig, looks: readonly HostLook[]): RolloutConfig {
  const observed = new Set(config.observed);
  const version = lastRelease(looks.filter(({ reading }) => !observed.has(reading.name)));
  return { ...config, version: version ?? "", back: true };
}

/** Whether it is a way back that keeps promise 5. Those in older logs halted at their first failure. */
export function returnsAll(config: RolloutConfig): boolean {
  return config.back === true && follows(config, "returns-all");
}

/** A way back waits for no wave, period or window, and no host halts it. */
export function policyOfWayBack(config: RolloutConfig): DriverPolicy {
  const { soak: _, ...policy } = config.policy;
  const { silent: _silent, ...onFailures } = policy.halt;
  const halt = returnsAll(config) ? {} : onFailures;
  return { ...policy, waves: [], throttle: null, maxPerPeriod: null, window: null, halt };
}
