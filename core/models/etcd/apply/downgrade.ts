import { type Micros, SECOND, unreachable } from "../../../kernel/index.js";
import type { Caller, MaintenanceRequest } from "../api/index.js";
import { v3Failure } from "../api/index.js";
import type { EtcdState, Running } from "../server/index.js";
import {
  type EtcdOut,
  newOrigin,
  proposeFor,
  reply,
  unknownMethod,
  v3Answer,
} from "../server/index.js";
import { isOlderMinor, type LogData, minorOf, oldestVersion } from "../storage/index.js";
import { queueRead } from "./reads.js";

type DowngradeRequest = Extract<MaintenanceRequest, { readonly op: "downgrade" }>;

/** etcd's errors about downgrades. */
const DOWNGRADE_ERROR = {
  format: v3Failure("InvalidArgument", "etcdserver: wrong downgrade target version format"),
  target: v3Failure("InvalidArgument", "etcdserver: invalid downgrade target version"),
  noClusterVersion: v3Failure(
    "FailedPrecondition",
    "etcdserver: cluster version not found during downgrade",
  ),
  inProcess: v3Failure("FailedPrecondition", "etcdserver: cluster has a downgrade job in progress"),
} as const;

/** Parses `3.5` or `3.5.0`; null for anything else. */
function majorMinor(version: string): { readonly major: number; readonly minor: number } | null {
  const parts = /^(\d+)\.(\d+)(\.\d+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?)?$/.exec(version);
  return parts === null ? null : { major: Number(parts[1]), minor: Number(parts[2]) };
}

/** Serves a request to downgrade the cluster. The member first catches up with the leader. */
export function serveDowngrade(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: DowngradeRequest,
  now: Micros,
  out: EtcdOut,
): void {
  if (!state.config.profile.downgrade) {
    reply(caller, unknownMethod("Downgrade", "etcdserverpb.Maintenance"), true, out);
  } else if (request.action !== "cancel" && majorMinor(request.version) === null) {
    reply(caller, DOWNGRADE_ERROR.format, true, out);
  } else if (request.action === "validate" && run.stores.clusterVersion === "") {
    reply(caller, DOWNGRADE_ERROR.noClusterVersion, true, out);
  } else {
    queueRead(run, { caller, request }, now, out);
  }
}

/** Completes a downgrade request on a member that is up to date. */
export function decideDowngrade(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: DowngradeRequest,
  now: Micros,
  out: EtcdOut,
): void {
  const { clusterVersion, downgradeTarget } = run.stores;
  const current = majorMinor(clusterVersion);
  const answer = (): void => {
    const version = current === null ? "" : `${current.major}.${current.minor}`;
    reply(caller, v3Answer(run, { op: "downgrade", version }), true, out);
  };
  switch (request.action) {
    case "cancel":
      // etcd only logs that there is no downgrade to cancel.
      if (downgradeTarget === "") answer();
      else setTarget(state, run, caller, "", now, out);
      return;
    case "validate":
    case "enable": {
      const target = majorMinor(request.version);
      const isBefore =
        current !== null && target?.major === current.major && target.minor === current.minor - 1;
      if (!isBefore) reply(caller, DOWNGRADE_ERROR.target, true, out);
      else if (downgradeTarget !== "") reply(caller, DOWNGRADE_ERROR.inProcess, true, out);
      else if (request.action === "validate") answer();
      else setTarget(state, run, caller, `${target.major}.${target.minor}.0`, now, out);
      return;
    }
    default:
      unreachable(request.action);
  }
}

function setTarget(
  state: EtcdState,
  run: Running,
  caller: Caller,
  target: string,
  now: Micros,
  out: EtcdOut,
): void {
  const data: LogData = { kind: "downgrade", origin: newOrigin(run), target };
  proposeFor(state, run, caller, "v3", data, now, out);
}

/** Replies once the new downgrade target is applied. */
export function answerDowngrade(run: Running, caller: Caller, out: EtcdOut): void {
  const version = run.stores.clusterVersion.split(".").slice(0, 2).join(".");
  reply(caller, v3Answer(run, { op: "downgrade", version }), true, out);
}

/** How often the leader checks the cluster version (etcd's monitorVersionInterval). */
const VERSION_INTERVAL: Micros = 4 * SECOND;

/**
 * Lets a leader set the cluster version, without a patch level: the target of a downgrade, or the oldest version of
 * all members. Only a downgrade lowers it, and that ends when all members run its target.
 */
export function setClusterVersion(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  run.versionCheckAt = now + VERSION_INTERVAL;
  if (run.node.role !== "leader") return;
  const { clusterVersion, downgradeTarget, membership } = run.stores;
  const version = downgradeTarget || versionOfMembers(state, run);
  if (clusterVersion === version) {
    const members = downgradeTarget === "" ? [] : [...membership.members.values()];
    if (members.length > 0 && members.every((member) => member.version === downgradeTarget)) {
      const done: LogData = { kind: "downgrade", origin: newOrigin(run), target: "" };
      proposeFor(state, run, null, "cluster-version", done, now, out);
    }
    return;
  }
  const data: LogData = { kind: "cluster-version", origin: newOrigin(run), version };
  proposeFor(state, run, null, "cluster-version", data, now, out);
}

function versionOfMembers({ config }: EtcdState, { stores }: Running): string {
  if (config.publishesVersion !== true) return minorOf(config.version);
  const oldest = oldestVersion(stores.membership);
  const { clusterVersion } = stores;
  return oldest === null || isOlderMinor(oldest, clusterVersion) ? clusterVersion : oldest;
}

/** Checks the cluster version if it is time. */
export function checkClusterVersion(
  state: EtcdState,
  run: Running,
  now: Micros,
  out: EtcdOut,
): void {
  if (now >= run.versionCheckAt) setClusterVersion(state, run, now, out);
}
