import { isNewer } from "../../rules/policy/index.js";
import { armedSlot, bootedSlot, type HostStatus, type SlotStatus } from "../status/index.js";
import type { DriverPolicy, RolloutConfig } from "./config.js";
import type { HostLook, Note } from "./events.js";

/** The last change of a host's release, which plain reboots may have followed. */
export const lastUpdateIn = (note: Note | null): Note["lastUpdate"] =>
  note?.lastUpdate ?? note ?? undefined;

/** What the note of a reboot into the same slot takes over from the note before it. */
export function carriedUpdate(status: HostStatus, old: Note | null): Pick<Note, "lastUpdate"> {
  const last = lastUpdateIn(old);
  if (!last?.version || last.from === "") return {};
  const { phase, version, from, hostAt } = last;
  // A release that was taken back is remembered too, or the next `--back` would go back a second one.
  const isBack = phase === "failed" && from === bootedSlot(status)?.name;
  return isBack || version === status.version
    ? { lastUpdate: { phase, version, from, hostAt } }
    : {};
}

/** A plain reboot into a slot that something else has armed is an update, whose release may be known only afterwards. */
export function bootedUpdate(
  status: HostStatus,
  { version, from, hostAt }: Note,
): Pick<Note, "lastUpdate"> {
  const old = status.slots.find(({ name }) => name === from);
  if (version !== "" || old === undefined) return {};
  if (old.version !== null && !isNewer(status.version, old.version)) return {};
  return { lastUpdate: { phase: "confirmed", version: status.version, from, hostAt } };
}

/** The slot that a host ran before its present release, if that can still boot. */
export function keptSlot(status: HostStatus, note: Note | null): SlotStatus | undefined {
  const others = status.slots.filter(({ isBooted, state }) => !isBooted && state !== "bad");
  const last = lastUpdateIn(note);
  if (last?.version === status.version && last.from !== bootedSlot(status)?.name) {
    // Flatcar doesn't say the version of the other slot.
    return others.find(({ name, version }) => name === last.from && version !== status.version);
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
    const update = lastUpdateIn(note);
    if (update === undefined || status === null || update.version === "") return [];
    // Such a note is left when an update is withdrawn.
    return update.phase === "confirmed" && update.from === bootedSlot(status)?.name ? [] : update;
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

/** Whether it is a way back, which keeps promise 5. */
export function returnsAll(config: RolloutConfig): boolean {
  return config.back === true;
}

/** A way back waits for no wave, period or window, and no host halts it. */
export function policyOfWayBack(config: RolloutConfig): DriverPolicy {
  const { soak: _, ...policy } = config.policy;
  return { ...policy, waves: [], throttle: null, maxPerPeriod: null, window: null, halt: {} };
}
