import { type Micros, SECOND } from "../../core/kernel/index.js";
import { readDuration, writeDuration } from "./values/quantity.js";

/** etcd has a leader and the programs are at work by then. */
const BEGIN: Micros = 8 * SECOND;

/** Least time without faults at the end: for TCP's backoff after the longest partition, and then for a lease to expire. */
const CALM: Micros = 30 * SECOND;

/** The part of a run in which programs are disturbed. */
export function troubledTime(duration: Micros): { readonly from: Micros; readonly until: Micros } {
  const calm = Math.min(Math.max(CALM, duration / 4), duration / 2);
  return { from: Math.min(BEGIN, Math.floor(duration / 8)), until: Math.floor(duration - calm) };
}

/**
 * Returns the default faults of a cluster with programs, as the value of a scenario's `faults`. Outages may be longer than
 * usual leases and deadlines. Clocks do not drift, because correct users of leases rely on their rate.
 *
 * @param units - the units of the programs.
 * @param hasEtcd - false leaves out the faults that need a member
 * @param hosts - by default, those of `app.service` are the group `app`
 * @param containers - those of the hosts that run one
 */
export function programFaults(
  duration: Micros,
  units: readonly string[],
  hasEtcd = true,
  hosts: readonly string[] = units.map((unit) => unit.replace(/\.service$/, "")),
  containers: readonly string[] = [],
): Readonly<Record<string, unknown>> {
  // A glob makes a kill or a stop look for a host on which the unit runs.
  const running = units.map((unit) => `${unit}*`);
  const members = ["leader", "follower"];
  const { from, until } = troubledTime(duration);
  const ofEtcd = {
    "slow-disk": { count: 1, for: "1s..15s", delay: "10ms..800ms", aim: members },
    "isolate-member": { count: "1..2", for: "3s..20s", aim: members },
    "break-watches": { count: "1..2", for: "1s..10s", compact: "40%", again: "40%", hosts },
    "kill-after-write": {
      count: "1..2",
      for: "3s..20s",
      hosts,
      units,
      writes: "1..3",
      restart: "50%",
    },
  };
  const atCall = {
    count: "3..5",
    for: "8s..20s",
    hosts,
    units: running,
    visit: [1, 1, 1, 2, 3],
    times: "2..5",
    restart: "25%",
  };
  return {
    budget: {
      from: writeDuration(from),
      until: writeDuration(until),
      keep: "nothing",
      hosts_at_once: 3,
      swarm: true,
      optional: true,
      partition: { count: "1..2", for: "1s..20s", one_way: "20%" },
      link: { count: "1..2", for: "1s..20s", loss: "0%..50%", delay: "0..800ms" },
      // Half of them take the power from a member, and half from the host of a program.
      crash: {
        count: "1..3",
        for: "1s..10s",
        hosts,
        ...(hasEtcd ? { aim: [...members, "any", "any"] } : {}),
      },
      "kill-process": {
        count: "1..3",
        for: "1ms..2s",
        units: hasEtcd ? ["etcd2.service*", ...running] : running,
      },
      "stop-unit": { count: "1..2", for: "1s..10s", units: running },
      pause: { count: "1..2", for: "500ms..15s", hosts },
      "clock-step": { count: "1..2", for: "5s..20s", by: "-30s..30s", hosts },
      "reset-connections": { count: "1..2", for: "1ms..3s" },
      "lose-replies": { count: "1..2", for: "1s..12s", reset: "50%", hosts, draw: "0..9999" },
      "delay-writes": { count: "1..2", for: "1s..12s", hosts, draw: "0..9999" },
      ...(hasEtcd ? ofEtcd : {}),
      "kill-at-call": atCall,
      "crash-at-call": atCall,
      "stall-syncs": { count: "1..3", for: "500ms..15s", hosts, crash: "40%" },
      ...(containers.length > 0 && {
        "recreate-container": { count: "2..4", for: "1s..5s", hosts: containers, units: running },
      }),
    },
  };
}

/** Returns the `faults` of a run of 70 s with a user's kinds of faults, by default at the usual times. */
export function ownBudget(kinds: object): Readonly<Record<string, unknown>> {
  return { budget: { from: writeDuration(BEGIN), until: "40s", keep: "nothing", ...kinds } };
}

/** Moves a budget behind a slow first start. A plan keeps its times, because reports print those. */
export function afterStart(faults: unknown, start: Micros): unknown {
  const { budget } = Object(faults);
  if (start === 0 || budget === undefined) return faults;
  const later = (given: unknown): unknown => {
    const time = readDuration(String(given));
    return time === null ? given : writeDuration(start + time);
  };
  return {
    ...Object(faults),
    budget: { ...budget, from: later(budget.from ?? "0s"), until: later(budget.until) },
  };
}
