/**
 * Sets V8 up for a short job that makes much garbage. Call it before any script is compiled and any thread starts, because V8
 * rejects bytecode that was made under other flags.
 *
 * @param keepsHeapSmall - costs a tenth of the time. Otherwise the heap grows to several times what a long run or an import needs
 */
export function tuneEngine(keepsHeapSmall: boolean = false): void {
  // That is also true of Node's own, so the modules that every job needs come first.
  for (const name of ["child_process", "crypto", "tty", "worker_threads"])
    process.getBuiltinModule(name);
  const { setFlagsFromString } = process.getBuiltinModule("node:v8");
  for (const flag of FLAGS) setFlagsFromString(flag);
  if (keepsHeapSmall) setFlagsFromString("--heap-growing-percent=50");
}

const FLAGS: readonly string[] = [
  // V8 would move a place in the code to the old generation once most of its objects have survived, as they do while hosts
  // boot. Later ones are garbage at once, but then need a full collection.
  "--no-allocation-site-pretenuring",
  // Other threads take more CPU time than they save.
  "--no-parallel-scavenge",
  // A third of a short run went into optimizing code that is soon done.
  "--invocation-count-for-maglev=1500",
  "--invocation-count-for-turbofan=30000",
];
