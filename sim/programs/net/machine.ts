import os from "node:os";
import v8 from "node:v8";
import { swap } from "../runtime/index.js";
import { LOOPBACK } from "./network.js";

const GIB = 2 ** 30;
const USED_BYTES = 64 * 2 ** 20;

/** Programs tell each other their addresses and their load. Every simulated host has one interface, and is idle. */
export function installMachine(): void {
  const entry = (address: string, internal: boolean) => [
    {
      address,
      netmask: "255.0.0.0",
      family: "IPv4",
      mac: "00:00:00:00:00:00",
      internal,
      cidr: `${address}/8`,
    },
  ];
  swap(os, "networkInterfaces", ({ address }) => ({
    lo: entry(LOOPBACK, true),
    eth0: entry(address, false),
  }));
  swap(os, "cpus", ({ run }) => {
    const times = { user: 0, nice: 0, sys: 0, idle: Math.floor(run.at / 1000), irq: 0 };
    return [{ model: "simulated", speed: 2_000, times }];
  });
  swap(os, "availableParallelism", () => 1);
  swap(os, "loadavg", () => [0, 0, 0]);
  swap(os, "totalmem", () => 4 * GIB);
  swap(os, "freemem", () => 3 * GIB);
  for (const name of ["cpuUsage", "threadCpuUsage"])
    swap(process, name, () => ({ user: 0, system: 0 }));
  swap(process.memoryUsage, "rss", () => USED_BYTES);
  swap(process, "memoryUsage", () => ({
    rss: USED_BYTES,
    heapTotal: USED_BYTES,
    heapUsed: USED_BYTES / 2,
    external: 0,
    arrayBuffers: 0,
  }));
  // Libraries send these to their metrics or their database, so real values would make two runs of one seed differ.
  const heap = {
    ...zeroed(v8.getHeapStatistics()),
    total_heap_size: USED_BYTES,
    used_heap_size: USED_BYTES / 2,
    heap_size_limit: 4 * GIB,
    total_available_size: 3 * GIB,
  };
  const usage = { ...zeroed(process.resourceUsage()), maxRSS: USED_BYTES >> 10 };
  const code = zeroed(v8.getHeapCodeStatistics());
  swap(v8, "getHeapStatistics", () => ({ ...heap }));
  swap(v8, "getHeapCodeStatistics", () => ({ ...code }));
  swap(v8, "getHeapSpaceStatistics", () => []);
  swap(process, "resourceUsage", () => ({ ...usage }));
  swap(process, "availableMemory", () => 3 * GIB);
  swap(process, "constrainedMemory", () => 0);
  for (const name of ["getActiveResourcesInfo", "_getActiveHandles", "_getActiveRequests"])
    swap(process, name, () => []);
}

const zeroed = (counts: object): Record<string, number> =>
  Object.fromEntries(Object.keys(counts).map((name) => [name, 0]));
