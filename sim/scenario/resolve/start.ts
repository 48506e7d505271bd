import { type NodeIndex, SECOND } from "../../../core/kernel/index.js";
import { runsEtcd } from "../runs-etcd.js";
import type { Scenario } from "../scenario.js";
import type { RawScenario } from "../schema/schema.js";
import type { HostSpec } from "../spec/host.js";
import type { HostStart, RawStart, SlotStart, StartSpec } from "../spec/start.js";
import type { Path, SourceDocument } from "../yaml/document.js";
import { lockGroupOf, lockGroups } from "./lock-groups.js";
import type { Names } from "./names.js";

type RawHost = RawStart["hosts"][string];

/** Reports a value of `start` that contradicts the scenario or another value. */
type Refuse = (path: Path, found: string, expected: string, advice: string) => void;

/** Resolves the section `start`. `maxHolders` is the size of the reboot locks. */
export function resolveStart(
  source: SourceDocument,
  raw: RawScenario,
  names: Names,
  maxHolders: number,
): Pick<Scenario, "start"> {
  const { start } = raw;
  if (start === undefined) return {};
  const refuse: Refuse = (path, ...words) =>
    source.report(["start", ...path], "E_SCENARIO_VALUE", ...words);
  const down = names.hostList(["start", "down"], start.down);
  const hosts = resolveHosts(start, names, refuse);
  const running = (path: Path, name: string): NodeIndex => {
    const host = names.host(["start", ...path], name);
    const isOff = down.includes(host) || names.hosts[host]?.present === false;
    if (isOff && names.hosts[host]?.name === name) {
      refuse(path, `${name}, which is down`, "a host that runs", "Name another host.");
    }
    return host;
  };
  const leaders = start.leader.map((name, i) => {
    const host = running(["leader", i], name);
    const spec = names.hosts[host];
    const isStopped = hosts.some((each) => each.host === host && each.isEtcdStopped);
    // A script may start etcd in a way that only the run shows, so any mention is enough here.
    const mayRun =
      spec !== undefined &&
      (runsEtcd(spec) || `${spec.cloudConfig}${spec.oemConfig}`.includes("etcd"));
    if (spec?.name === name && (isStopped || !mayRun)) {
      const found = `${name}, on which etcd doesn't run`;
      refuse(["leader", i], found, "a host with an etcd member", "Name another host.");
    }
    return host;
  });
  const units = Object.entries(start.units).flatMap(([written, name]) => {
    const host = running(["units", written], name);
    return names.unitList(["start", "units", written], [written]).map((unit) => ({ unit, host }));
  });
  const isSlow = units.length > 0 || raw.discovery !== undefined || raw.containers !== undefined;
  const locks = resolveLocks(start, names, maxHolders, refuse);
  const warmUp = (isSlow || locks.length > 0 ? 60 : 10) * SECOND + 20 * raw.etcd.election.high;
  return {
    start: {
      warmUp: start.warm_up ?? warmUp,
      leaders,
      down,
      unreachable: names.hostList(["start", "unreachable"], start.unreachable),
      locks,
      units,
      hosts,
    },
  };
}

function resolveLocks(
  start: RawStart,
  names: Names,
  max: number,
  refuse: Refuse,
): StartSpec["locks"] {
  const locks = new Map<string, Set<string>>();
  for (const [i, name] of start.lock_holders.entries()) {
    const isId = /^[0-9a-f]{32}$/.test(name);
    const host = isId
      ? names.hosts.find(({ machineId }) => machineId === name)
      : names.hosts[names.host(["start", "lock_holders", i], name)];
    const group = host === undefined ? (lockGroups(names)[0] ?? "") : lockGroupOf(host);
    locks.set(group, (locks.get(group) ?? new Set<string>()).add(host?.machineId ?? name));
  }
  const most = Math.max(0, ...[...locks.values()].map(({ size }) => size));
  if (most > max) {
    const advice = `Write \`reboot: { max_reboots: ${most} }\`.`;
    refuse(["lock_holders"], `${most} holders of one lock`, `at most ${max}`, advice);
  }
  return [...locks].map(([group, holders]) => ({ group, holders: [...holders] }));
}

/** A later entry for the same host replaces an earlier one. */
function resolveHosts(start: RawStart, names: Names, refuse: Refuse): HostStart[] {
  const hosts = new Map<NodeIndex, HostStart>();
  for (const [selector, written] of Object.entries(start.hosts)) {
    const path = ["hosts", selector];
    // One message is enough for a group.
    let isRefused = false;
    const once: Refuse = (below, ...words) => {
      if (!isRefused) refuse([...path, ...below], ...words);
      isRefused = true;
    };
    for (const host of names.hostList(["start", ...path], [selector])) {
      const spec = names.hosts[host];
      if (spec === undefined) continue;
      const slots = resolveSlots(written, spec, once);
      const isEtcdStopped = written.etcd === "stopped";
      hosts.set(host, { host, slots, needsReboot: written.needs_reboot, isEtcdStopped });
    }
  }
  return [...hosts.values()].sort((left, right) => left.host - right.host);
}

function resolveSlots({ slots, staged }: RawHost, host: HostSpec, refuse: Refuse): SlotStart[] {
  if (slots !== undefined && staged !== undefined) {
    refuse(["staged"], "both slots and staged", "one of them", "Write `next: true` for its slot.");
  }
  const waiting = { version: staged, state: "trying", booted: false, next: true } as const;
  const written: NonNullable<RawHost["slots"]> = slots ?? [
    { booted: true, next: false },
    ...(staged === undefined ? [] : [waiting]),
  ];
  const booted = written.filter((slot) => slot.booted).length;
  if (booted !== 1) {
    refuse(["slots"], `${booted} booted slots`, "one", "Write `booted: true` for one slot.");
  }
  const next = written.filter((slot) => slot.next).length;
  if (next > 1) refuse(["slots"], "two slots with next", "at most one", "Remove one of them.");
  return written.map((slot, i): SlotStart => {
    const version = slot.version ?? (slot.booted ? host.osVersion : null);
    const { state = version === null ? "bad" : "good" } = slot;
    if (slot.booted && version !== host.osVersion) {
      const expected = `${host.osVersion}, the os.version of ${host.name}`;
      refuse(["slots", i, "version"], `the booted version ${version}`, expected, "Remove it.");
    }
    if (version === null && state !== "bad") {
      refuse(["slots", i], `an empty slot that is ${state}`, "its version", "Add `version`.");
    }
    if (slot.next && state === "bad") {
      refuse(["slots", i, "next"], "a bad slot that boots next", "another state", "Remove it.");
    }
    const isNext = next === 0 ? slot.booted : slot.next;
    return { name: slot.name ?? null, version, state, isBooted: slot.booted, isNext };
  });
}
