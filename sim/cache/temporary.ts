/** Unfinished work in the cache can be gigabytes, so it is also deleted if a signal or an exit ends the process. */
import { mkdtempSync, rmSync } from "node:fs";
import { setImmediate } from "node:timers/promises";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

const paths = new Set<string>();
let isListening = false;

function removeAll(): void {
  for (const path of paths) removeTemporary(path);
}

function onSignal(signal: NodeJS.Signals): void {
  // Another listener stops the command in order.
  if (process.listenerCount(signal) > 1) return;
  removeAll();
  listen(false);
  process.kill(process.pid, signal);
}

function listen(isWanted: boolean): void {
  if (isWanted === isListening) return;
  isListening = isWanted;
  const change = isWanted ? "on" : "off";
  process[change]("exit", removeAll);
  for (const signal of SIGNALS) process[change](signal, onSignal);
}

/** Notes a file or folder that must not outlast the process, and returns its path. */
export function temporary(path: string): string {
  paths.add(path);
  listen(true);
  return path;
}

/** Makes such a folder. A signal must not come between making and noting it. */
export function temporaryFolder(prefix: string): string {
  listen(true);
  return temporary(mkdtempSync(prefix));
}

/** For a path that could not be made. Removing it could fail for the same reason. */
export function forgetTemporary(path: string): void {
  paths.delete(path);
}

export function removeTemporary(path: string): void {
  rmSync(path, { recursive: true, force: true });
  paths.delete(path);
}

/** Gives the signals their usual effect again, unless something is still temporary. */
export async function releaseSignals(): Promise<void> {
  if (!isListening) return;
  // A signal that has come during synchronous work would be lost. Node polls for it between two immediates.
  await setImmediate();
  await setImmediate();
  if (paths.size === 0) listen(false);
}
