import type { HostSpec, Scenario } from "../../sim/scenario/index.js";

/** What a scenario is mostly about. Scenarios of different areas rarely find the same bugs. */
export type Area = "fleet" | "etcd" | "update" | "systemd";

/** What decides when a scenario has its turn. */
export interface Turns {
  readonly area: Area;
  /** Whether it changes a scenario that comes before it, and so covers much of the same ground. */
  readonly isVariant: boolean;
  /** Its share of the time, compared to others. */
  readonly share: number;
  /** Real time for one run: an estimate at first, then as measured. */
  costMs: number;
  spentMs: number;
  hasBegun: boolean;
}

/** How much more time scenarios get whose seeds draw other faults, requests or commands. */
const RANDOM_SHARE = 5;

/** Seeds of a scenario without random parts differ only in latencies and boot times, so a few are enough. */
export function shareOf({ faults, clients, operators = [] }: Scenario): number {
  const asks = clients.some(({ does }) => does.kind !== "watches");
  const isRandom = faults.kind === "budget" || asks || operators.length > 0;
  return isRandom ? RANDOM_SHARE : 1;
}

const runs = (unit: string) => (host: HostSpec) =>
  host.cloudConfig.includes(unit) || host.ignition?.presets[unit] === true;

/** The programs whose bugs a scenario can find are those that it runs, and mostly the one that uses the others. */
export function areaOf({ hosts, update, clients }: Scenario): Area {
  if (hosts.some(runs("fleet.service"))) return "fleet";
  if (update !== null) return "update";
  return clients.length > 0 ||
    hosts.some(runs("etcd2.service")) ||
    hosts.some(runs("etcd-member.service"))
    ? "etcd"
    : "systemd";
}

/** Measured on two slow cores, in ms. What matters is how scenarios compare. */
const COST = { run: 20, member: 80, heartbeat: 0.01, fleet: 200, client: 40 };

/** Estimates the real time of a run, to order scenarios before any has run. */
export function estimatedMs({ duration, hosts, clients, etcd }: Scenario): number {
  const members = hosts.filter((host) => host.member && runs("etcd2.service")(host)).length;
  return (
    COST.run +
    // Hosts that only wait for updates have little to do, however long a run is.
    Math.sqrt((hosts.length * duration) / 1_000_000) / 2 +
    (members > 0 ? COST.member : 0) +
    (COST.heartbeat * members * duration) / etcd.heartbeat +
    (hosts.some(runs("fleet.service")) ? COST.fleet : 0) +
    COST.client * clients.length
  );
}

/**
 * Returns the scenario that is next, of those with more seeds; null if there is none. At first each one runs once, variants
 * last: the cheapest of the area that has had the least time. Then it is the one whose next run ends first if each has its
 * share of the time.
 */
export function nextTurn<T extends Turns>(
  tracks: readonly T[],
  hasMore: (track: T) => boolean,
): T | null {
  const spent = new Map<Area, number>();
  for (const { area, spentMs } of tracks) spent.set(area, (spent.get(area) ?? 0) + spentMs);
  const rankOf = ({ hasBegun, isVariant, area, costMs, spentMs, share }: T): readonly number[] => {
    const end = (spentMs + costMs) / share;
    if (hasBegun) return [2, 0, end];
    return [isVariant ? 1 : 0, spent.get(area) ?? 0, end];
  };
  let best: T | null = null;
  let least: readonly number[] = [];
  for (const track of tracks.filter(hasMore)) {
    const rank = rankOf(track);
    if (best === null || isLess(rank, least)) [best, least] = [track, rank];
  }
  return best;
}

function isLess(left: readonly number[], right: readonly number[]): boolean {
  const at = left.findIndex((value, i) => value !== right[i]);
  return at >= 0 && (left[at] ?? 0) < (right[at] ?? 0);
}
