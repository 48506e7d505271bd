import { Observable } from "rxjs";
import type { LiveClock } from "../../adapters/live/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { Interruption } from "./interruption.js";

/** Emits on an interruption, and at the time limit. The signals have their usual effect again once it is unsubscribed. */
export function stopRequests(clock: LiveClock, limit: Micros | null): Observable<void> {
  return new Observable<void>((subscriber) => {
    const stop = (): void => subscriber.next();
    const interruption = new Interruption({ outlivesTerminal: true });
    interruption.signal.addEventListener("abort", stop);
    if (limit !== null) subscriber.add(clock.after(limit, stop));
    return () => interruption.close();
  });
}
