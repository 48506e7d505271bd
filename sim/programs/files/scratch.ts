import { CONTAINER_FOLDERS } from "../../runs/index.js";
/** Whether a file only holds what no program expects after a crash: shared memory, and the counters of a JVM. Faults skip its calls. */
export const isScratch = (path: string): boolean =>
  /^\/(?:dev\/shm\/|tmp\/hsperfdata_)/.test(path) ||
  path.startsWith(CONTAINER_FOLDERS.memory) ||
  (path.startsWith(CONTAINER_FOLDERS.layers) && path.includes("/tmp/hsperfdata_"));

/** Whether a story should tell of a file's loss. SQLite builds its index in `-shm` anew. */
export const isWorthTelling = (path: string): boolean => !isScratch(path) && !path.endsWith("-shm");
