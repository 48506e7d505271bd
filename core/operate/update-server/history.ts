import { SECOND } from "../../kernel/index.js";
import type { HostEvent, HostRecord } from "./state.js";

// A history is one short text, because objects for 100,000 hosts would take 150 MB. Its events are separated by ";". Each has
// the seconds since the event before, the index of its status, its version if that has changed, and its error code.

/** Three updates with all their steps. */
const EVENTS_MAX = 20;

/** In the order of Nebraska's numbers. Stored histories depend on it. */
export const STATUSES: readonly HostEvent["status"][] = [
  null,
  "Undefined",
  "UpdateGranted",
  "Error",
  "Complete",
  "Installed",
  "Downloaded",
  "Downloading",
  "OnHold",
];

/** Returns the latest events of a host, the oldest first. */
export function historyOf({ history }: HostRecord): HostEvent[] {
  if (history === "") return [];
  let at = 0;
  let version = "";
  return history.split(";").map((event) => {
    const [seconds, status, changed, code = 0] = event.split(" ");
    at += Number(seconds) * SECOND;
    version = changed || version;
    return { at, status: STATUSES[Number(status)] ?? null, version, errorCode: Number(code) };
  });
}

/** Returns the text of the latest events. Their versions must be valid. */
export function packHistory(events: readonly HostEvent[]): string {
  const secondsOf = (event?: HostEvent): number => Math.floor((event?.at ?? 0) / SECOND);
  return events
    .slice(-EVENTS_MAX)
    .map((event, i, kept) => {
      const seconds = secondsOf(event) - secondsOf(kept[i - 1]);
      const version = event.version === kept[i - 1]?.version ? "" : event.version;
      return `${seconds} ${STATUSES.indexOf(event.status)} ${version} ${event.errorCode || ""}`.trimEnd();
    })
    .join(";");
}
