import type { Micros } from "../../core/kernel/index.js";
import type { ServerState } from "../../core/operate/update-server/index.js";
import { type BackgroundTask, repeated } from "./background.js";
import { listingIntervalMs } from "./nodes/index.js";
import type { ServicePort } from "./port.js";

/** Lets the machine look for reboots that don't advance. `timeout` is the time that a host has to become ready. */
export function keepWatchingReboots(port: ServicePort, timeout: Micros): BackgroundTask {
  return repeated({ intervalMs: listingIntervalMs(timeout), retryMs: 5_000 }, async () => {
    if (!isIdle(port.state)) await port.ask({ kind: "reboots", timeout, watchesAll: true });
  });
}

/** Then a question would only fill the log. */
const isIdle = ({ rebootWatch, rebootGroups }: ServerState): boolean =>
  rebootWatch?.waits.size === 0 &&
  rebootWatch.alarms.size === 0 &&
  rebootWatch.series?.size === 0 &&
  rebootGroups.values().every(({ holders }) => holders.size === 0);
