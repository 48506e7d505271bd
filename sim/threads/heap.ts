import v8 from "node:v8";

/**
 * Makes V8 create all objects of this process in its young generation. By default it moves a place in the code to the old
 * generation once most of its objects have survived, as they do while hosts boot. Later ones are garbage at once, but
 * then need a full collection. Each thread also collects its young objects alone, because other threads would take more
 * CPU time than they save. Call it before any thread starts.
 */
export function allocateYoung(): void {
  v8.setFlagsFromString("--no-allocation-site-pretenuring");
  v8.setFlagsFromString("--no-parallel-scavenge");
}

/**
 * Like `allocateYoung`, and makes V8 collect garbage whenever the heap of this process has grown by half. By default it
 * grows to several times what a simulation needs.
 */
export function keepHeapSmall(): void {
  allocateYoung();
  v8.setFlagsFromString("--heap-growing-percent=50");
}
