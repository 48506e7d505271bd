import {
  type AgentReply,
  type AgentRequest,
  ARCHITECTURE,
  OS_VARIANT,
  type Packet,
} from "../../core/host/index.js";
import { MINUTE, type Micros, type Outcome, SECOND, unreachable } from "../../core/kernel/index.js";
import {
  type Application,
  bottlerocket,
  fcosGraph,
  fleetlock,
  type NebraskaPolicy,
  targetOf,
  wavesSince,
} from "../../core/models/update/index.js";
import { byVersion } from "../../core/rules/policy/index.js";

/** A release that hosts of a group may have, and how it reaches them. */
interface Offer {
  /** From old to new; the last one is that of the group's channel. Empty if updates are disabled or paused. */
  readonly versions: readonly string[];
  /** Releases that no host may skip. */
  readonly floors: readonly string[];
  /** When the channel got it, on the service's clock. */
  readonly since: Micros;
  readonly policy: NebraskaPolicy;
}

/** What these servers record. */
export type AgentServerFact = fcosGraph.GraphFact | fleetlock.FleetLockFact;

/** Whether a packet is for one of these servers. */
export const isForAgents = (packet: Packet): packet is AgentRequest =>
  packet.kind === "graph-request" ||
  packet.kind === "fleet-lock-request" ||
  packet.kind === "manifest-request";

/**
 * The servers of other OS families, with the releases and channels of the update service: Fedora CoreOS's update graph,
 * with a FleetLock server beside it, and Bottlerocket's update repository. Each group of the update service is a stream
 * of the graph, and has a repository.
 *
 * Of a group's policy they know whether updates are enabled, the waves and the throttle. Hosts don't report to them, so
 * nothing can depend on how many are updating, or have failed.
 */
export class AgentServers {
  readonly #graphs: fcosGraph.GraphServerState;
  readonly #locks: fleetlock.FleetLockState;
  /** The FleetLock server's store: the slots of each group, by key. */
  readonly #store = new Map<string, string>();
  /** The files of each stream that were published last. */
  readonly #published = new Map<string, string>();

  /** @param slots - how many hosts the FleetLock server lets reboot at the same time */
  constructor(application: Application, slots: number | undefined) {
    const streams = [...application.groups.values()].map(({ track }) => {
      const files = filesOf(track, offerOf(application, track), 0);
      this.#published.set(track, JSON.stringify(files));
      return { name: track, ...files };
    });
    this.#graphs = fcosGraph.graphServer.create({
      profile: "faithful",
      epoch: 0,
      basearches: [ARCHITECTURE],
      streams,
    });
    const groups = new Map(slots === undefined ? [] : [["default", slots]]);
    this.#locks = fleetlock.fleetLockServer.create({ profile: "faithful", groups });
  }

  /** State of all servers, for the state hash. */
  state(): unknown {
    return { graphs: this.#graphs, locks: this.#locks, store: this.#store };
  }

  /** Publishes the files of streams whose channel or policy has changed. */
  refresh(application: Application, now: Micros): readonly AgentServerFact[] {
    const out: Outcome<fcosGraph.GraphFact, fcosGraph.GraphServerEffect> = {
      facts: [],
      effects: [],
    };
    for (const { track } of application.groups.values()) {
      const files = filesOf(track, offerOf(application, track), now);
      const text = JSON.stringify(files);
      if (this.#published.get(track) === text) continue;
      this.#published.set(track, text);
      const publish = { kind: "publish", stream: track, ...files } as const;
      fcosGraph.graphServer.step(this.#graphs, publish, now, out);
    }
    return out.facts;
  }

  /** Answers a request of a host in the group `track`. */
  answer(
    application: Application,
    track: string,
    packet: AgentRequest,
    now: Micros,
  ): { readonly reply: AgentReply; readonly facts: readonly AgentServerFact[] } {
    switch (packet.kind) {
      case "graph-request": {
        const facts = [...this.refresh(application, now)];
        const effects: fcosGraph.GraphServerEffect[] = [];
        fcosGraph.graphServer.step(this.#graphs, packet, now, { facts, effects });
        const [reply] = effects;
        if (reply === undefined) throw new Error("the graph server does not answer");
        return { reply, facts };
      }
      case "fleet-lock-request": {
        const { id, request } = packet;
        const facts: fleetlock.FleetLockFact[] = [];
        const answer = this.#askLock({ kind: "request", id, request }, now, facts);
        return { reply: { kind: "fleet-lock-answer", id, answer }, facts };
      }
      case "manifest-request": {
        const manifest = manifestOf(offerOf(application, track));
        return { reply: { kind: "manifest", id: packet.id, manifest }, facts: [] };
      }
      default:
        return unreachable(packet);
    }
  }

  /** Steps the FleetLock server until it answers. Its store replies at once. */
  #askLock(
    stimulus: fleetlock.FleetLockStimulus,
    now: Micros,
    facts: fleetlock.FleetLockFact[],
  ): fleetlock.FleetLockAnswer {
    const { id } = stimulus;
    const effects: fleetlock.FleetLockEffect[] = [];
    fleetlock.fleetLockServer.step(this.#locks, stimulus, now, { facts, effects });
    const [effect] = effects;
    if (effect === undefined) throw new Error("the FleetLock server does not answer");
    if (effect.kind === "answer") return effect.answer;
    if (effect.kind === "load") {
      const value = this.#store.get(effect.key) ?? effect.initial;
      return this.#askLock({ kind: "loaded", id, value, version: 1 }, now, facts);
    }
    this.#store.set(effect.key, effect.value);
    return this.#askLock({ kind: "written", id, swapped: true }, now, facts);
  }
}

function offerOf(application: Application, track: string): Offer | null {
  const { channels, groups, packages } = application;
  const group = groups.values().find((each) => each.track === track);
  const channel = channels.get(group?.channelId ?? "");
  const newest = group && targetOf(application, group)?.version;
  if (group === undefined || channel === undefined || newest === undefined) return null;
  const { policy } = group;
  const versions = [...packages.values()]
    .filter(({ channelsBlacklist }) => !channelsBlacklist.includes(channel.id))
    .map(({ version }) => version)
    .filter((version) => compare(version, newest) <= 0)
    .sort(compare);
  const isOpen = policy.updatesEnabled && group.steering?.isPaused !== true;
  const since = wavesSince(application, group, 0);
  return { versions: isOpen ? versions : [], floors: channel.floors, since, policy };
}

/** Fedora CoreOS's versions have four numbers, so they are no semantic versions. */
function compare(a: string, b: string): number {
  const { isVersion, compareReleases } = bottlerocket;
  return isVersion(a) && isVersion(b) ? compareReleases(a, b) : byVersion(a, b);
}

/** All hosts, in ppm. */
const ALL = 1_000_000;

/** Returns the files from which the graph server makes a stream's graph. */
function filesOf(
  stream: string,
  offer: Offer | null,
  now: Micros,
): { readonly releases: fcosGraph.ReleaseIndex; readonly updates: fcosGraph.UpdatesFile } {
  const versions = offer?.versions ?? [];
  const releases = versions.map((version) => fcosGraph.simulatedRelease(version, [ARCHITECTURE]));
  const newest = versions.at(-1);
  const barriers = versions
    .filter((version) => version !== newest && offer?.floors.includes(version))
    .map((version) => ({ version, metadata: { barrier: { reason: "floor" } } }));
  const updates =
    offer === null || newest === undefined ? [] : [...barriers, rolloutOf(newest, offer, now)];
  return { releases: { releases }, updates: { stream, releases: updates } };
}

/** A rollout is a straight line. Its maintainers therefore raise its share by hand at each wave. */
function rolloutOf(
  version: string,
  { since, policy: { throttle, waves } }: Offer,
  now: Micros,
): fcosGraph.ReleaseUpdate {
  const start_epoch = Math.floor(since / SECOND);
  if (waves !== undefined) {
    const begun = waves.filter(({ at }) => since + at <= now).map(({ share }) => share);
    return rollout(version, { start_epoch, start_percentage: Math.max(0, ...begun) / ALL });
  }
  if (throttle === undefined) return rollout(version, { start_epoch, start_percentage: 1 });
  return rollout(version, {
    start_epoch,
    start_percentage: throttle.from / ALL,
    duration_minutes: Math.ceil(throttle.over / MINUTE),
  });
}

const rollout = (version: string, how: fcosGraph.Rollout): fcosGraph.ReleaseUpdate => ({
  version,
  metadata: { rollout: how },
});

/** Returns the manifest of a group's repository. Hosts above its newest version move down to that. */
function manifestOf(offer: Offer | null): bottlerocket.Manifest {
  const versions = offer?.versions.filter(bottlerocket.isVersion) ?? [];
  const maxVersion = versions.at(-1);
  if (offer === null || maxVersion === undefined) return { updates: [], migrations: [] };
  const updates = versions.map((version) => ({
    variant: OS_VARIANT,
    arch: ARCHITECTURE,
    version,
    maxVersion,
    waves: version === maxVersion ? wavesOf(offer) : [],
    images: { boot: `${version}-boot`, root: `${version}-root`, hash: `${version}-hash` },
  }));
  const migrations = versions.slice(1).map((to, i) => ({ from: versions[i] ?? "", to, run: [] }));
  return { updates, migrations };
}

/** Each wave begins at the share that the one before has reached. */
function wavesOf({ since, policy: { throttle, waves } }: Offer): bottlerocket.WaveStart[] {
  const seedOf = (share: number) => Math.floor((share * bottlerocket.SEED_MAX) / ALL);
  const start = (share: number, at: Micros) => ({
    seed: seedOf(share),
    at: bottlerocket.instantOf(since + at),
  });
  if (waves !== undefined) {
    return waves.map(({ at }, i) => start(waves[i - 1]?.share ?? 0, at));
  }
  return throttle === undefined ? [] : [start(throttle.from, 0), start(ALL, throttle.over)];
}
