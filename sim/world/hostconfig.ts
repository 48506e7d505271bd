import { type HostConfig, type HostDefect, isAgentless } from "../../core/host/index.js";
import { interned, type Micros } from "../../core/kernel/index.js";
import { parseCloudConfig } from "../../core/models/cloudconfig/index.js";
import {
  compareNebraskaVersions,
  parseGoDuration,
  zincati,
} from "../../core/models/update/index.js";
import type { Defect, HostSpec, Scenario, Span } from "../scenario/index.js";
import { defectsOf, isAtLeast, START, updateGroupOf } from "../scenario/index.js";
import { imageOf } from "./registry.js";

/**
 * Converts a host of a scenario to the configuration of the host machine. etcd rejects membership
 * changes that endanger the quorum by default since 3.1 (its NEWS file).
 *
 * @param trace - record raft's events as facts
 */
export function hostConfig(
  scenario: Scenario,
  host: HostSpec,
  seed: number,
  trace = false,
): HostConfig {
  const { safeguards, etcd, fleet, update } = scenario;
  const checks = update?.checks ?? { first: { low: 0, high: 0 }, every: { low: 0, high: 0 } };
  return {
    index: host.index,
    name: host.name,
    machineId: interned(host.machineId),
    address: host.address,
    osVersion: host.osVersion,
    cloudConfig: host.cloudConfig,
    ...(host.oemConfig === undefined ? {} : { oemConfig: host.oemConfig }),
    ...(host.onlyUnit === undefined ? {} : { onlyUnit: host.onlyUnit }),
    ...(host.ignition === undefined ? {} : { ignition: host.ignition }),
    metadata: host.metadata,
    directory: peersOf(scenario).directory,
    ...(host.ignition === undefined ? {} : { names: peersOf(scenario).names }),
    updateNode: update?.node ?? null,
    discoveryNode: scenario.discovery?.node ?? null,
    etcd: {
      heartbeat: etcd.heartbeat,
      election: etcd.election,
      snapshotCount: etcd.snapshotCount,
      ...(etcd.catchUpEntries === undefined ? {} : { catchUpEntries: etcd.catchUpEntries }),
      preVote: safeguards.preVote,
      checkQuorum: safeguards.checkQuorum,
      strictReconfigCheck: isAtLeast(etcd.version, 3, 1),
      ...(isAtLeast(etcd.version, 3, 1) ? {} : { stopsWithoutHandover: true }),
      ...etcdReleaseOf(scenario),
      bugs: {
        voteNotPersisted: scenario.bugs.includes("raft-vote-not-persisted"),
        ackBeforeSync: scenario.bugs.includes("etcd-14370"),
        staleReads: scenario.bugs.includes("etcd-stale-read"),
      },
      trace,
    },
    fleet: {
      agentTtl: agentTtlOf(scenario),
      ...(safeguards.agentTtl > 0 ? { keepsTtl: true } : {}),
      engineReconcile: fleet.engineReconcile,
      etcdRequestTimeout: fleet.etcdRequestTimeout,
      enableGrpc: fleet.enableGrpc,
      profile: safeguards.fleetProfile,
    },
    update: {
      track: host.updateGroup,
      firstCheck: range(checks.first),
      period: range(checks.every),
    },
    ...timeZoneOf(scenario, host),
    ...agentOf(scenario, host),
    ...(host.osId === undefined ? {} : { osId: host.osId }),
    ...firstSlotOf(scenario, host),
    ...rebootOf(scenario, host),
    safeguards: {
      rebootHealthGate: safeguards.rebootHealthGate || host.gate !== undefined,
      quorumGate: safeguards.quorumGate,
      markGoodGate: safeguards.markGoodGate,
      ...(host.gate === undefined ? {} : { workloadGate: true }),
    },
    defects: Object.fromEntries(
      scenario.releases.map((release) => [
        release.version,
        defectsOf(release, host.index).flatMap((defect) => hostDefect(defect, scenario)),
      ]),
    ),
    ...(host.packageUpdates && { packageUpdates: host.packageUpdates }),
    ...(host.bootSetup && { bootSetup: host.bootSetup }),
    ...describedOf(scenario, host),
    ...containersOf(scenario, host, seed),
    // Each host has a random stream of its own. The world's streams depend only on the seed.
    seed: seed * 4096 + host.index,
  };
}

function describedOf(scenario: Scenario, { index }: HostSpec): Pick<HostConfig, "described"> {
  // `*` sets defaults, and says nothing about a particular service.
  const processes = scenario.processes.flatMap(({ match, hosts }) =>
    match !== "*" && (hosts?.includes(index) ?? true) ? match : [],
  );
  const roles = [
    ...(scenario.kubernetes?.hosts.includes(index) ? (["kubernetes"] as const) : []),
    ...(scenario.update?.fleetLock === undefined ? [] : (["lock-server"] as const)),
  ];
  return processes.length + roles.length === 0 ? {} : { described: { processes, roles } };
}

type Peers = Required<Pick<HostConfig, "directory" | "names">>;

/** The hosts of a scenario share these. A copy for each would grow with the square of their number. */
const knownPeers = new WeakMap<Scenario, Peers>();

function peersOf(scenario: Scenario): Peers {
  return knownPeers.getOrInsertComputed(scenario, () => ({
    directory: Object.fromEntries(scenario.hosts.map(({ address, index }) => [address, index])),
    names: scenario.hosts.map(({ name }) => name),
  }));
}

function firstSlotOf({ start }: Scenario, { index }: HostSpec): Pick<HostConfig, "firstSlot"> {
  const second = start?.hosts.find(({ host }) => host === index)?.slots[1];
  return second?.isBooted === true ? { firstSlot: "USR-B" } : {};
}

function rebootOf(
  { releases, date = START }: Scenario,
  { reboot, disk, index }: HostSpec,
): Pick<HostConfig, "reboot"> {
  if (reboot === undefined) return {};
  const obstacles = releases.map((release) => [
    release.version,
    defectsOf(release, index).flatMap((defect) =>
      defect.kind === "breaks-restore"
        ? [{ changes: defect.changes, from: defect.from === undefined ? 0 : date + defect.from }]
        : [],
    ),
  ]);
  const { method, checkpoint } = reboot;
  return {
    reboot: {
      method,
      ...(checkpoint === undefined ? {} : { checkpoint }),
      diskBytesPerSecond: disk.bandwidth,
      obstacles: Object.fromEntries(obstacles),
    },
  };
}

function timeZoneOf({ timeZones }: Scenario, host: HostSpec): Pick<HostConfig, "timeZone"> {
  const zone = timeZones?.find(({ name }) => name === host.timezone);
  return zone === undefined ? {} : { timeZone: zone.table };
}

/** Returns the configuration of what updates a host of another OS family; empty for CoreOS. */
function agentOf(
  { releases, timeZones = [], update }: Scenario,
  host: HostSpec,
): Pick<HostConfig, "agent" | "agentless" | "flatcar"> {
  const { osFamily: family } = host;
  if (family === undefined) return {};
  if (family === "flatcar") return { flatcar: true };
  if (isAgentless(family)) {
    const { bootAttempts: attempts, marksGood = family !== "rauc" } = host;
    return { agentless: { family, marksGood, ...(attempts === undefined ? {} : { attempts }) } };
  }
  const stream = updateGroupOf(host);
  const sizeBytes = Math.max(...releases.map(({ size }) => size));
  const schedule = family === "fedora-coreos" ? scheduleOf(host, timeZones) : null;
  return {
    agent: {
      family,
      stream,
      sizeBytes,
      fleetLock: update?.fleetLock !== undefined,
      ...(schedule === null ? {} : { schedule }),
      ...(host.ignition === undefined || timeZones.length === 0 ? {} : { zones: timeZones }),
      ...(update?.operator === undefined ? {} : { isOperated: true }),
    },
  };
}

/** Returns the reboot window of a host as Zincati's weekly schedule; null if it has none. */
function scheduleOf(
  host: HostSpec,
  zones: NonNullable<Scenario["timeZones"]>,
): zincati.WeeklySchedule | null {
  const config = parseCloudConfig(host.cloudConfig, "");
  if (!config.ok) return null;
  const settings = config.value.coreos.locksmith;
  const length = parseGoDuration(settings.get("window_length") ?? "");
  const start = /^(?:(\w{3}) )?(\d\d?:\d\d)$/.exec(settings.get("window_start") ?? "");
  if (start === null || !length.ok) return null;
  const [, day, time = ""] = start;
  const days = day === undefined ? WEEK : [day];
  const window = [{ days, start_time: time, length_minutes: Number(length.ns / 60_000_000_000n) }];
  const time_zone = host.timezone ?? "UTC";
  const read = zincati.readSchedule({ time_zone, window }, zones, "faithful");
  return read.ok ? read.schedule : null;
}

const WEEK = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

/** Returns the configuration of a host's container engines; empty if the scenario has none. */
function containersOf(
  { containers, hosts }: Scenario,
  host: HostSpec,
  seed: number,
): Pick<HostConfig, "containers"> {
  if (containers === undefined) return {};
  const { docker, flannel, images } = containers;
  const [major = 1, minor = 0] = docker.version.split(".").map(Number);
  const realImages = images.flatMap((spec) =>
    spec.program === undefined
      ? []
      : { name: spec.name, module: spec.program, image: imageOf(spec) },
  );
  const present = images.filter((image) => image.present);
  return {
    containers: {
      engine: {
        version: [major, minor],
        liveRestore: docker.liveRestore,
        startTakes: range(docker.startTakes),
        images: Object.fromEntries(present.map((image) => [image.name, imageOf(image)])),
        seed: seed * 4096 + host.index,
      },
      ...(realImages.length > 0 && { realImages }),
      flannel: {
        watchesLease: isAtLeast(flannel, 0, 6),
        keepsPrevious: isAtLeast(flannel, 0, 7),
      },
      names: Object.fromEntries(hosts.map(({ name, index }) => [name, index])),
    },
  };
}

/** Returns the release that models a version, 3.4.23 or 3.6.16; or the version itself if operators change it. */
function etcdReleaseOf({
  etcd,
  timeline,
}: Scenario): Pick<HostConfig["etcd"], "version" | "changesVersion"> {
  if (timeline.some(({ action }) => /^etcd-(?:version|downgrade)$/.test(action.kind))) {
    return { version: etcd.version.replace(/^\d+\.\d+$/, "$&.0"), changesVersion: true };
  }
  return { version: isAtLeast(etcd.version, 3, 5) ? "3.6.16" : "3.4.23" };
}

/** Returns the defects that the host machine applies. The world applies hangs, failed installations and bad links. */
function hostDefect(defect: Defect, { date = START, releases }: Scenario): HostDefect[] {
  const { skipping } = defect;
  const older = (floor: string) =>
    releases
      .map(({ version }) => version)
      .filter((version) => compareNebraskaVersions(version, floor) < 0);
  const from = {
    ...(defect.from === undefined ? {} : { from: date + defect.from }),
    ...(skipping === undefined ? {} : { comingFrom: older(skipping) }),
  };
  switch (defect.kind) {
    case "crash":
    case "crash-peers":
      return [
        {
          kind: defect.kind,
          target: defect.process,
          after: range(defect.after),
          code: defect.code,
          ...from,
        },
      ];
    case "exit":
      return [
        {
          kind: "exit",
          target: defect.unit,
          after: range(defect.after),
          code: defect.code,
          ...from,
        },
      ];
    case "hang":
      return [{ kind: "hang", target: defect.unit, after: range(defect.after), code: 0, ...from }];
    case "panic-on-boot":
      return [{ kind: "panic-on-boot", after: range(defect.after), ...from }];
    case "hang-on-boot":
    case "no-ssh":
    case "breaks-restore":
    case "damaged-image":
    case "install-fails":
    case "network":
      return [];
  }
}

/** Returns fleet's `agent_ttl` in this run. */
export function agentTtlOf({ safeguards, fleet }: Scenario): Micros {
  return safeguards.agentTtl > 0 ? safeguards.agentTtl : fleet.agentTtl;
}

function range(span: Span): readonly [number, number] {
  return [span.low, span.high];
}
