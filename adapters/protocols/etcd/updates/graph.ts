import { MINUTE, type Micros, SECOND, stepInPlace } from "../../../../core/kernel/index.js";
import {
  compareNebraskaVersions,
  fcosGraph,
  type Group,
  type ServiceState,
} from "../../../../core/models/update/index.js";

/** An update service's state, and the time of its clock. */
export interface ServiceView {
  readonly service: ServiceState;
  readonly now: Micros;
}

const BASEARCHES = ["x86_64", "aarch64", "ppc64le", "s390x"];

/**
 * Answers a request for the update graph of Fedora CoreOS from the state of an update service. Its channels are the
 * streams. The policy of the first group of a channel controls the rollout of the channel's release, and floors are
 * barriers.
 */
export function answerGraph({ service, now }: ServiceView, query: fcosGraph.GraphQuery) {
  const [app] = service.applications.values();
  const streams = [...(app?.channels.values() ?? [])].map((channel) => {
    const packages = [...(app?.packages.values() ?? [])].toSorted((a, b) =>
      compareNebraskaVersions(a.version, b.version),
    );
    const group = [...(app?.groups.values() ?? [])].find((each) => each.channelId === channel.id);
    const rollout =
      group === undefined
        ? null
        : rolloutOf(group, group.steering?.since ?? channel.since ?? 0, now);
    const releases = packages.map(({ id, version }) => ({
      version,
      metadata: {
        rollout: id === channel.packageId ? rollout : null,
        barrier: channel.floors.includes(id) ? { reason: "floor" } : null,
      },
    }));
    return {
      name: channel.id,
      releases: { releases: packages.map(({ version }) => releaseFor(version, query)) },
      updates: { stream: channel.id, releases },
    };
  });
  const { graphServer } = fcosGraph;
  const epoch = service.config.epoch;
  const config = { profile: "faithful", epoch, basearches: BASEARCHES, streams } as const;
  const request = { kind: "graph-request", id: 0, query } as const;
  const { effects } = stepInPlace(graphServer, graphServer.create(config), request, now);
  return effects[0]?.reply ?? { ok: false, status: 500 };
}

/**
 * Returns the release with simulated payloads. A host finds itself in the graph by its payload, so the release that it runs
 * gets the one that it reports.
 */
function releaseFor(version: string, query: fcosGraph.GraphQuery): fcosGraph.Release {
  const own = version === query.os_version ? query.os_checksum : undefined;
  const payload = own || fcosGraph.commitOf(version);
  return {
    version,
    commits: BASEARCHES.map((architecture) => ({ architecture, checksum: payload })),
    "oci-images": BASEARCHES.map((architecture) => ({ architecture, "digest-ref": payload })),
  };
}

/** Returns a group's policy as a rollout; null if it offers nothing. */
function rolloutOf(
  { policy, steering }: Group,
  since: Micros,
  now: Micros,
): fcosGraph.Rollout | null {
  const { throttle, updatesEnabled, waves } = policy;
  if (!updatesEnabled || steering?.isPaused === true || steering?.pinned !== undefined) return null;
  if (throttle !== undefined) {
    return {
      start_epoch: Math.floor(since / SECOND),
      start_percentage: throttle.from / 1_000_000,
      duration_minutes: Math.ceil(throttle.over / MINUTE),
    };
  }
  const open = waves?.filter(({ at, machines }) => machines === undefined && since + at <= now);
  const share = open === undefined ? 1_000_000 : Math.max(0, ...open.map((wave) => wave.share));
  return { start_percentage: share / 1_000_000 };
}
