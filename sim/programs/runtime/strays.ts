/**
 * Node resumes a program between two turns if it waits for something that the simulation doesn't have, such as a message
 * channel. Such stray code belongs to no process, and would get the real files, sockets and clock.
 */
import type { Process } from "./interfaces.js";
import { deepError, framesOf } from "./place.js";

/** The paths and URLs of the user's files that have run in a process. */
export const programFiles: Set<string> = new Set();

/** Of the present run. */
export const strays: {
  /** The process that had the last turn. The violation is recorded on its host. */
  last: Process | null;
  /** Whether stray code was refused, and so may have left errors uncaught. */
  wasRefused: boolean;
} = { last: null, wasRefused: false };

/** After tsx has translated a required file, it writes and cleans its cache in the background. */
const TSX = /[\\/]node_modules[\\/]tsx[\\/]/;

let loads = 0;

/** Lets Node's loaders, and the packages that they evaluate, do real I/O until `load` has ended. */
export async function whileLoading<T>(load: () => Promise<T>): Promise<T> {
  loads++;
  try {
    return await load();
  } finally {
    loads--;
  }
}

/**
 * Judges a call between two turns. The user's files may make none. Others may read the clock, because a package that all
 * processes share may have set a real timer while it loaded.
 *
 * @throws Error if the call is refused, which also fails the run
 */
export function refuseStray(what: string, isIo: boolean): void {
  const { last } = strays;
  // What a package began while it loaded may go on until the first turn.
  if (programFiles.size === 0) return;
  const files = framesOf(deepError(what)).map(([file]) => file);
  const isLoader = loads > 0 || files.some((file) => TSX.test(file));
  const isRefused = (isIo && !isLoader) || files.some((file) => programFiles.has(file));
  if (!isRefused) return;
  strays.wasRefused = true;
  throw last?.refuseStray(what) ?? new Error(`${what} was called after the end of the run`);
}
