/** What only a line with a visitor sees. */

import { basename } from "node:path/posix";
import { programCommandOf } from "../../../../core/host/index.js";
import { formatTime } from "../../../../core/view/index.js";
import { CONTAINER_VIEW, TIME_FILE } from "../../../simulation/index.js";
import type { ContainerRoot } from "../../files/index.js";
import type { SimulatedProcess } from "../../runtime/index.js";
import { type Kernel, type Task, UID } from "../kernel/index.js";
import type { Terminal } from "./terminal.js";

export interface Visitor {
  readonly terminal: Terminal;
  /** The container whose files are at `CONTAINER_VIEW`. */
  readonly viewed: ContainerRoot | null;
  readonly hasNetwork: boolean;
  /** The processes of other lines that it can list and signal. */
  tasks(): Task[];
  /** The same for the servers of the engines for Node and Go, which have no tasks. */
  servers(): SimulatedProcess[];
}

export const VISITORS: WeakMap<Kernel, Visitor> = new WeakMap();

/** The container that a path leads into, and the path there. */
export function viewedAt(kernel: Kernel, path: string): [ContainerRoot, string] | undefined {
  const root = `${path}/`.startsWith(`${CONTAINER_VIEW}/`) && VISITORS.get(kernel)?.viewed;
  return root ? [root, path.slice(CONTAINER_VIEW.length)] : undefined;
}

const STAT_FIELDS = 52;

/** As much of proc_pid(5) as `ps` reads. */
function filesOfServer({
  pid,
  argv,
  daemon,
  engine,
  path,
}: SimulatedProcess): Record<string, string> {
  const words = engine.isJavaScript
    ? ["node", ...argv.slice(1)]
    : [programCommandOf(daemon)?.module ?? path, ...argv.slice(2)];
  const name = basename(words[0] ?? "");
  const ids = `${UID}\t`.repeat(4);
  return {
    cmdline: words.map((word) => `${word}\0`).join(""),
    comm: `${name}\n`,
    stat: `${pid} (${name}) S 1 ${pid} ${pid}${" 0".repeat(STAT_FIELDS - 6)}\n`,
    statm: "0 0 0 0 0 0 0\n",
    status: `Name:\t${name}\nState:\tS (sleeping)\nTgid:\t${pid}\nPid:\t${pid}\nPPid:\t1\nUid:\t${ids}\nGid:\t${ids}\n`,
  };
}

/** A file, a folder or a device, as in `Entry`. */
type VisitorEntry = string | { names: string[] } | { device: number; open(): Terminal };

export function entryForVisitor(kernel: Kernel, path: string): VisitorEntry | undefined {
  const visitor = VISITORS.get(kernel);
  if (visitor === undefined) return undefined;
  const { terminal } = visitor;
  if (path === "/dev/tty" && terminal.isTerminal) return { device: 0x500, open: () => terminal };
  if (path === TIME_FILE) return `${formatTime(kernel.owner.run.at)}\n`;
  const [, pid, name] = /^\/proc\/(\d+)(?:\/(\w+))?$/.exec(path) ?? [];
  const server = visitor.servers().find((each) => each.pid === Number(pid));
  if (server === undefined || kernel.tasks.has(server.pid)) return undefined;
  const files = new Map(Object.entries(filesOfServer(server)));
  return name === undefined ? { names: [...files.keys()] } : files.get(name);
}

/** The ids of the processes that a line lists in /proc. */
export function pidsSeenBy(kernel: Kernel): number[] {
  const visitor = VISITORS.get(kernel);
  const others = visitor === undefined ? [] : [...visitor.servers(), ...visitor.tasks()];
  return [...new Set([...others.map(({ pid }) => pid), ...kernel.tasks.keys()])];
}

export function taskSeenBy(kernel: Kernel, pid: number): Task | undefined {
  const others = VISITORS.get(kernel)?.tasks();
  return kernel.tasks.get(pid) ?? others?.find((each) => each.pid === pid);
}
