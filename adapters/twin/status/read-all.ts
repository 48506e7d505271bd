import type { HostReading } from "../../../core/operate/status/index.js";
import type { RemoteShell } from "../../clients/ssh/index.js";
import { type ReadOptions, readStatus } from "./read.js";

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
