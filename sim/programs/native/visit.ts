/** Starts the command of a visitor: in a container as `docker exec` does, or as a line of its own with this machine's programs. */

import { quoteWord } from "../../../core/models/shell/index.js";
import { CONTAINER_VIEW, type VisitProgress } from "../../simulation/index.js";
import type { ContainerRoot } from "../files/index.js";
import type { SimulatedProcess } from "../runtime/index.js";
import { SI } from "./abi/index.js";
import {
  CONTAINER_EXIT,
  execInContainer,
  findCommand,
  StartFailure,
  variablesOf,
} from "./container.js";
import {
  exitCodeIn,
  guarded,
  install,
  type Line,
  sendSignal,
  signalIn,
  signalInfo,
  type Task,
  threadsOf,
} from "./kernel/index.js";
import { containerOf, lineOf, newLine } from "./part.js";
import { DEFAULT_VARIABLES, startLine, tryToStart } from "./start.js";
import { type Terminal, VISITORS } from "./vfs/index.js";

/** As a shell reports the end of a command by a signal. */
export const SIGNALLED = 128;

/** These variables of an image name its own files, which would break the programs of this machine. */
const OF_IMAGE_ONLY = /^(?:PATH|HOME|LANG|LC_\w+|LD_\w+)$/;

/** Whether a container runs, and has a `sh` in its PATH. */
export function hasShell(server: SimulatedProcess): boolean {
  const line = lineOf(server);
  if (!line?.container) return false;
  try {
    findCommand(line.firstThread, "sh", variablesOf(server, line.container).PATH);
    return true;
  } catch (error) {
    if (error instanceof StartFailure) return false;
    throw error;
  }
}

/** The variables of a server, for the programs of this machine. */
export function variablesBeside(server: SimulatedProcess): Record<string, string> {
  const root = containerOf(server);
  const all = Object.entries(root ? variablesOf(server, root) : server.env);
  return Object.fromEntries(
    all.flatMap(([name, value]) =>
      value === undefined || (root && OF_IMAGE_ONLY.test(name)) ? [] : [[name, value]],
    ),
  );
}

/** Lets a script of this machine begin in the working folder of a container. */
export const inFolderOf = ({ directory }: ContainerRoot, script: string): string =>
  `cd ${quoteWord(CONTAINER_VIEW + directory)}; ${script}`;

/** The command of a visitor. */
export class VisitorCommand {
  #line: Line | null = null;
  #task: Task | null = null;

  constructor(private readonly terminal: Terminal) {}

  /** Null while it runs. Jobs in the background don't count. */
  get code(): number | null {
    const status = this.#task?.status ?? null;
    if (status === null) return null;
    return signalIn(status) === 0 ? exitCodeIn(status) : SIGNALLED + signalIn(status);
  }

  get waitsFor(): VisitProgress["waitsFor"] {
    const { terminal } = this;
    if (this.#line === null || terminal.isFull || terminal.watchers.size === 0) return "time";
    const waits = threadsOf(this.#line).flatMap(({ wait, isParked }) => (isParked && wait) || []);
    const needsInput = waits.some(
      ({ queues = [], deadline = Infinity }) =>
        deadline === Infinity && queues.length > 0 && queues.every((each) => each === terminal),
    );
    return needsInput ? "input" : "either";
  }

  /** Runs it with the files, the user and the processes of a container for which `hasShell` holds. */
  startInside(server: SimulatedProcess, script: string): void {
    const line = lineOf(server);
    const root = line?.container;
    if (!line || !root) throw new Error(`${server.unit} is no container that runs`);
    const none = (): [] => [];
    const { terminal } = this;
    VISITORS.set(line, { terminal, viewed: null, hasNetwork: true, tasks: none, servers: none });
    const begin = (): void => {
      const thread = line.addTask(() => {});
      this.#attach(line, thread.task);
      for (const stream of terminal.streams) install(thread, stream);
      const argv = ["sh", "-c", script];
      const result = guarded(() => execInContainer(thread, root, argv, DEFAULT_VARIABLES));
      if (typeof result === "number") line.endTask(thread.task, CONTAINER_EXIT.notExecutable << 8);
    };
    server.enter(() => line.enter(begin));
  }

  /** Runs it as `owner`, which `Run.shell` has made. It sees the host's processes, or those of the container `viewed`. */
  startBeside(
    owner: SimulatedProcess,
    viewed: SimulatedProcess | undefined,
    hasNetwork: boolean,
  ): void {
    const neighbours = (): SimulatedProcess[] =>
      ([...owner.run.processes] as SimulatedProcess[]).filter(
        (each) =>
          each.node === owner.node && (viewed ? each.unit === viewed.unit : !containerOf(each)),
      );
    owner.keepAlive();
    owner.enter(() => {
      const line = newLine(owner);
      VISITORS.set(line, {
        terminal: this.terminal,
        viewed: (viewed && containerOf(viewed)) ?? null,
        hasNetwork,
        tasks: () => neighbours().flatMap((each) => [...(lineOf(each)?.tasks.values() ?? [])]),
        servers: () => neighbours().filter(({ engine }) => !engine.runsOutside),
      });
      line.mayLeaveJobs = true;
      line.borrowedHostname = viewed && containerOf(viewed)?.spec.hostname;
      this.#attach(line, line.firstThread.task);
      line.enter(() => tryToStart(owner, () => startLine(line, false)));
    });
  }

  #attach(line: Line, first: Task): void {
    const { terminal } = this;
    this.#line = line;
    this.#task = first;
    terminal.group = first.group;
    terminal.signal = (signal) => {
      for (const task of line.tasks.values())
        if (task.group === terminal.group) sendSignal(task, signalInfo(signal, SI.USER));
    };
  }
}
