/** Makes a pipe readable more than once, for `replay --follow`. */
import { createReadStream, createWriteStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";

/** A program that is followed begins with its earlier lines. They have come when it pauses for so long, or after ten such times. */
const PAUSE_MS = 100;

export interface Spool extends Disposable {
  /** Of a folder, which has the file. */
  readonly path: string;
}

/** Copies a pipe to a private folder until the end of the replay. Resolves when its first lines are there, or it has ended. */
export async function spool(pipe: string): Promise<Spool> {
  const path = mkdtempSync(join(tmpdir(), "orrery-follow-"));
  const remove = (): void => rmSync(path, { recursive: true, force: true });
  process.once("exit", remove);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.prependOnceListener(signal, () => {
      remove();
      // A screen has its own listener, which restores the terminal and then ends the process.
      if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
    });
  const input = pipe === "-" ? process.stdin : createReadStream(pipe);
  const file = createWriteStream(join(path, pipe === "-" ? "stdin" : basename(pipe)));
  const stop = new AbortController();
  pipeline(input, file, { signal: stop.signal }).catch((error: Error) => {
    // A copy that has stopped would look like a quiet cluster.
    if (!stop.signal.aborted) throw error;
  });
  const notice = setTimeout(() => console.error("waiting for the first line"), 20 * PAUSE_MS);
  for (let before = 0, pauses = 0; !file.closed && pauses < 10; before = file.bytesWritten) {
    await sleep(PAUSE_MS);
    if (file.bytesWritten > 0) pauses += file.bytesWritten === before ? 10 : 1;
  }
  clearTimeout(notice);
  return {
    path,
    [Symbol.dispose]() {
      stop.abort();
      remove();
    },
  };
}
