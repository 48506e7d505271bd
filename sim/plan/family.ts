import {
  createGenerator,
  type Generator,
  MINUTE,
  type Micros,
  nextBelow,
  nextUint32,
  SECOND,
} from "../../core/kernel/index.js";
import {
  bottlerocket,
  type CheckSchedule,
  createPayloadState,
  downloadCompleted,
  fcosGraph,
  firstCheckDelay,
  fitWaves,
  type NebraskaPolicy,
  nextCheckDelay,
  type OmahaManifest,
  turnOf,
  zincati,
} from "../../core/models/update/index.js";
import type { RolloutPlan } from "./rollout-plan.js";

/** The part of a host's update program that decides when it looks for updates. */
export interface Engine {
  readonly generator: Generator;
  readonly schedule: CheckSchedule;
}

/** How the hosts of a family look for updates. Each function draws what the real program would draw. */
export interface Family {
  /** Whether a service with a policy per group grants the updates. */
  readonly hasPolicy: boolean;
  /** Messages between the host and the service from the grant to the end of the installation. */
  readonly messages: number;
  /** The mean of `nextCheck`. */
  readonly interval: Micros;
  start(host: number, seed: number): Engine;
  /** Returns how long after its publication a host may have the release at the earliest; null for never. */
  turnOf(host: number, seed: number, engine: Engine): Micros | null;
  /** Returns the time from the start of the program to its first check. */
  firstCheck(engine: Engine): Micros;
  nextCheck(engine: Engine): Micros;
  downloaded(engine: Engine): void;
}

export function familyOf(plan: RolloutPlan): Family {
  switch (plan.family) {
    case "coreos":
      return coreos(plan);
    case "fedora-coreos":
      return fedoraCoreos(plan);
    case "bottlerocket":
      return bottlerocketHosts(plan);
    default:
      return plan.family satisfies never;
  }
}

/** Hosts have other machine ids in each future, because waves choose hosts by them. */
export function machineIdOf(host: number, seed: number): string {
  return `${seed}-${host}`;
}

function startEngine(host: number, seed: number): Engine {
  const generator = createGenerator(seed, `update/${machineIdOf(host, seed)}`);
  const schedule = {
    lastIntervalSeconds: 0,
    pollIntervalSeconds: 0,
    httpStatus: 0,
    scheduled: true,
  };
  return { generator, schedule };
}

/** A payload without a backoff. Only its random numbers matter here. */
const MANIFEST: OmahaManifest = {
  version: "",
  urls: [],
  packageName: "",
  sizeBytes: 0,
  sha256: "",
  isDelta: false,
  disablePayloadBackoff: true,
  maxFailureCountPerUrl: null,
};

/** The waves or the throttle of each group in one future. With the profile `fixed`, the service fits waves to the group's hosts. */
export function pacesOf(
  { groups, hosts, profile, version }: RolloutPlan,
  seed: number,
): Pick<NebraskaPolicy, "waves" | "throttle">[] {
  return groups.map(({ policy }, group) => {
    if (policy.waves === undefined || profile !== "fixed") return policy;
    const own = [...hosts.keys()].filter((host) => hosts[host]?.group === group);
    const ids = own.map((host) => machineIdOf(host, seed));
    return { waves: fitWaves(policy.waves, ids, version) };
  });
}

function coreos(plan: RolloutPlan): Family {
  const { hosts, outset: initial, version } = plan;
  const checks = initial?.checks;
  let future: { readonly seed: number; readonly paces: ReturnType<typeof pacesOf> } | undefined;
  return {
    hasPolicy: true,
    // The host reports the beginning and the end of the download, and the installation.
    messages: 7,
    interval: checks ? Math.round((checks.every[0] + checks.every[1]) / 2) : 45 * MINUTE,
    start: startEngine,
    turnOf(host, seed) {
      if (future?.seed !== seed) future = { seed, paces: pacesOf(plan, seed) };
      const pace = future.paces[hosts[host]?.group ?? 0];
      return pace === undefined ? null : turnOf(pace, machineIdOf(host, seed), version);
    },
    firstCheck: ({ generator, schedule }) => firstCheckDelay(schedule, generator),
    nextCheck: ({ generator, schedule }) => nextCheckDelay(schedule, generator, checks),
    downloaded: ({ generator }) => downloadCompleted(createPayloadState(), MANIFEST, 0, generator),
  };
}

/** Zincati's default. */
const STEADY_INTERVAL: Micros = 5 * MINUTE;

/** Each host has a wariness, and sees a release once the rollout has come so far. */
function fedoraCoreos({ groups, hosts, outset: initial, start, version }: RolloutPlan): Family {
  const startSeconds = Math.floor(start / SECOND);
  const nodes = groups.map(({ policy: { throttle } }) => {
    const rollout = {
      start_epoch: startSeconds,
      start_percentage: (throttle?.from ?? 1_000_000) / 1_000_000,
      duration_minutes: Math.round((throttle?.over ?? 0) / MINUTE),
    };
    const graph = fcosGraph.buildGraph(
      [fcosGraph.simulatedRelease(version, ["x86_64"])],
      { stream: "stable", releases: [{ version, metadata: { rollout } }] },
      { basearch: "x86_64", oci: false },
    );
    return graph.nodes[0];
  });
  return {
    hasPolicy: initial !== undefined,
    messages: 1,
    // Zincati adds up to a tenth.
    interval: STEADY_INTERVAL + STEADY_INTERVAL / 20,
    start: startEngine,
    turnOf(host, _, { generator }) {
      const node = nodes[hosts[host]?.group ?? 0];
      const wariness = (nextUint32(generator) + 1) / 0x1_0000_0000;
      const visible = node === undefined ? null : fcosGraph.visibleFrom(node, wariness);
      return visible === null ? null : Math.max(0, visible - startSeconds) * SECOND;
    },
    firstCheck: () => 0,
    nextCheck: ({ generator }) => zincati.pauseOf(STEADY_INTERVAL, generator),
    downloaded: () => {},
  };
}

/** The waves in which Bottlerocket's makers publish releases. */
const DEFAULT_WAVES: readonly bottlerocket.WaveRow[] = [
  { startAfter: "1 hour", fleetPercentage: 1 },
  { startAfter: "4 hours", fleetPercentage: 5 },
  { startAfter: "1 day", fleetPercentage: 15 },
  { startAfter: "2 days", fleetPercentage: 40 },
  { startAfter: "4 days", fleetPercentage: 60 },
  { startAfter: "5 days", fleetPercentage: 90 },
  { startAfter: "6 days", fleetPercentage: 100 },
];

/** How often the agent of Bottlerocket's operator looks for an update. */
const AGENT_INTERVAL: Micros = 2 * MINUTE;

/**
 * Returns for each seed that a host can have how long after its publication it may install a release of Bottlerocket with
 * the default waves.
 */
export function bottlerocketTurns({ profile, start, version }: RolloutPlan): readonly Micros[] {
  const image = { variant: "any", arch: "any", version };
  const images = { boot: "", root: "", hash: "" };
  const manifest = bottlerocket.addUpdate(
    { updates: [], migrations: [] },
    { ...image, maxVersion: null, images },
  );
  const published = { seconds: Math.floor(start / SECOND), nanos: 0 };
  const read = bottlerocket.setWaves(manifest, image, published, DEFAULT_WAVES);
  if (!read.ok) throw new Error(read.error);
  const waves = read.manifest.updates[0]?.waves ?? [];
  return Array.from({ length: bottlerocket.SEED_MAX }, (_, seed) =>
    Math.max(0, (bottlerocket.readyFrom(waves, seed, profile) ?? start) - start),
  );
}

/** Each host has a seed, which decides about its place in the waves. */
function bottlerocketHosts(plan: RolloutPlan): Family {
  const turns = bottlerocketTurns(plan);
  return {
    hasPolicy: false,
    messages: 1,
    interval: AGENT_INTERVAL,
    start: startEngine,
    turnOf: (_, __, { generator }) => turns[nextBelow(generator, turns.length)] ?? 0,
    firstCheck: () => 0,
    nextCheck: () => AGENT_INTERVAL,
    downloaded: () => {},
  };
}
