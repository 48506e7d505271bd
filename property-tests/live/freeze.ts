import type { ChildProcess } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";

/** Whether all threads of a process have stopped. */
function standsStill(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).every((thread) =>
      /^State:\s+[TZ]/m.test(readFileSync(`/proc/${pid}/task/${thread}/status`, "utf8")),
    );
  } catch {
    // A thread has just ended.
    return false;
  }
}

/**
 * Stops a process, and returns when it stands still. Linux gives SIGSTOP to one thread, which stops the others when it next gets a
 * processor. On a busy machine, they can begin to serve a request until then.
 */
export function freeze(child: ChildProcess): void {
  if (child.pid === undefined || !child.kill("SIGSTOP")) return;
  const deadline = performance.now() + 60_000;
  while (process.platform === "linux" && !standsStill(child.pid)) {
    if (performance.now() > deadline) throw new Error(`process ${child.pid} does not stop`);
  }
}
