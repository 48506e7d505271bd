import type { Micros } from "../../../kernel/index.js";
import type { Hop } from "./floors.js";
import type { ServiceOut } from "./instances.js";
import type { OmahaManifest, OmahaRequest, OmahaUpdateCheck } from "./omaha.js";
import type { DenialReason, Package, ServiceState } from "./state.js";

/**
 * Nebraska's status of the app for each denial. A host treats the whole reply as invalid. Null for rules that Nebraska doesn't
 * have: hosts get `noupdate`.
 */
const DENIAL_STATUS: Readonly<Record<DenialReason, string | null>> = {
  "unknown-application": "error-failedToRetrieveUpdatePackageInfo",
  "unknown-group": "error-failedToRetrieveUpdatePackageInfo",
  "registration-failed": "error-instanceRegistrationFailed",
  "update-in-progress": "error-updateInProgressOnInstance",
  "no-package": "error-noPackageFound",
  "updates-disabled": "error-updatesDisabled",
  "outside-office-hours": "error-updatesDisabled",
  "max-updates-per-period": "error-maxUpdatesPerPeriodLimitReached",
  "max-concurrent": "error-maxConcurrentUpdatesLimitReached",
  "max-timed-out": "error-maxTimedOutUpdatesLimitReached",
  "failed-before": null,
  "rollout-halted": null,
  "rollout-paused": null,
  "not-its-turn": null,
  "earlier-stage": null,
  soaking: null,
  "slow-start": null,
  "hosts-missing": null,
  "payload-unusable": null,
  "release-unapproved": null,
  "cluster-unknown": null,
  "node-awaited": null,
  "release-untried": null,
};

export function deny(
  state: ServiceState,
  id: number,
  request: OmahaRequest,
  reason: DenialReason,
  earliest: Micros | null,
  out: ServiceOut,
): void {
  out.facts.push({ kind: "service.denied", host: request.machineId, reason, earliest });
  const status = state.config.profile === "fixed" ? null : DENIAL_STATUS[reason];
  if (status === null) respond(id, request.appId, "ok", { status: "noupdate" }, out);
  else respond(id, request.appId, status, { status: "error-internal" }, out);
}

export function respond(
  id: number,
  appId: string,
  appStatus: string,
  updateCheck: OmahaUpdateCheck | null,
  out: ServiceOut,
): void {
  const response = { appId, appStatus, updateCheck, pollIntervalSeconds: null };
  out.effects.push({ kind: "omaha-response", id, response });
}

/** Offers a host its next update. */
export function offer(item: Package): OmahaUpdateCheck {
  return { status: "ok", manifest: manifestOf(item, item.urls) };
}

/** Offers another server all releases on the way to the last one. */
export function offerAll(hops: readonly Hop[]): OmahaUpdateCheck {
  const urls = hops.at(-1)?.item.urls ?? [];
  const releases = hops.map(({ item, isFloor }, i) => ({
    ...manifestOf(item, urls),
    isFloor,
    isTarget: i === hops.length - 1,
  }));
  return { status: "releases", releases };
}

function manifestOf(item: Package, urls: readonly string[]): OmahaManifest {
  return {
    version: item.version,
    urls: [...urls],
    packageName: item.filename,
    sizeBytes: item.sizeBytes,
    sha256: item.sha256,
    isDelta: false,
    disablePayloadBackoff: item.disablePayloadBackoff,
    maxFailureCountPerUrl: null,
  };
}
