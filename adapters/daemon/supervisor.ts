/** What passes between a daemon and whoever has started its process: signals, readiness and the exit code. */
import { execFile } from "node:child_process";
import { warn } from "./error.js";
import type { DaemonEnding } from "./handle.js";

/** EX_TEMPFAIL of sysexits(3). It is not 0, so that `Restart=on-failure` starts the daemon again. */
const REBOOT_CODE = 75;

const UNCATCHABLE = ["SIGKILL", "SIGSTOP"];
const ENDING = ["SIGINT", "SIGTERM"];

/**
 * Passes the signals in `catches` to `caught`. SIGINT and SIGTERM otherwise call `end`, and then have the effect that they would
 * have without a daemon. `process.exit` calls `end` too.
 *
 * @param end - must call the returned function, which removes the listeners
 */
export function listenToProcess(
  catches: readonly string[],
  caught: (signal: string) => void,
  end: (ending: DaemonEnding) => void,
): () => void {
  const emitter: NodeJS.EventEmitter = process;
  const listeners = new Map<string, (code: number) => void>();
  listeners.set("exit", (code) => end({ kind: "exit", code }));
  for (const signal of ENDING) {
    listeners.set(signal, () => {
      end({ kind: "signal", signal });
      if (emitter.listenerCount(signal) === 0) process.kill(process.pid, signal);
    });
  }
  for (const signal of catches)
    if (!UNCATCHABLE.includes(signal)) listeners.set(signal, () => caught(signal));
  // Ours come first, so that they still count a listener that the program has added with `once`.
  for (const [event, listener] of listeners) emitter.prependListener(event, listener);
  return () => {
    for (const [event, listener] of listeners) emitter.off(event, listener);
  };
}

/** Tells systemd, if it waits for that. Node cannot write to its socket, which is a Unix socket for datagrams. */
export function notifyReady(): void {
  if (!process.env.NOTIFY_SOCKET) return;
  execFile("systemd-notify", ["--ready"], (error) => {
    if (error) warn(`systemd was not told that the daemon is ready: ${error.message.trim()}`);
  });
}

/** Sets the code with which the process will exit once nothing else keeps it alive. */
export function setExitCode(program: string, ending: DaemonEnding): void {
  // Only the lowest byte reaches the parent, and 256 must not look like success.
  if (ending.kind === "exit" && ending.code !== 0) process.exitCode = Math.min(ending.code, 255);
  if (ending.kind !== "reboot") return;
  warn(`${program} asked for a reboot (${ending.reason}), and ends with ${REBOOT_CODE} instead`);
  process.exitCode = REBOOT_CODE;
}
