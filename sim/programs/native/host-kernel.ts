/** What the lines and containers of one host share, from a boot to the end of it. */

import type { FileNode } from "../files/index.js";
import type { Process } from "../runtime/index.js";
import {
  endThread,
  type HostKernel,
  holdsRobustMutex,
  type Kernel,
  type Namespaces,
  type Sleeper,
  threadsOf,
} from "./kernel/index.js";
import { IpcNamespace, namespacesOf, OF_HOST } from "./namespaces.js";
import type { UnixSocket } from "./sockets/index.js";
import { type FileLocks, type Inotify, PageCache, type Pipe } from "./vfs/index.js";

/** Files are known by their nodes, because each container has its own paths for them. */
class BootedKernel implements HostKernel {
  readonly lines = new Set<Kernel>();
  readonly locks = new WeakMap<FileNode, FileLocks>();
  readonly fifos = new WeakMap<FileNode, Pipe>();
  readonly socketFiles = new Map<FileNode, UnixSocket>();
  readonly inotifies = new Set<Inotify>();
  readonly pageCache = new PageCache();
  readonly sleepers = new Set<Sleeper>();
  /** By the names of their namespaces. A line that shares no IPC namespace is the key of its own. */
  readonly #abstractSockets = new Map<string, Map<string, UnixSocket>>();
  readonly #ipcs = new Map<string | Kernel, IpcNamespace>();
  /** Whether no process can notice any more what an ending line leaves behind. */
  #isEnding = false;

  join(line: Kernel): Namespaces {
    const names = namespacesOf(line.owner);
    // A container among the scenario's programs has the network of its host, but its own shared memory.
    const isAlone = line.container !== null && names.ipc === OF_HOST;
    if (!isAlone) line.container?.joinSharedMemory(names.ipc, !this.#ipcs.has(names.ipc));
    const ipc = this.#ipcs.getOrInsertComputed(
      isAlone ? line : names.ipc,
      () => new IpcNamespace(!isAlone && names.outlastsProcesses),
    );
    ipc.join(line);
    this.lines.add(line);
    return { ipc, abstractSockets: this.#abstractSockets.getOrInsert(names.network, new Map()) };
  }

  release(line: Kernel): void {
    if (this.#isEnding) return;
    const threads = threadsOf(line);
    const holdsMutex = threads.some(holdsRobustMutex);
    for (const thread of threads) endThread(thread);
    // The disk has read the mappings before the robust mutexes in them were marked.
    if (holdsMutex) this.pageCache.collectAgain(line);
    for (const task of line.tasks.values())
      for (const { description } of task.descriptors.values())
        if (description.isOfHost) description.release(task);
  }

  leave(line: Kernel): void {
    this.lines.delete(line);
    this.pageCache.leave(line);
    for (const [name, ipc] of this.#ipcs) {
      ipc.leave(line);
      if (ipc.isOver) this.#ipcs.delete(name);
    }
    this.#freeIfOver();
  }

  /** The host goes down, or the run is over. Its lines may end later. */
  shutDown(): void {
    this.#isEnding = true;
    this.#freeIfOver();
  }

  #freeIfOver(): void {
    if (!this.#isEnding || this.lines.size > 0) return;
    this.pageCache.close();
    for (const ipc of this.#ipcs.values()) ipc.close();
    this.#ipcs.clear();
  }
}

/** The kernels of the hosts that are up. */
export class HostKernels {
  readonly #byHost = new Map<string, BootedKernel>();

  /** The kernel for the line of a process. */
  of({ host }: Process): HostKernel {
    return this.#byHost.getOrInsertComputed(host, () => new BootedKernel());
  }

  shutDown(host: string): void {
    this.#byHost.get(host)?.shutDown();
    this.#byHost.delete(host);
  }

  shutDownAll(): void {
    for (const host of this.#byHost.keys()) this.shutDown(host);
  }
}
