import { type ChildProcess, spawn } from "node:child_process";
import type { Readable } from "node:stream";

/** Longest line that is kept, in characters. */
export const LINE_MAX = 65_536;

/** Time to read the last lines of a command whose pipes stay open, because a child has left its process group. */
const LAST_LINES_MS = 500;

/** Reads lists of process groups, and kills those of the last list when Orrery's end of the pipe closes. */
const GUARD = `trap '' HUP INT TERM
while read -r line; do groups=$line; done
for group in $groups; do kill -KILL "-$group"; done`;

/** Starts the command only when the guard knows its group. */
const STARTER = 'read -r _ && exec /bin/sh -c "$1" </dev/null';

/** How a command ended, in the fields of the fact `program.ended`. */
export type End =
  | { readonly reason: "exit"; readonly code: number }
  | { readonly reason: "signal"; readonly signal: string }
  | { readonly reason: "error"; readonly error: string };

/** What a command does. */
export interface GroupEvents {
  line(text: string, stream: "out" | "err"): void;
  /** Called once, after the last line. */
  ended(end: End): void;
}

/** A command with all processes that it has started. */
export interface ProcessGroup {
  /** Does nothing once the command has ended, since the group's ID may then belong to others. */
  signal(name: "SIGSTOP" | "SIGCONT" | "SIGKILL"): void;
  readonly ended: Promise<void>;
}

/**
 * Runs shell commands, each in a process group of its own. No group outlives Orrery, however Orrery ends: a small shell
 * process waits for that, and kills them.
 */
export class ProcessGroups {
  readonly #groups = new Map<number, ProcessGroup>();
  readonly #guard: ChildProcess;
  readonly #guardEnded: Promise<unknown>;

  constructor() {
    this.#guard = spawn("/bin/sh", ["-c", GUARD], {
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
    });
    this.#guard.stdin?.on("error", () => {});
    this.#guardEnded = new Promise((resolve) =>
      this.#guard.on("exit", resolve).on("error", resolve),
    );
  }

  start(command: string, env: NodeJS.ProcessEnv, events: GroupEvents): ProcessGroup {
    const child = spawn("/bin/sh", ["-c", STARTER, "sh", command], { detached: true, env });
    const { pid } = child;
    if (pid === undefined) {
      const failed = new Promise<Error>((resolve) => child.on("error", resolve));
      return {
        signal() {},
        ended: failed.then(({ message }) => events.ended({ reason: "error", error: message })),
      };
    }
    const group: ProcessGroup = {
      signal: (name) => {
        if (this.#groups.get(pid) === group) signalGroup(pid, name);
      },
      ended: new Promise((resolve) => {
        child.on("close", (code, signal) => {
          events.ended(
            signal === null ? { reason: "exit", code: code ?? 0 } : { reason: "signal", signal },
          );
          resolve();
        });
      }),
    };
    child.on("exit", () => {
      // As systemd does, when the main process of a unit ends.
      group.signal("SIGKILL");
      this.#groups.delete(pid);
      this.#tellGuard();
      setTimeout(() => {
        child.stdout.destroy();
        child.stderr.destroy();
      }, LAST_LINES_MS).unref();
    });
    readLines(child.stdout, (text) => events.line(text, "out"));
    readLines(child.stderr, (text) => events.line(text, "err"));
    this.#groups.set(pid, group);
    this.#tellGuard();
    child.stdin.on("error", () => {}).end("\n");
    return group;
  }

  /** Kills all groups, and waits for their end. */
  async close(): Promise<void> {
    const groups = [...this.#groups.values()];
    for (const group of groups) group.signal("SIGKILL");
    await Promise.all(groups.map(({ ended }) => ended));
    this.#guard.stdin?.end();
    await this.#guardEnded;
  }

  #tellGuard(): void {
    this.#guard.stdin?.write(`${[...this.#groups.keys()].join(" ")}\n`);
  }
}

function signalGroup(id: number, name: NodeJS.Signals): void {
  try {
    process.kill(-id, name);
  } catch {
    // No process of the group is left.
  }
}

/** Passes on whole lines. The rest after the last line end is dropped, because a kill may have cut it short. */
function readLines(stream: Readable, onLine: (text: string) => void): void {
  let rest = "";
  stream.setEncoding("utf8").on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = (lines.pop() ?? "").slice(0, LINE_MAX);
    for (const line of lines) onLine(line.slice(0, LINE_MAX).replace(/\r$/, ""));
  });
}
