import { DAY, type Micros } from "../../kernel/index.js";
import {
  type Application,
  compareNebraskaVersions,
  denialKey,
  type Instance,
  type InstanceStatus,
  nextPackage,
  type ServiceState,
  targetOf,
} from "../../models/update/index.js";
import type { Census, ReleaseProgress } from "./state.js";

/** Hosts choose their versions, so a census names only so many. */
const VERSIONS_MAX = 8;

export interface GroupSurvey {
  readonly census: Census;
  readonly counts: Record<ReleaseProgress, number>;
}

/** A host that holds a place is `updating`, even if it is silent. The hosts of a group without a release are `waiting`. */
export function standingOf(
  service: ServiceState,
  app: Application,
  instance: Instance,
  now: Micros,
): ReleaseProgress {
  const standing = exactStandingOf(service, app, instance, now);
  return standing === "retrying" ? "waiting" : standing;
}

/** A host is `retrying` after an error that the halt rules don't count, such as a failed download. */
export function exactStandingOf(
  service: ServiceState,
  app: Application,
  instance: Instance,
  now: Micros,
): ReleaseProgress | "retrying" {
  if (instance.isLost) return "silent";
  if (instance.updateInProgress) return "updating";
  if (now - instance.lastCheck >= DAY) return "silent";
  const group = app.groups.get(instance.groupId);
  const target = group === undefined ? null : targetOf(app, group);
  if (group === undefined || target === null) return "waiting";
  const { host, status, version, lastUpdateVersion } = instance;
  if (version === target.version || compareNebraskaVersions(version, target.version) >= 0)
    return "done";
  if (lastUpdateVersion === null || lastUpdateVersion === version) return "waiting";
  const next = nextPackage(service.config.profile, app, group, target, version).version;
  if (service.denied.has(denialKey(host, next))) return "failed";
  if (status !== "Error" || lastUpdateVersion !== next) return "waiting";
  // Nebraska counts every error.
  const isCounted = service.config.profile !== "fixed" || group.trials.get(next)?.failed.has(host);
  return isCounted ? "failed" : "retrying";
}

/** Hosts by version and status. */
type Tally = Map<string, Map<InstanceStatus | null, number>>;

/** Counts the hosts of an application, by the ids of its groups. */
export function surveyOf(
  service: ServiceState,
  app: Application,
  now: Micros,
): Map<string, GroupSurvey> {
  const groups = new Map<string, { tally: Tally; counts: GroupSurvey["counts"] }>();
  for (const id of app.groups.keys()) {
    const counts = { done: 0, updating: 0, failed: 0, waiting: 0, silent: 0 };
    groups.set(id, { tally: new Map(), counts });
  }
  for (const instance of app.instances.values()) {
    const group = groups.get(instance.groupId);
    if (group === undefined) continue;
    group.counts[standingOf(service, app, instance, now)] += 1;
    if (now - instance.lastCheck < DAY) count(group.tally, instance.version, instance.status, 1);
  }
  return new Map(
    [...groups].map(([id, { tally, counts }]) => [id, { census: censusOf(tally, now), counts }]),
  );
}

function count(tally: Tally, version: string, status: InstanceStatus | null, hosts: number): void {
  const statuses = tally.get(version);
  if (statuses === undefined) tally.set(version, new Map([[status, hosts]]));
  else statuses.set(status, (statuses.get(status) ?? 0) + hosts);
}

function censusOf(tally: Tally, at: Micros): Census {
  const totals = (): [string, number][] =>
    [...tally].map(([version, hosts]) => [version, [...hosts.values()].reduce((a, b) => a + b)]);
  const byHosts = totals().sort(([, left], [, right]) => right - left);
  for (const [version] of byHosts.slice(VERSIONS_MAX)) {
    for (const [status, hosts] of tally.get(version) ?? []) count(tally, "", status, hosts);
    tally.delete(version);
  }
  const versions = totals().sort(([left], [right]) => compareNebraskaVersions(right, left));
  const statuses = versions.flatMap(([version]) =>
    [...(tally.get(version) ?? [])].map(([status, hosts]) => [status, version, hosts] as const),
  );
  return { at, versions, statuses };
}

const POINTS_MAX = 200;

/** Adds a point to a series if it differs from the last. A full series loses the point that lasted shortest for its age. */
export function addPoint<Point extends { readonly at: Micros }>(
  series: Point[],
  point: Point,
): void {
  if (JSON.stringify({ ...series.at(-1), at: point.at }) === JSON.stringify(point)) return;
  series.push(point);
  if (series.length <= POINTS_MAX) return;
  const weights = series
    .slice(1, -1)
    .map(({ at }, i) => ((series[i + 2]?.at ?? at) - at) / (point.at - at + DAY));
  series.splice(1 + weights.indexOf(Math.min(...weights)), 1);
}
