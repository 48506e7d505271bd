import { statSync } from "node:fs";
import type { LogRecord } from "../../../core/kernel/index.js";
import { openFile } from "../../../sim/cache/index.js";
import { BlockReader, type LogBlock } from "./block-reader.js";
import { type Program, thisProgram } from "./build.js";
import { digestOf } from "./digest.js";
import { IndexFile, IndexWriter, type Stored } from "./index-file.js";
import type { FilePlace, LogReader } from "./reader.js";

/** Limits of a block. A single record can be larger. */
const BLOCK_RECORDS = 2_048;
const BLOCK_BYTES = 1 << 20;

/** Computes an index from the records of a log, block by block. */
export interface Indexer<Index> {
  append(record: LogRecord): void;
  /** Ends a block. */
  cut(): void;
  /** The index. Its large parts were stored before. */
  finish(): Index;
}

/** Everything in the file of an index, apart from values that are read when they are needed. */
interface Contents<Index> {
  readonly program: Program;
  /** The state of the log's file when it was read, and the checksum of the bytes of its indexed part. */
  readonly stamp: string;
  readonly digest: string;
  /** The end of the indexed part. */
  readonly end: FilePlace;
  readonly blocks: readonly LogBlock[];
  readonly records: number;
  /** Size of the file without what the indexer stored at its end. */
  readonly kept: number;
  readonly index: Index;
}

/**
 * Reads a log and writes its index to a file. The index covers the intact records.
 *
 * @param create - creates the indexer, which can store values in the file
 * @param progress - called for each block with the bytes read so far
 * @param earlier - the index in that file, if `create` continues it. Only what follows in the log is read
 * @throws errors of the operating system; the file is then as it was
 */
export function writeIndex<Index>(
  reader: LogReader,
  path: string,
  create: (store: <T>(value: T) => Stored<T>) => Indexer<Index>,
  progress: (bytes: number) => void = () => {},
  earlier: IndexedPart<Index> | null = null,
): void {
  const { kept, blocks: old, records, end } = earlier?.contents ?? startOf(reader);
  // An index repeats what the log says, so it is as private as the log.
  const writer = new IndexWriter(path, kept, 0o600 | (statSync(reader.path).mode & 0o044));
  // `progress` may end the process, when the user cancels.
  const discard = (): void => writer.discard();
  process.once("exit", discard);
  try {
    const stamp = stampOf(reader.path);
    const indexer = create(writer.add);
    const blocks = old.filter((block) => block.first < records);
    let count = records;
    blocks.push({ first: count, place: end });
    let [first, offset] = [count, end.offset];
    for (const record of reader.records(end)) {
      indexer.append(record);
      count++;
      if (count - first < BLOCK_RECORDS && reader.offset - offset < BLOCK_BYTES) continue;
      indexer.cut();
      [first, offset] = [count, reader.offset];
      blocks.push({ first, place: reader.place });
      progress(offset);
    }
    indexer.cut();
    const contents: Contents<Index> = {
      program: thisProgram(),
      stamp,
      digest: digestOfLog(reader.path, reader.place),
      end: reader.place,
      blocks,
      records: count,
      kept: writer.size,
      index: indexer.finish(),
    };
    writer.finish(contents);
  } catch (error) {
    discard();
    throw error;
  } finally {
    process.off("exit", discard);
  }
}

/** Where a new index begins. */
function startOf({
  start,
}: LogReader): Pick<Contents<never>, "kept" | "blocks" | "records" | "end"> {
  return { kept: 0, blocks: [], records: 0, end: start };
}

/** The part of a log that has an index. */
export class IndexedPart<Index> {
  /** Everything that is read at once. */
  readonly contents: Contents<Index>;
  readonly #file: IndexFile;
  readonly #records: BlockReader;

  private constructor(file: IndexFile, records: BlockReader, contents: Contents<Index>) {
    this.#file = file;
    this.#records = records;
    this.contents = contents;
  }

  /** What the indexer returned. */
  get index(): Index {
    return this.contents.index;
  }

  /** The position behind the last indexed record. */
  get end(): FilePlace {
    return this.contents.end;
  }

  /**
   * Opens the index of a log. Returns null if there is none, or one of another version, of another log, of an earlier
   * state of the log that is more than a continuation, or a damaged one.
   *
   * @typeParam Index - what the indexer of this program returns
   */
  static open<Index>(reader: LogReader, path: string): IndexedPart<Index> | null {
    const file = IndexFile.open(path);
    if (file === null) return null;
    const contents = file.contents;
    if (isContents<Index>(contents) && isIndexOf(contents, reader.path)) {
      return new IndexedPart(file, new BlockReader(reader, contents.blocks), contents);
    }
    file.close();
    return null;
  }

  close(): void {
    this.#file.close();
  }

  /** The record with an index. @throws LogChanged if it is not in the log any more */
  record(index: number): LogRecord {
    return this.#records.record(index);
  }

  /** True if this record was read lately, or another one near it. */
  isNear(index: number): boolean {
    return this.#records.isNear(index);
  }

  /** A value that the indexer stored; null if it is damaged. */
  read<T>(place: Stored<T>): T | null {
    return this.#file.read(place);
  }
}

/** The contents have this type if the same program wrote them. */
function isContents<Index>(value: unknown): value is Contents<Index> {
  if (typeof value !== "object" || value === null || !("program" in value)) return false;
  const [found, here] = [value.program, thisProgram()];
  return (
    typeof found === "object" &&
    found !== null &&
    "version" in found &&
    found.version === here.version &&
    "indexing" in found &&
    found.indexing === here.indexing
  );
}

/**
 * True if the log still begins with what was indexed. A file that nothing has touched since is not read again. Should
 * the disk have damaged it, that shows when a block is read.
 */
function isIndexOf({ stamp, digest, end }: Contents<unknown>, log: string): boolean {
  return stamp === stampOf(log) || digest === digestOfLog(log, end);
}

/** Unlike the time of modification, `ctime` cannot be set, and a copy doesn't keep it. */
function stampOf(log: string): string {
  const { ino, size, ctimeNs } = statSync(log, { bigint: true });
  return `${ino} ${size} ${ctimeNs}`;
}

function digestOfLog(log: string, { offset }: FilePlace): string {
  using file = openFile(log);
  return digestOf(file.fd, offset).toString("hex");
}
