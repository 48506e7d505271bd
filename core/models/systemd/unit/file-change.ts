import type { Dispatch, FileChange, SystemdState } from "../state/index.js";
import { isDirectory, pathExists } from "../state/index.js";

/** Writes a file, or removes it if `text` is null. */
export function changeFile(state: SystemdState, path: string, text: string | null): FileChange {
  const entry = text === null || pathExists(state, path) ? null : newEntry(state, path);
  if (text === null) state.files.delete(path);
  else state.files.set(path, text);
  return { path, entry };
}

/**
 * Changes a file on behalf of systemd or a program of the host. Path units are notified after the
 * event.
 */
export function changeFileNow(dispatch: Dispatch, path: string, text: string | null): void {
  if (text === null && !dispatch.state.files.has(path)) return;
  dispatch.deferred.push({ kind: "file", change: changeFile(dispatch.state, path, text) });
}

/**
 * Whether a watcher of a missing path notices a change. inotify cannot watch a missing path, so
 * systemd watches its last existing parent directory and is notified of everything created there.
 */
export function showsOnTheWay(
  state: SystemdState,
  { entry }: FileChange,
  awaited: string,
): boolean {
  if (entry === null) return false;
  const folder = entry.slice(0, entry.lastIndexOf("/") + 1);
  if (!awaited.startsWith(folder)) return false;
  const end = awaited.indexOf("/", folder.length);
  const next = end < 0 ? awaited : awaited.slice(0, end);
  return next === entry || !pathExists(state, next);
}

function newEntry(state: SystemdState, path: string): string {
  let entry = path;
  for (let end = entry.lastIndexOf("/"); end > 0; end = entry.lastIndexOf("/")) {
    const folder = entry.slice(0, end);
    if (isDirectory(state, folder)) break;
    entry = folder;
  }
  return entry;
}
