import type { NebraskaPolicy, OmahaEvent } from "../../../models/update/index.js";
import { FCOS_APP_ID } from "../defaults.js";
import {
  type Change,
  DEFAULT_POLICY,
  FLATCAR_APP_ID,
  firstChanges,
  type GroupSpec,
  type Health,
  type Question,
  type ReleaseSpec,
} from "../index.js";

/** Builds changes of one application of a new service. The id of a release is its version. */
function changesOf(appId: string) {
  const [first] = firstChanges().flatMap((change) =>
    change.kind === "put-group" && change.appId === appId ? [change.group] : [],
  );
  const group = first as GroupSpec;
  const channelId = group.channelId ?? "";
  return {
    appId,
    group,
    release(version: string, more: Partial<ReleaseSpec> = {}, isApproved = true): Change {
      const files = {
        url: `/payloads/${version}/`,
        filename: "update.gz",
        sizeBytes: 1,
        sha1: "",
        sha256: `hash-of-${version}`,
        extraFiles: [],
      };
      const about = {
        id: version,
        version,
        description: "",
        channelsBlacklist: [],
        type: 1,
        commit: `commit-of-${version}`,
      };
      return {
        kind: "put-release",
        appId,
        release: { arch: "amd64", ...about, ...files, ...more },
        isApproved,
      };
    },
    publish: (releaseId: string | null): Change => ({
      kind: "publish",
      appId,
      channelId,
      releaseId,
    }),
    floor: (releaseId: string): Change => ({
      kind: "set-floor",
      appId,
      channelId,
      releaseId,
      reason: "",
    }),
    /** Without a canary, a soak time and halt rules, and for 100 hosts at a time, unless `rules` say otherwise. */
    policy(rules: Partial<NebraskaPolicy> = {}): Change {
      const { halt, safeModeSoak, ...plain } = DEFAULT_POLICY;
      const policy = { ...plain, safeMode: false, maxUpdatesPerPeriod: 100, ...rules };
      return { kind: "put-group", appId, group: { ...group, policy } };
    },
  };
}

export const FLATCAR = changesOf(FLATCAR_APP_ID);
export const FCOS = changesOf(FCOS_APP_ID);

export const byAda = (change: Change): Question<"change"> => ({
  kind: "change",
  change,
  author: "ada",
});

/** What update_engine sends. An event 3/2 comes with a check. */
export function omaha(
  host: string,
  version: string,
  event: OmahaEvent = { type: 3, result: 2 },
  bootId = "first",
): Question<"omaha"> {
  const isCheck = event.result === 2;
  const about = { appId: FLATCAR_APP_ID, track: "stable", machineId: host, version, bootId };
  const request = { ...about, events: [event], ping: isCheck, updateCheck: isCheck };
  return { kind: "omaha", request, contact: { arch: "amd64", alias: "", address: "10.0.0.1" } };
}

export function graph(host: string, version: string, oci = false): Question<"graph"> {
  const own = { node_uuid: host, os_version: version, os_checksum: `commit-of-${version}` };
  return {
    kind: "graph",
    query: { stream: "stable", basearch: "x86_64", group: "default", oci, ...own },
    address: "10.0.0.1",
  };
}

export function fleetLock(
  purpose: "pre-reboot" | "steady-state",
  id: string,
  health: Health | null = null,
  group = "default",
): Question<"fleet-lock"> {
  const body = JSON.stringify({ client_params: { id, group } });
  return {
    kind: "fleet-lock",
    request: { path: `/v1/${purpose}`, protocol: "true", body },
    health,
  };
}
