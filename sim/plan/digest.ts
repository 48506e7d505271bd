import { createGenerator, type Micros, nextUint32 } from "../../core/kernel/index.js";
import { previousPeriod, zoneOf } from "../../core/models/update/index.js";
import type { Aftermath, Trouble } from "../../core/operate/plan/index.js";
import type { HostWait, SampledRollout } from "./course.js";
import { epochOf, windowOf } from "./reboots.js";
import { hasMemberDown, PUBLISHED_AT, type RolloutPlan } from "./rollout-plan.js";

/** What is asked of each future. */
export interface Questions {
  /** How long a bad release stays unnoticed after the first host runs it. */
  readonly foundAfter: Micros;
  /** Hosts also fail by themselves; null if they don't. */
  readonly failures: Failures | null;
}

/** How often a host fails by itself, on average, and how long it is then away. */
export interface Failures {
  readonly every: Micros;
  readonly repair: Micros;
}

/** The answers of one future: numbers only, so that it can be one of thousands. Infinity: not within the horizon. */
export interface Digest {
  readonly half: Micros;
  /** When the last host that gets there runs the release. */
  readonly all: Micros;
  /** Hosts that don't run the release at the horizon. */
  readonly missing: number;
  /** Hosts on which the update failed. */
  readonly failed: number;
  readonly isHalted: boolean;
  readonly troubles: readonly Omit<Trouble, "ppm">[];
  /** Workloads that were without a ready pod for some time. */
  readonly interrupted?: readonly string[] | undefined;
  readonly aftermath?: Aftermath | undefined;
  /** Reboot windows in which hosts went down, and hosts that did after one had closed. */
  readonly windows: number;
  readonly rebootsOutside: number;
  readonly badRunning: number;
  readonly badInstalled: number;
  /** Hosts that are away at the same time, in all and by the number of the zone. */
  readonly away: number;
  readonly awayInZones: readonly number[];
  /** The names of the protected groups of which no host was in service for some time. */
  readonly groupsDown: readonly string[];
  /** Members that could fail in addition at the worst moment, and how long it is none or less. */
  readonly margin: number;
  readonly marginZero: Micros;
  /** When the quorum is first lost, and the numbers of the hosts whose members are down then. */
  readonly quorumLoss?: { readonly at: Micros; readonly hosts: readonly number[] } | undefined;
  readonly waited: ReadonlyMap<HostWait, Micros>;
  /** Percentiles of the hosts' times. */
  readonly granted: Float64Array;
  readonly installed: Float64Array;
  readonly running: Float64Array;
}

/** Returns the zones of a plan in the order in which they first occur. */
export function zonesOf({ hosts }: RolloutPlan): readonly string[] {
  return [...new Set(hosts.flatMap(({ zone }) => zone ?? []))];
}

/** @param needing - the hosts that need the release */
export function digestOf(
  plan: RolloutPlan,
  needing: readonly number[],
  future: SampledRollout,
  seed: number,
  questions: Questions,
): Digest {
  const sortedTimes = (times: Float64Array): Float64Array => {
    const sorted = new Float64Array(needing.length);
    for (let i = 0; i < needing.length; i++) sorted[i] = times[needing[i] as number] as number;
    return sorted.sort();
  };
  const granted = sortedTimes(future.granted);
  const installed = sortedTimes(future.installed);
  const down = sortedTimes(future.down);
  const up = sortedTimes(future.up);
  const back = future.back === future.up ? up : sortedTimes(future.back);
  const dead = plan.hosts.filter(({ isDown }) => isDown);
  const there = countUntil(up, Number.MAX_VALUE);
  // Nobody finds a release that no host runs.
  const found = there === 0 ? -1 : (up[0] as number) + questions.foundAfter;
  const badRunning = countUntil(up, found);
  return {
    half: up[Math.ceil(up.length / 2) - 1] ?? 0,
    all: up[there - 1] ?? 0,
    missing: up.length - there,
    failed: future.failed,
    isHalted: future.isHalted,
    troubles: future.troubles,
    interrupted: future.interrupted,
    aftermath: future.aftermath,
    ...windowsOf(plan, down),
    badRunning,
    badInstalled: Math.max(0, countUntil(installed, found) - badRunning),
    away: dead.length + mostAway(down, back),
    awayInZones: zonesOf(plan).map((zone) => {
      const inside = needing.filter((host) => plan.hosts[host]?.zone === zone);
      const of = (times: Float64Array) =>
        Float64Array.from(inside, (host) => times[host] as number).sort();
      const before = dead.filter((host) => host.zone === zone).length;
      return before + mostAway(of(future.down), of(future.back));
    }),
    groupsDown: (plan.protectedGroups ?? [])
      .filter(({ hosts }) => isWhollyDown(plan, hosts, future))
      .map(({ name }) => name),
    ...quorumOf(plan, future, seed, questions.failures),
    waited: future.waited,
    granted: percentilesOf(granted),
    installed: percentilesOf(installed),
    running: percentilesOf(up),
  };
}

/** Whether the last living host of a group goes down before the first one is back. */
function isWhollyDown(
  plan: RolloutPlan,
  hosts: readonly number[],
  { down, back }: SampledRollout,
): boolean {
  let lastDown = Number.NEGATIVE_INFINITY;
  let firstBack = Number.POSITIVE_INFINITY;
  for (const host of hosts) {
    if (plan.hosts[host]?.isDown) continue;
    lastDown = Math.max(lastDown, down[host] as number);
    firstBack = Math.min(firstBack, back[host] as number);
  }
  return Number.isFinite(lastDown) && lastDown < firstBack;
}

/** Returns how many sorted times are at most `limit`. */
function countUntil(times: Float64Array, limit: number): number {
  let low = 0;
  let high = times.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((times[middle] as number) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

function percentilesOf(times: Float64Array): Float64Array {
  return Float64Array.from(
    { length: 101 },
    (_, percent) => times[Math.max(0, Math.ceil((percent / 100) * times.length) - 1)] ?? 0,
  );
}

/** @param down, up - sorted */
function mostAway(down: Float64Array, up: Float64Array): number {
  let back = 0;
  let most = 0;
  for (let gone = 0; gone < down.length; gone++) {
    const now = down[gone] as number;
    if (now === Number.POSITIVE_INFINITY) break;
    while ((up[back] as number) <= now) back++;
    most = Math.max(most, gone + 1 - back);
  }
  return most;
}

/** Counts the windows in which hosts go down, and the hosts that go down after one has closed. */
function windowsOf(
  plan: RolloutPlan,
  down: Float64Array,
): { readonly windows: number; readonly rebootsOutside: number } {
  const window = windowOf(plan);
  let windows = 0;
  let rebootsOutside = 0;
  if (window === null) return { windows, rebootsOutside };
  const zone = zoneOf(plan.reboots.zone);
  const start = epochOf(plan) + PUBLISHED_AT;
  let opened = Number.NEGATIVE_INFINITY;
  let closes = Number.NEGATIVE_INFINITY;
  for (const at of down) {
    if (at === Number.POSITIVE_INFINITY) break;
    if (at <= closes) continue;
    const period = previousPeriod(window, start + at, zone);
    if (period.start !== opened) windows++;
    opened = period.start;
    closes = opened - start + period.lengthNs / 1_000;
    if (at > closes) rebootsOutside++;
  }
  return { windows, rebootsOutside };
}

/** A member that goes or comes back. */
interface Change {
  readonly member: number;
  readonly at: Micros;
  readonly by: 1 | -1;
}

function quorumOf(
  plan: RolloutPlan,
  { back, down }: SampledRollout,
  seed: number,
  failures: Failures | null,
): Pick<Digest, "margin" | "marginZero" | "quorumLoss"> {
  const members = plan.hosts.flatMap(({ isMember }, host) => (isMember ? [host] : []));
  const changes: Change[] = [];
  let first = Number.POSITIVE_INFINITY;
  let last = 0;
  members.forEach((host, member) => {
    const from = down[host] as number;
    const to = back[host] as number;
    if (from === Number.POSITIVE_INFINITY || plan.drains?.restarts === "kubelet") return;
    changes.push({ member, at: from, by: -1 });
    if (to !== Number.POSITIVE_INFINITY) changes.push({ member, at: to, by: 1 });
    first = Math.min(first, from);
    last = Math.max(last, to === Number.POSITIVE_INFINITY ? from : to);
  });
  const isDown = plan.hosts.map(hasMemberDown);
  members.forEach((host, member) => {
    if (isDown[host]) changes.push({ member, at: Math.min(first, last), by: -1 });
  });
  const spare = Math.ceil(members.length / 2) - 1;
  if (failures !== null) {
    const generator = createGenerator(seed, "plan/failures");
    for (let member = 0; member < members.length; member++) {
      let at = first - failures.repair;
      for (;;) {
        // Failures are independent of each other, so the times between them have an exponential distribution.
        const share = (nextUint32(generator) + 1) / 0x1_0000_0000;
        at += Math.ceil(-Math.log(share) * failures.every);
        if (!(at < last)) break;
        changes.push({ member, at, by: -1 }, { member, at: at + failures.repair, by: 1 });
        at += failures.repair;
      }
    }
  }
  changes.sort((a, b) => a.at - b.at || b.by - a.by);
  let margin = spare;
  let least = spare;
  let marginZero = 0;
  let quorumLoss: Digest["quorumLoss"];
  // A member may fail during its own reboot.
  const gone = new Uint8Array(members.length);
  changes.forEach(({ at, by, member }, i) => {
    const before = gone[member] as number;
    gone[member] = before - by;
    if (before === 0) margin--;
    else if (before === 1 && by === 1) margin++;
    least = Math.min(least, margin);
    if (margin < 0) quorumLoss ??= { at, hosts: members.filter((_, each) => gone[each]) };
    const next = changes[i + 1]?.at ?? at;
    if (margin <= 0) marginZero += next - at;
  });
  return { margin: least, marginZero, quorumLoss };
}
