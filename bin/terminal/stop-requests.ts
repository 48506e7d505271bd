import { fromEvent, map, merge, NEVER, Observable } from "rxjs";
import type { LiveClock } from "../../adapters/live/index.js";
import type { Micros } from "../../core/kernel/index.js";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** What stops a command that runs until it is stopped. The signals have their usual effect again once it is unsubscribed. */
export function stopRequests(
  clock: LiveClock,
  limit: Micros | null,
): Observable<"signal" | "limit"> {
  const signals = merge(...SIGNALS.map((name) => fromEvent(process, name)));
  return merge(
    signals.pipe(map(() => "signal" as const)),
    limit === null
      ? NEVER
      : new Observable<"limit">((to) => clock.after(limit, () => to.next("limit"))),
  );
}
