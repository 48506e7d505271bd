/** A failed download harms no host, and is tried again. Only a series of them, without a success between, speaks against a payload. */

import { blameFor, errorCodeOf } from "../../models/update/index.js";
import { halted } from "./rollouts.js";
import { CHECK_ROUND } from "./silence.js";
import type { HostEvent, ReleaseRecord } from "./state.js";
import { type GroupScope, isFixed, releaseOf, type Step } from "./step.js";

/** The series that makes a payload seem unusable. One that has arrived before must outlast a short outage of its server. */
const UNUSABLE = {
  untried: { attempts: 6, hosts: 2, lasts: 0 },
  downloaded: { attempts: 10, hosts: 10, lasts: CHECK_ROUND },
} as const;

const ARRIVED: readonly HostEvent["status"][] = ["Downloaded", "Installed"];

/** Counts the end of a download, and halts the rollout if its payload seems unusable. `history` is the host's, before the event. */
export function followDownload(
  step: Step,
  scope: GroupScope,
  host: string,
  history: readonly HostEvent[],
  event: HostEvent,
): void {
  const isReported = ARRIVED.includes(history.findLast(({ status }) => status)?.status ?? null);
  const hasArrived = ARRIVED.includes(event.status) || event.status === "Complete";
  if (isReported || !isFixed(step.state)) return;
  if (!hasArrived && !isFailedDownload(event)) return;
  const release = releaseOf(scope, event.version);
  if (release === undefined) return;
  if (hasArrived) {
    release.wasDownloaded = true;
    delete release.failedDownloads;
    return;
  }
  if (
    release.failedDownloads === undefined ||
    release.failedDownloads.since < scope.group.resumedAt
  )
    release.failedDownloads = { since: step.now, attempts: 0, hosts: [] };
  const series = release.failedDownloads;
  series.attempts += 1;
  // At the end of a rollout only the hosts with a broken network are left, and they fail again and again.
  const isOwnFault =
    release.wasDownloaded &&
    history.some((earlier) => earlier.version === event.version && isFailedDownload(earlier));
  if (!isOwnFault && series.hosts.length < limitOf(release).hosts && !series.hosts.includes(host))
    series.hosts.push(host);
  const { attempts, hosts, lasts } = limitOf(release);
  const isUnusable =
    series.attempts >= attempts && series.hosts.length >= hosts && step.now - series.since >= lasts;
  if (isUnusable && step.decided === undefined) halted(step, scope, "downloads");
}

const limitOf = ({ wasDownloaded }: ReleaseRecord): (typeof UNUSABLE)[keyof typeof UNUSABLE] =>
  UNUSABLE[wasDownloaded ? "downloaded" : "untried"];

/** Whether the payload has not reached the host. */
export const isFailedDownload = (event: HostEvent): boolean =>
  event.status === "Error" && blameFor(errorCodeOf(event)) === "download";
