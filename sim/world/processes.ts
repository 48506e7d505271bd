import type { HostStimulus, RunProgram } from "../../core/host/index.js";
import type { Generator, Micros } from "../../core/kernel/index.js";
import { nameMatches, SECOND } from "../../core/kernel/index.js";
import type { ExecProcess, KillProcess } from "../../core/models/systemd/index.js";
import type { ProcessSpec } from "../scenario/index.js";
import { drawSpan } from "../scenario/index.js";

type Running = Pick<ProcessSpec, "stopTakes">;

type Answer = (delay: Micros, stimulus: HostStimulus) => void;

/**
 * Simulates the programs that a scenario describes: when they are ready, when and how they exit,
 * and how they react to SIGTERM. Daemons that are modelled as machines (etcd, fleetd, …) are not
 * run here.
 */
export class ProcessTable {
  readonly #specs: readonly ProcessSpec[];
  readonly #generator: Generator;
  readonly #lines: readonly number[];
  readonly #running = new Map<number, Map<number, Running>>();

  /** @param lines - the hosts of a Procfile. Only there does a `sleep` before the main process take its time, so that stored runs stay as they are */
  constructor(specs: readonly ProcessSpec[], generator: Generator, lines: readonly number[] = []) {
    this.#lines = lines;
    this.#specs = specs;
    this.#generator = generator;
  }

  exec(node: number, process: RunProgram, answer: Answer): void {
    const { pid } = process;
    if (process.role !== "main") {
      const [path, seconds] = process.argv;
      const sleeps = this.#lines.includes(node) && path === "/usr/bin/sleep" && Number(seconds) > 0;
      if (sleeps) this.#add(node, pid, { stopTakes: { low: 0, high: 0 } });
      // Other commands before and after the main process are short and succeed.
      const delay = sleeps ? Math.round(Number(seconds) * SECOND) : MOMENT;
      answer(delay, { kind: "process-exited", pid, code: 0, signal: null });
      return;
    }
    const spec = this.#specs.find(
      ({ match, hosts }) =>
        (hosts === undefined || hosts.includes(node)) && matches(match, process),
    );
    if (spec === undefined) throw new Error(`no process entry matches ${process.unit}`);
    if (process.oneshot === true && spec === this.#specs.at(-1)) {
      answer(MOMENT, { kind: "process-exited", pid, code: 0, signal: null });
      return;
    }
    this.#add(node, pid, spec);
    answer(process.isRestored ? 0 : drawSpan(this.#generator, spec.readyAfter), {
      kind: "process-ready",
      pid,
    });
    if (spec.exits === null) return;
    const { after, code } = spec.exits;
    answer(drawSpan(this.#generator, after), { kind: "process-exited", pid, code, signal: null });
  }

  #add(node: number, pid: number, process: Running): void {
    this.#running.getOrInsert(node, new Map<number, Running>()).set(pid, process);
  }

  /** Sends a signal to a process. A host ignores the exit of a process that has already ended. */
  kill(node: number, kill: KillProcess, answer: Answer): void {
    const { pid, signal } = kill;
    const spec = this.#running.get(node)?.get(pid);
    if (spec === undefined || signal === "SIGHUP") return;
    if (signal === "SIGKILL") {
      this.#running.get(node)?.delete(pid);
      answer(0, { kind: "process-exited", pid, code: null, signal });
      return;
    }
    if (spec.stopTakes === null) return;
    answer(drawSpan(this.#generator, spec.stopTakes), {
      kind: "process-exited",
      pid,
      code: null,
      signal,
    });
  }

  /** Drops the processes of a host that lost power. */
  clear(node: number): void {
    this.#running.delete(node);
  }
}

/**
 * Duration of ExecStartPre= and similar commands, and of programs of Type=oneshot without a
 * description.
 */
const MOMENT: Micros = 1000;

function matches(pattern: string, process: ExecProcess): boolean {
  const program = process.argv[0]?.split("/").at(-1) ?? "";
  const bare = process.unit.replace(/\.[a-z]+$/, "");
  return [process.unit, bare, program].some((name) => nameMatches(pattern, name));
}
