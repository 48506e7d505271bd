/**
 * Sets V8 up for a short job that makes much garbage. Call it before any script is compiled and any thread starts, because V8
 * rejects bytecode that was made under other flags.
 */
export function tuneEngine(): void {
  // That is also true of Node's own, so the modules that every job needs come first.
  for (const name of ["child_process", "crypto", "tty", "worker_threads"])
    process.getBuiltinModule(name);
  for (const flag of FLAGS) process.getBuiltinModule("node:v8").setFlagsFromString(flag);
}

const FLAGS: readonly string[] = [
  // V8 would move a place in the code to the old generation once most of its objects have survived, as they do while hosts
  // boot. Later ones are garbage at once, but then need a full collection.
  "--no-allocation-site-pretenuring",
  // Other threads take more CPU time than they save.
  "--no-parallel-scavenge",
  // The heap would grow to several times what a simulation or an import needs.
  "--heap-growing-percent=50",
];
