/**
 * A mapped file of the disk has a copy in a memory file of the same size, which processes really map. So Linux shares its pages,
 * also between lines, and raises SIGBUS beyond its end. Writes are copied there, and the disk finds stores by comparing.
 */

import {
  type Content,
  type FileData,
  type FileNode,
  isScratch,
  OpenFile,
  type Range,
  type SharedMapping,
} from "../../files/index.js";
import { type Kernel, memoriesOf, Timer } from "../kernel/index.js";
import { type Area, MemoryFile } from "../trace/index.js";

declare module "../kernel/index.js" {
  interface HostKernel {
    readonly pageCache: PageCache;
  }
}

/** Linux's dirty_writeback_centisecs. A store must be found early, or it would never get old enough to be written back. */
const WRITEBACK_NS = 5e9;

/** A larger copy is read by calls. */
const VIEWED_BYTES_MAX = 2 * 2 ** 30;

/** Copies a file to real memory, where its holes stay holes. */
export function inMemory(content: Content): MemoryFile {
  const copy = new MemoryFile();
  copy.resize(content.size);
  for (const { at, bytes } of content.pieces()) copy.write(bytes, at);
  return copy;
}

interface Cached {
  readonly copy: MemoryFile;
  readonly follow: (from: number, to: number) => void;
}

/** What one line has mapped. */
interface Mapped {
  /** The writer is null while no mapping of the line can be written, or be made writable. */
  readonly files: Map<FileData, { readonly copy: MemoryFile; writer: SharedMapping | null }>;
  /** The real files that are mapped as shared. A later write to the host's copy would not reach those mappings. */
  readonly sharedReal: Set<FileNode>;
  readonly writeback: Timer;
}

/** The mapped files of one host. */
export class PageCache {
  /** The files whose descriptors have gone to another line. */
  readonly passed = new WeakSet<FileData>();
  readonly #files = new Map<FileData, Cached>();
  readonly #byLine = new Map<Kernel, Mapped>();
  /** The copies that were handed over, each with the line that has taken it. */
  readonly #taken = new Map<FileData, { readonly copy: MemoryFile; readonly line: Kernel }>();

  /** @param writer - the open file, if stores to this mapping can reach it */
  copyOf(line: Kernel, data: FileData, writer: OpenFile | null): MemoryFile {
    const { copy } = this.#cached(data);
    const { files, writeback } = this.#mappedBy(line);
    if (files.size === 0) writeback.set(line.now + WRITEBACK_NS, WRITEBACK_NS);
    const mapped = files.getOrInsertComputed(data, () => ({ copy, writer: null }));
    if (writer !== null && mapped.writer === null) {
      const bytes = ([from, to]: Range): Buffer =>
        copy.size > VIEWED_BYTES_MAX ? copy.read(to - from, from) : copy.view().subarray(from, to);
      const end = (): number => copy.endOfData(data.latest.filledBytes);
      // The mapping ends with this line, whichever line has opened the file.
      const file = new OpenFile(line.owner, writer.path, writer.node, writer.flags);
      mapped.writer = { file, offset: 0, end, bytes, touched: (range) => copy.extents(range) };
      line.disk.mapped.add(mapped.writer);
    }
    return copy;
  }

  /** Hands over the copy of a file, which from now on is all that is left of it. Its mappings stay valid. */
  takeCopy(line: Kernel, data: FileData): MemoryFile {
    const { copy, follow } = this.#cached(data);
    line.disk.mapped.remove(({ file }) => file.inode === data);
    data.watchers.delete(follow);
    this.#files.delete(data);
    for (const { files } of this.#byLine.values()) files.delete(data);
    this.#taken.set(data, { copy, line });
    return copy;
  }

  /** The file that a line's stores to an area reach. */
  fileOf(line: Kernel, { name, permissions }: Area): OpenFile | undefined {
    if (!permissions.endsWith("s")) return undefined;
    const { files } = this.#mappedBy(line);
    return files.values().find(({ copy }) => copy.name === name)?.writer?.file;
  }

  shareReal(line: Kernel, node: FileNode): void {
    this.#mappedBy(line).sharedReal.add(node);
  }

  isSharedReal(node: FileNode): boolean {
    return this.#byLine.values().some(({ sharedReal }) => sharedReal.has(node));
  }

  /** Finds the stores to the mappings of a line whose end the disk has already seen. */
  collectAgain(line: Kernel): void {
    for (const { writer } of this.#mappedBy(line).files.values()) {
      if (writer === null) continue;
      line.disk.mapped.add(writer);
      line.disk.mapped.remove((each) => each === writer);
    }
  }

  /** Frees what only this line has used. The disk has already taken its stores. */
  leave(line: Kernel): void {
    const { files } = this.#mappedBy(line);
    this.#byLine.delete(line);
    for (const data of files.keys()) this.#dropIfUnused(data);
    for (const [data, taken] of this.#taken) {
      if (taken.line !== line || this.passed.has(data)) continue;
      taken.copy.close();
      this.#taken.delete(data);
    }
  }

  /** Frees the rest, after the last line has left. */
  close(): void {
    for (const { copy } of this.#taken.values()) copy.close();
    this.#taken.clear();
  }

  #mappedBy(line: Kernel): Mapped {
    return this.#byLine.getOrInsertComputed(line, () => ({
      files: new Map(),
      sharedReal: new Set(),
      writeback: new Timer(line, () => this.#collect(line)),
    }));
  }

  #cached(data: FileData): Cached {
    return this.#files.getOrInsertComputed(data, () => {
      const copy = inMemory(data.latest);
      const follow = (from: number, to: number): void => {
        copy.resize(data.size);
        copy.write(data.latest.bytes(from, to), from);
      };
      data.watchers.add(follow);
      return { copy, follow };
    });
  }

  /** Finds the stores of a line, and frees the copies that nobody maps. Returns whether the line has any left. */
  #collect(line: Kernel): boolean {
    const { disk } = line;
    const { files } = this.#mappedBy(line);
    let unmapped: readonly string[] = [...files.values()].map(({ copy }) => copy.name);
    for (const memory of memoriesOf(line)) unmapped = memory.unmapped(unmapped);
    for (const [data, { copy, writer }] of files) {
      if (unmapped.includes(copy.name)) {
        disk.mapped.remove((each) => each === writer);
        files.delete(data);
        this.#dropIfUnused(data);
      } else if (writer !== null && !isScratch(writer.file.path)) disk.mapped.collect(data);
    }
    return files.size > 0;
  }

  #dropIfUnused(data: FileData): void {
    const cached = this.#files.get(data);
    if (cached === undefined || this.#byLine.values().some(({ files }) => files.has(data))) return;
    data.watchers.delete(cached.follow);
    cached.copy.close();
    this.#files.delete(data);
  }
}
