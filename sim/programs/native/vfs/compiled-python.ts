/**
 * Keeps the files that Python compiles beside the disk, for all starts of a host in one run. Most images and some installers have none,
 * and compiling a framework takes seconds at each start. On the disk they would be points of the sweep, and losses in a story.
 */

import { dirname, resolve } from "node:path/posix";
import type { ProgramRun } from "../../runtime/index.js";
import { AT, NO_BYTES, O } from "../abi/index.js";
import { attached, type Description, type Task, type Thread } from "../kernel/index.js";
import { MadeUpFile } from "./open-files.js";
import { MachineNode } from "./proc.js";

/** `_write_atomic` of importlib writes to such a name with a number behind it, and then renames the file. */
const COMPILED = /\/__pycache__\/[^/]+\.pyc$/;
const DRAFT = /\/__pycache__\/[^/]+\.pyc\.\d+$/;

/** Whether a call may concern such a file. Python names them from the working directory. */
export const isOfPython = (folder: number, path: string): boolean =>
  folder === AT.FDCWD && path.includes("/__pycache__");

class Draft extends MadeUpFile {
  readonly parts: Buffer[] = [];

  override write(bytes: Buffer): number {
    this.parts.push(Buffer.from(bytes));
    return bytes.length;
  }
}

const absolute = ({ task }: Thread, path: string): string => resolve(task.directory.path, path);

/** Python compares each with the time and the size of its source, so none can be stale. */
class CompiledPython {
  /** The latest of each thread. Forks of one process choose the same names. */
  readonly #drafts = new WeakMap<Thread, Draft>();
  /** The folder in which each process has last looked for one in vain, as importlib does before it compiles. */
  readonly #missed = new WeakMap<Task, string>();

  /** @param files - by path */
  constructor(readonly files: Map<string, MachineNode> = new Map()) {}

  /** Whether this folder is only made for compiled files. One that `cp` or `tar` makes must exist. */
  hasFolder({ task }: Thread, path: string): boolean {
    return path.endsWith("/__pycache__") && this.#missed.get(task) === path;
  }

  /** Null unless the file is one of these. */
  open(thread: Thread, given: string, flags: number): Description | null {
    if (flags & O.EXCL && DRAFT.test(given)) {
      const path = absolute(thread, given);
      const draft = new Draft({ node: new MachineNode(path, NO_BYTES), path }, flags);
      this.#drafts.set(thread, draft);
      return draft;
    }
    if ((flags & O.ACCMODE) !== O.RDONLY || !COMPILED.test(given)) return null;
    const path = absolute(thread, given);
    const node = this.files.get(path);
    if (node === undefined) this.#missed.set(thread.task, dirname(given));
    return node === undefined ? null : new MadeUpFile({ node, path }, flags, node.content);
  }

  /** Returns whether the file is one of these. */
  rename(thread: Thread, from: string, to: string): boolean {
    const draft = this.#drafts.get(thread);
    if (draft?.path !== absolute(thread, from)) return false;
    const path = absolute(thread, to);
    this.#drafts.delete(thread);
    this.files.set(path, new MachineNode(path, Buffer.concat(draft.parts)));
    return true;
  }
}

const byHost = attached((_: ProgramRun) => new Map<string, CompiledPython>());

/** The compiled files of a run, by host and path. */
export type CompiledFiles = ReadonlyMap<string, ReadonlyMap<string, Buffer>>;

export function compiledIn(run: ProgramRun): CompiledFiles {
  const contentsOf = ({ files }: CompiledPython): Map<string, Buffer> =>
    new Map([...files].map(([path, { content }]) => [path, content]));
  return new Map([...byHost(run)].map(([key, compiled]) => [key, contentsOf(compiled)]));
}

/** The run gets nodes of its own, so that it cannot change what the next run inherits. */
export function inheritCompiled(run: ProgramRun, earlier: CompiledFiles): void {
  for (const [key, files] of earlier) {
    const nodes = [...files].map(([path, bytes]) => [path, new MachineNode(path, bytes)] as const);
    byHost(run).set(key, new CompiledPython(new Map(nodes)));
  }
}

export function compiledPythonOf({ kernel: { owner, container } }: Thread): CompiledPython {
  const { run, host } = owner;
  // Two images can have different sources under one path, with the same time.
  return byHost(run).getOrInsertComputed(
    `${host} ${container && owner.path}`,
    () => new CompiledPython(),
  );
}
