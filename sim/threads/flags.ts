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

/** Of both halves of the young generation. V8's own limit is eight times as much. */
const YOUNG_BYTES_MAX = 8 * 2 ** 20;

/**
 * Keeps the young generation small while a long input is read, which V8 has no flag for once it runs. Call `check` often.
 * Disposing restores V8's default, under which the cached bytecode was made.
 */
export function limitYoungGeneration(): { check(): void } & Disposable {
  const { getHeapSpaceStatistics, setFlagsFromString } = process.getBuiltinModule("node:v8");
  let isLimited = false;
  return {
    check(): void {
      if (isLimited) return;
      const young = getHeapSpaceStatistics().find((space) => space.space_name === "new_space");
      isLimited = young === undefined || young.space_size >= YOUNG_BYTES_MAX;
      if (isLimited) setFlagsFromString("--semi-space-growth-factor=1");
    },
    [Symbol.dispose](): void {
      if (isLimited) setFlagsFromString("--semi-space-growth-factor=2");
    },
  };
}
