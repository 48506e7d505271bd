import { basename, dirname } from "node:path";
import { type FileNode, unless } from "../../files/index.js";
import { aligned, bytesOfName, fail, ints, POLL, struct } from "../abi/index.js";
import { Description, type Kernel, type Named } from "../kernel/index.js";
import { pathOnDisk } from "./machine.js";

declare module "../kernel/index.js" {
  interface HostKernel {
    readonly inotifies: Set<Inotify>;
  }
}

export const IN = {
  MODIFY: 0x2,
  ATTRIB: 0x4,
  CLOSE_WRITE: 0x8,
  MOVED_FROM: 0x40,
  MOVED_TO: 0x80,
  CREATE: 0x100,
  DELETE: 0x200,
  DELETE_SELF: 0x400,
  MOVE_SELF: 0x800,
  IGNORED: 0x8000,
  DONT_FOLLOW: 0x200_0000,
  MASK_ADD: 0x2000_0000,
  ISDIR: 0x4000_0000,
  ONESHOT: 1 << 31,
} as const;

const EVENT_BYTES = 16;

/** See inotify(7). */
export class Inotify extends Description {
  override readonly isOfHost = true;
  readonly #watches = new Map<FileNode, { readonly id: number; readonly mask: number }>();
  readonly #events: Buffer[] = [];
  #lastId = 0;

  constructor(private readonly kernel: Kernel) {
    super();
    kernel.host.inotifies.add(this);
  }

  watch(node: FileNode, mask: number): number {
    const old = this.#watches.get(node);
    const id = old?.id ?? ++this.#lastId;
    this.#watches.set(node, { id, mask: mask & IN.MASK_ADD ? mask | (old?.mask ?? 0) : mask });
    return id;
  }

  unwatch(id: number): void {
    const [node] = [...this.#watches].find(([, each]) => each.id === id) ?? fail("EINVAL");
    this.#watches.delete(node);
    this.#add(ints(id, IN.IGNORED, 0, 0));
  }

  report(node: FileNode, event: number, name = "", cookie = 0): void {
    const watch = this.#watches.get(node);
    if (watch === undefined) return;
    const size = name === "" ? 0 : aligned(bytesOfName(name).length + 1, EVENT_BYTES);
    const isWanted = watch.mask & event & ~IN.ISDIR;
    if (isWanted)
      this.#add(struct(EVENT_BYTES + size, ints(watch.id, event, cookie, size), bytesOfName(name)));
    if (event & IN.DELETE_SELF || (isWanted && watch.mask & IN.ONESHOT)) this.unwatch(watch.id);
  }

  #add(event: Buffer): void {
    if (!this.#events.at(-1)?.equals(event)) this.#events.push(event);
    this.changed();
  }

  override get unreadBytes(): number {
    return this.#events.reduce((sum, { length }) => sum + length, 0);
  }

  override poll(): number {
    return this.#events.length > 0 ? POLL.IN : 0;
  }

  override read(size: number): Buffer | null {
    if (this.#events.length === 0) return null;
    let [count, room] = [0, size];
    for (const { length } of this.#events) {
      room -= length;
      if (room >= 0) count++;
    }
    return count > 0 ? Buffer.concat(this.#events.splice(0, count)) : fail("EINVAL");
  }

  protected override close(): void {
    this.kernel.host.inotifies.delete(this);
  }
}

/** Reports a change to those who watch the file or its folder. */
export function notify(kernel: Kernel, { node, path }: Named, event: number): void {
  for (const instance of kernel.host.inotifies) {
    const folder = unless(() => kernel.disk.overlay.find(pathOnDisk(kernel, dirname(path))).node);
    const cookie = event & (IN.MOVED_FROM | IN.MOVED_TO) ? node.ino : 0;
    if (folder !== undefined && event !== IN.DELETE_SELF)
      instance.report(folder, event | (node.isDirectory ? IN.ISDIR : 0), basename(path), cookie);
    if (event & (IN.MODIFY | IN.ATTRIB | IN.CLOSE_WRITE)) instance.report(node, event);
    else if (event === IN.MOVED_TO) instance.report(node, IN.MOVE_SELF);
    else if (node.nlink === 0) instance.report(node, IN.DELETE_SELF);
  }
}
