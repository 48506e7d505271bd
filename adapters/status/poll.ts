import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { MILLISECOND, type Micros } from "../../core/kernel/index.js";
import type { HostReading } from "../../core/status/index.js";
import type { LiveClock } from "../live/index.js";
import type { RemoteShell } from "../ssh/index.js";
import { type ReadOptions, readStatus } from "./read.js";
import type { HostRecorder } from "./recorder.js";

/** A host and the way to it. */
export interface Reached {
  readonly name: string;
  readonly shell: RemoteShell;
}

/** Looks at each host once, at most `parallel` at a time. The readings are in the order of the hosts. */
export async function readAll(
  hosts: readonly Reached[],
  parallel: number,
  options: ReadOptions,
  read: (reading: HostReading) => void = () => {},
): Promise<HostReading[]> {
  const readings: HostReading[] = [];
  const queue = hosts.entries();
  const work = async (): Promise<void> => {
    for (const [index, { name, shell }] of queue) {
      const reading = await readStatus(shell, name, options);
      readings[index] = reading;
      read(reading);
    }
  };
  await Promise.all(Array.from({ length: Math.min(parallel, hosts.length) }, work));
  return readings;
}

export interface PollOptions extends ReadOptions {
  readonly every: Micros;
  readonly clock: LiveClock;
  readonly signal: AbortSignal;
}

/** Looks at each host again and again, until the signal. A slow host delays no other. */
export async function pollHosts(
  hosts: readonly Reached[],
  recorder: HostRecorder,
  { every, clock, signal, ...options }: PollOptions,
): Promise<void> {
  const pause = (delay: Micros) =>
    sleep(Math.max(0, delay / MILLISECOND), null, { signal }).catch(() => {});
  setMaxListeners(0, signal);
  const poll = async ({ name, shell }: Reached, index: number): Promise<void> => {
    await pause((index * every) / hosts.length);
    while (!signal.aborted) {
      const began = clock.now();
      const reading = await readStatus(shell, name, { ...options, last: recorder.lastOf(name) });
      if (signal.aborted) return;
      recorder.saw(reading, began);
      await pause(began + every - clock.now());
    }
  };
  await Promise.all(hosts.map(poll));
}
