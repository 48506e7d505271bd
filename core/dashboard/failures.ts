import {
  compareNebraskaVersions,
  denialKey,
  ERROR_CODE,
  ERROR_FLAG_TEST_SERVER,
  type Instance,
  targetOf,
} from "../models/update/index.js";
import {
  type AppScope,
  type HostRecord,
  historyOf,
  isGone,
  soakOf,
} from "../operate/update-server/index.js";
import { compareNames, updateErrorText } from "../view/index.js";
import { platformOf } from "./hosts.js";
import type { Moment } from "./moment.js";
import type { FailureCounts, Failures } from "./overview.js";

/** Hosts choose their platforms and error codes, so a list has only so many. */
const ENTRIES_MAX = 30;

/** The other causes are error codes. */
const CAUSES: Readonly<Record<string, string>> = {
  silence: "the host fell silent after it got the release",
  rollback: "the host went back to its old version",
  unknown: "the error is no longer in the host's history",
};

export const causeText = (cause: string): string =>
  Object.hasOwn(CAUSES, cause) ? (CAUSES[cause] as string) : updateErrorText(Number(cause));

const isDenied = ({ state }: Moment, { host, lastUpdateVersion }: Instance): boolean =>
  state.service.denied.has(denialKey(host, lastUpdateVersion ?? ""));

/** Returns why a host's last update has gone wrong; null if it has not. */
export function causeOf(
  moment: Moment,
  { app }: AppScope,
  instance: Instance,
  host: HostRecord,
): string | null {
  const { lastUpdateVersion: granted, status, updateInProgress, isLost } = instance;
  const policy = app.groups.get(instance.groupId)?.policy;
  if (granted === null || policy === undefined) return null;
  const { heardAt, updatedAt = -Infinity } = host;
  const soak = soakOf(policy);
  if (isLost) return "silence";
  if (updateInProgress || (status === "Complete" && soak > 0 && heardAt < updatedAt + soak))
    return isGone(moment, policy, heardAt) ? "silence" : null;
  if (status !== "Error" && !isDenied(moment, instance)) return null;
  if (compareNebraskaVersions(instance.version, granted) >= 0) return null;
  const error = historyOf(host).findLast((event) => event.status === "Error");
  // Nebraska takes a rollback for a success, and only the bar tells of it.
  if (error?.version !== granted) return isDenied(moment, instance) ? "rollback" : "unknown";
  const code = error.errorCode % ERROR_FLAG_TEST_SERVER;
  return code === ERROR_CODE.success || code === ERROR_CODE.rolledBack ? "rollback" : String(code);
}

/** Whether a host's last update was to this release, or to a floor on its way there. */
export function hasTried({ app }: AppScope, instance: Instance, version: string): boolean {
  const { lastUpdateVersion: granted, groupId } = instance;
  if (granted === null || granted === version) return granted !== null;
  const group = app.groups.get(groupId);
  if (
    group === undefined ||
    granted === instance.version ||
    targetOf(app, group)?.version !== version
  )
    return false;
  const floors = app.channels.get(group.channelId ?? "")?.floors ?? [];
  return floors.some((id) => app.packages.get(id)?.version === granted);
}

interface HostFailure {
  readonly cause: string;
  readonly platform: string;
  readonly isBarred: boolean;
  readonly lacks: string | null;
}

/** Groups the hosts on which a release has gone wrong, in all groups or in one. It walks over all hosts once. */
export function failuresOf(
  moment: Moment,
  scope: AppScope,
  version: string,
  groupId?: string,
): Failures {
  const found: HostFailure[] = [];
  const tried = new Map<string, number>();
  for (const instance of scope.app.instances.values()) {
    if (instance.groupId !== (groupId ?? instance.groupId) || !hasTried(scope, instance, version))
      continue;
    const host = scope.records.hosts.get(instance.host) as HostRecord;
    const platform = platformOf(host);
    tried.set(platform, (tried.get(platform) ?? 0) + 1);
    const cause = causeOf(moment, scope, instance, host);
    if (cause === null) continue;
    const lacks =
      cause === String(ERROR_CODE.postinstallRunner) ? missingFile(scope, instance, host) : null;
    found.push({ cause, platform, isBarred: isDenied(moment, instance), lacks });
  }
  return {
    ...countsOf(found),
    byCause: grouped(found, "cause").map(([cause, failures]) => ({
      cause,
      text: causeText(cause),
      ...countsOf(failures),
      platforms: grouped(failures, "platform").map(([platform, { length }]) => [platform, length]),
    })),
    byPlatform: grouped(found, "platform").map(([platform, failures]) => ({
      platform,
      ...countsOf(failures),
      tried: tried.get(platform) ?? 0,
      lacks: failures.find(({ lacks }) => lacks !== null)?.lacks ?? null,
    })),
  };
}

/** Flatcar's post-install step downloads the tools of its platform (flatcar-postinst in update_engine). */
function missingFile(
  { app, records }: AppScope,
  instance: Instance,
  { platform }: HostRecord,
): string | null {
  const channelId = app.groups.get(instance.groupId)?.channelId ?? "";
  const release = records.releases.get(app.channels.get(channelId)?.packageId ?? "")?.spec;
  if (
    app.dialect !== "flatcar" ||
    platform === undefined ||
    release?.version !== instance.lastUpdateVersion
  )
    return null;
  const file = `oem-${platform}.gz`;
  return release.extraFiles.some(({ name }) => name.split("?")[0] === file) ? null : file;
}

const countsOf = (failures: readonly HostFailure[]): FailureCounts => ({
  hosts: failures.length,
  barred: failures.filter(({ isBarred }) => isBarred).length,
  silent: failures.filter(({ cause }) => cause === "silence").length,
});

function grouped(
  failures: readonly HostFailure[],
  key: "cause" | "platform",
): [string, HostFailure[]][] {
  const groups = Map.groupBy(failures, (failure) => failure[key]);
  return [...groups]
    .sort(([a, left], [b, right]) => right.length - left.length || compareNames(a, b))
    .slice(0, ENTRIES_MAX);
}
