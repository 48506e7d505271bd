import { exhaustMap, from, mergeMap, type Subscription, timer } from "rxjs";
import { MILLISECOND, type Micros } from "../../../core/kernel/index.js";
import type { LiveClock } from "../../live/index.js";
import { type HostRecorder, type Reached, type ReadOptions, readStatus } from "../status/index.js";

export interface PollOptions extends ReadOptions {
  readonly every: Micros;
  readonly clock: LiveClock;
}

/** Looks at each host again and again, spread over the period. A slow host misses its own turns, and delays no other. */
export function pollHosts(
  hosts: readonly Reached[],
  recorder: HostRecorder,
  { every, clock, ...options }: PollOptions,
): Subscription {
  const everyMs = every / MILLISECOND;
  const look = async ({ name, shell }: Reached) => ({
    began: clock.now(),
    reading: await readStatus(shell, name, { ...options, last: recorder.lastOf(name) }),
  });
  const looks = (host: Reached, index: number) =>
    timer((index * everyMs) / hosts.length, everyMs).pipe(exhaustMap(() => look(host)));
  return from(hosts)
    .pipe(mergeMap(looks))
    .subscribe(({ reading, began }) => recorder.saw(reading, began));
}
