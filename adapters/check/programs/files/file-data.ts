import type { Volume } from "memfs";
import type { Inode } from "./journal.js";
import { resized, withHole } from "./sparse.js";

type MemoryNode = NonNullable<Volume["_core"]["inodes"][number]>;

/** The private fields of such a node. */
interface Storage {
  buf: Buffer;
  capacity: number;
  size: number;
}

/** A file of memfs. It follows the node's own writes, because only memfs knows the position of a descriptor. */
export class FileData implements Inode {
  durable: Buffer = Buffer.alloc(0);
  /** Each is called with the range of a write or truncation, after it. */
  readonly watchers = new Set<(from: number, to: number) => void>();
  readonly #storage: Storage;
  #filledBytes: number;
  /** The ranges that have changed since `#flushed` was the content. */
  readonly #written: [from: number, to: number][] = [];
  #flushed: Buffer | null = null;
  /** Holds `#flushed`, with room for appends. */
  #room: Buffer = this.durable;

  constructor(node: MemoryNode) {
    const storage = node as unknown as Storage;
    const [write, truncate] = [node.write.bind(node), node.truncate.bind(node)];
    this.#storage = storage;
    this.#filledBytes = storage.size;
    node.write = (bytes, offset, length, at = 0) => {
      const count = write(bytes, offset, length, at);
      if (count === 0) return 0;
      this.#filledBytes = Math.max(this.#filledBytes, at + count);
      if (this.#flushed !== null) this.#written.push([at, at + count]);
      for (const watcher of this.watchers) watcher(at, at + count);
      return count;
    };
    node.truncate = (size = 0) => {
      const before = this.#filledBytes;
      // memfs would write the zeros.
      if (size > storage.size)
        Object.assign(storage, { buf: resized(this.view, size), capacity: size, size });
      truncate(size);
      this.#filledBytes = Math.min(before, storage.size);
      this.#flushed = null;
      for (const watcher of this.watchers) watcher(this.#filledBytes, before);
    };
  }

  /** The content without a copy, until the next change. */
  get view(): Buffer {
    return withHole(this.#storage.buf.subarray(0, this.#storage.size), this.#filledBytes);
  }

  read(): Buffer {
    return resized(this.view, this.#storage.size);
  }

  flush(): void {
    const { view } = this;
    const written = this.#written.splice(0);
    // The journal replaces the durable data when it commits a truncation.
    if (this.durable !== this.#flushed) this.#room = this.read();
    else if (view.length > this.#room.length) this.#room = resized(view, 2 * view.length);
    else for (const [from, to] of written) view.copy(this.#room, from, from, to);
    this.durable = withHole(this.#room.subarray(0, view.length), this.#filledBytes);
    this.#flushed = this.durable;
  }
}
