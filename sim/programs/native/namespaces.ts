/** The parts of a host's kernel that only some of its lines share. See namespaces(7). */

import type { Process } from "../runtime/index.js";
import { type Kernel, memoriesOf, type Segment } from "./kernel/index.js";

/** Names the namespaces of the host itself. */
export const OF_HOST = "";

/** Processes of one host share a namespace if they have the same name for it. */
interface NamespaceNames {
  readonly network: string;
  readonly ipc: string;
  /** Whether the IPC namespace stays while it has no process, as that of a host or a pod does. */
  readonly outlastsProcesses: boolean;
}

export function namespacesOf({ container, pod }: Process): NamespaceNames {
  if (pod !== undefined) return { network: pod.address, ipc: pod.address, outlastsProcesses: true };
  if (container === undefined) return { network: OF_HOST, ipc: OF_HOST, outlastsProcesses: true };
  const { engine, network } = container.launch;
  const name = `${engine}-${network?.joins || container.name}`;
  return {
    network: network === null ? OF_HOST : name,
    ipc: name,
    outlastsProcesses: Boolean(network?.joins),
  };
}

/** Its POSIX shared memory is the folder /dev/shm, which is on the disk. */
export class IpcNamespace {
  /** By their ids. */
  readonly segments = new Map<number, Segment>();
  readonly #lines = new Set<Kernel>();

  constructor(private readonly outlastsProcesses: boolean) {}

  get isOver(): boolean {
    return this.#lines.size === 0 && !this.outlastsProcesses;
  }

  join(line: Kernel): void {
    this.#lines.add(line);
  }

  leave(line: Kernel): void {
    if (!this.#lines.delete(line)) return;
    for (const [id, segment] of this.segments) {
      if (!this.isOver && !(segment.isRemoved && this.attachmentsOf(segment) === 0)) continue;
      segment.file.close();
      this.segments.delete(id);
    }
  }

  attachmentsOf({ file }: Segment): number {
    return [...this.#lines]
      .flatMap(memoriesOf)
      .flatMap((memory) => memory.areas())
      .filter(({ name }) => name === file.name).length;
  }

  /** Frees the real memory. */
  close(): void {
    for (const { file } of this.segments.values()) file.close();
    this.segments.clear();
  }
}
