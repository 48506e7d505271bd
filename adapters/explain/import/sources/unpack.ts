import { pipeline, Readable } from "node:stream";
import { createGunzip, createZstdDecompress } from "node:zlib";
import { encodingOf } from "../../../../core/text/words/index.js";
import { NO_LOG } from "../../../../core/view/index.js";
import { isBinary, LineSplitter } from "./lines.js";
import { type Member, type Name, problemOf, type Source } from "./walk.js";

/** Limits of one import. Only what comes out of archives counts towards `bytes`. */
export interface Limits {
  readonly files: number;
  readonly bytes: number;
  /** From this size, a file that was compressed more than `RATIO_MAX` times is refused. Logs reach a tenth of that. */
  readonly ratioFrom: number;
  /** A ZIP archive lists its files at its end, so one from a pipe or another archive is held in memory, up to this size. */
  readonly zipBytes: number;
}

export const LIMITS: Limits = { files: 100_000, bytes: 20e9, ratioFrom: 100e6, zipBytes: 250e6 };
const RATIO_MAX = 250;

/** Enough for a rotated log in a compressed bundle in another one. */
const DEPTH_MAX = 5;
const HEAD_BYTES = 4_096;

/** An input is beyond a limit. */
export class TooLarge extends Error {
  constructor(
    readonly file: string,
    readonly found: string,
    readonly expected: string,
  ) {
    super(`${file}: ${found}`);
  }
}

/** Takes the lines of one file. */
export interface LineSink {
  push(line: string): void;
  /** Is offered the next part of a long line. Unless it takes them, such a line is cut. */
  pushPart?(text: string): boolean;
  /** True if the rest of the file is of no use. */
  readonly isDone: boolean;
}

/** Takes the files of an import. */
export interface FileSink<Lines extends LineSink> {
  open(name: Name): Lines;
  close(lines: Lines): void;
  skip(file: string, reason: string): void;
}

/** Takes files as they are. Only those that cannot be read to their end are skipped. */
interface ByteSink extends Pick<FileSink<LineSink>, "skip"> {
  /** Whether to read this member of an archive. */
  wants(name: string): boolean;
  take(file: string, chunks: AsyncIterable<Buffer>): Promise<void>;
}

/** The magic number of a frame, or of a skippable one, with which pzstd begins a file. See RFC 8878, section 3.1. */
const ZSTD = /^(?:28b52ffd|5.2a4d18)/;

/** How a file with these first bytes is packed; null if it isn't. */
export function packingOf(
  file: string,
  head: Buffer,
): "gzip" | "zstd" | "xz" | "tar" | "zip" | null {
  const start = head.toString("latin1", 0, 262);
  if (start.startsWith("\x1f\x8b")) return "gzip";
  if (ZSTD.test(head.toString("hex", 0, 4))) return "zstd";
  if (start.startsWith("\xfd7zXZ\0")) return "xz";
  if (start.endsWith("ustar") && start.length === 262) return "tar";
  return start.startsWith("PK\x03\x04") && !PACKAGE.test(file) ? "zip" : null;
}

/** Files that hold logs in a form that Orrery does not read, by their first bytes. */
const OTHERS: readonly (readonly [start: string, reason: string])[] = [
  [
    "LPKSHHRH",
    "it is a binary journal; convert it with `journalctl --file FILE -o json -a > HOST.json`",
  ],
  ["BZh9", "it is compressed with bzip2; use `bzip2 -dc FILE | orrery explain -`"],
  ['{"orrery":', NO_LOG.ofOrrery],
];

/** Programs and documents that are ZIP archives too. */
const PACKAGE = /\.(?:[jw]ar|whl|(?:doc|xls|ppt)x|od[tsp])$/i;

/** Hears of each block that was read, with the number of files and bytes of text so far. */
export type Progress = (file: string, files: number, bytes: number) => void;

/** Reads files, and the files in gzip, zstd, xz, tar and ZIP archives, as streams. Nothing is written to disk. */
export class Unpacker<Lines extends LineSink> {
  readonly #sink: FileSink<Lines> | ByteSink;
  readonly #limits: Limits;
  /** The .xz files inside the one that is being read, which wait for the decoder; null outside of one. */
  #innerXz: (() => Promise<void>)[] | null = null;
  #innerXzBytes = 0;
  readonly #progress: Progress | undefined;
  #files = 0;
  #bytes = 0;
  #textBytes = 0;

  constructor(sink: FileSink<Lines> | ByteSink, limits: Limits = LIMITS, progress?: Progress) {
    this.#progress = progress;
    this.#sink = sink;
    this.#limits = limits;
  }

  /** @throws TooLarge */
  async read(source: Source, depth = 0): Promise<void> {
    const { file } = source;
    const { files } = this.#limits;
    if (++this.#files > files) throw new TooLarge(file, "too many files", `at most ${files}`);
    if ("problem" in source) return this.#sink.skip(file, source.problem);
    const input = new Input(source.bytes);
    const head = await input.head();
    const start = head.toString("latin1", 0, 262);
    const packing = packingOf(file, head);
    const other = OTHERS.find(([magic]) => start.startsWith(magic));
    if (packing !== null && depth >= DEPTH_MAX)
      this.#sink.skip(file, "it is inside too many archives");
    else if (packing === "gzip" || packing === "zstd")
      await this.#readByZlib(packing, source, input, depth);
    else if (packing === "xz") await this.#readXz(source, input, depth);
    else if (packing === "tar") await this.#readTar(source, input, depth);
    else if (packing === "zip") await this.#readZip(source, input, depth);
    else if ("take" in this.#sink) await this.#sink.take(file, input.chunks());
    else if (other !== undefined) this.#sink.skip(file, other[1]);
    else if (isBinary(head)) this.#sink.skip(file, NO_LOG.binary);
    else if (head.length > 0 || input.failure === null) {
      const lines = this.#sink.open(source);
      const splitter = new LineSplitter(
        encodingOf(head),
        (line) => lines.push(line),
        lines.pushPart?.bind(lines),
      );
      for await (const chunk of input.chunks()) {
        splitter.push(chunk);
        this.#textBytes += chunk.length;
        this.#progress?.(file, this.#files, this.#textBytes);
        if (lines.isDone) break;
      }
      splitter.end();
      this.#sink.close(lines);
    }
    await input.close();
    if (input.failure instanceof TooLarge) throw input.failure;
    if (input.failure !== null) this.#sink.skip(file, problemOf(input.failure));
  }

  async #readByZlib(
    packing: "gzip" | "zstd",
    { path: _, ...source }: Source,
    input: Input,
    depth: number,
  ): Promise<void> {
    const create = packing === "gzip" ? createGunzip : createZstdDecompress;
    const unpacked = create({ chunkSize: 65_536 });
    pipeline(input.chunks(), unpacked, () => {});
    const bytes = this.#limited(source.file, unpacked, () => unpacked.bytesWritten);
    await this.read({ ...source, bytes }, depth + 1);
  }

  async #readXz({ path: _, ...source }: Source, input: Input, depth: number): Promise<void> {
    if (this.#innerXz !== null) {
      const whole = await input.whole(this.#limits.zipBytes - this.#innerXzBytes);
      if (whole === null)
        return this.#sink.skip(
          source.file,
          "its archive has too much xz inside xz; unpack the archive",
        );
      this.#innerXzBytes += whole.length;
      this.#innerXz.push(async () => {
        await this.read({ ...source, bytes: Readable.from([whole]) }, depth);
        this.#innerXzBytes -= whole.length;
      });
      return;
    }
    const { unpackXz } = await import("./xz.js");
    let packedBytes = 0;
    const chunks = unpackXz(input.chunks(), (size) => {
      packedBytes += size;
    });
    const bytes = this.#limited(source.file, chunks, () => packedBytes);
    const inner: (() => Promise<void>)[] = [];
    this.#innerXz = inner;
    try {
      await this.read({ ...source, bytes }, depth + 1);
    } finally {
      this.#innerXz = null;
      await chunks.return(undefined);
    }
    for (const read of inner) await read();
  }

  async #readTar(archive: Source, input: Input, depth: number): Promise<void> {
    const { extract } = (await import("tar-stream")).default;
    const entries = extract();
    const feed = Readable.from(input.chunks());
    feed.pipe(entries as unknown as NodeJS.WritableStream);
    const members = new Input(entries);
    for await (const entry of members.items()) {
      const { name, type, size, mtime: modified } = entry.header;
      const content = new Input(entry as AsyncIterable<Buffer>);
      // The archive continues behind this file, so its reader must not close the stream.
      const bytes = { [Symbol.asyncIterator]: () => content.items() };
      if (type === "file") await this.#readMember(archive, { name, size, modified, bytes }, depth);
      for await (const _ of content.items());
    }
    feed.destroy();
    input.failure ??= members.failure;
  }

  async #readZip(archive: Source, input: Input, depth: number): Promise<void> {
    const { file, path } = archive;
    const { zipBytes } = this.#limits;
    const whole = path ?? (await input.whole(zipBytes));
    if (whole === null) {
      const reason = `it is a ZIP archive of more than ${zipBytes / 1e6} MB in a pipe or another archive; give it as a file`;
      return this.#sink.skip(file, reason);
    }
    const { membersOfZip } = await import("./zip.js");
    const members = new Input(membersOfZip(whole));
    try {
      for await (const member of members.items()) {
        const limited = "bytes" in member && {
          bytes: this.#limited(file, member.bytes, () => member.packedSize),
        };
        await this.#readMember(archive, { ...member, ...limited }, depth);
      }
    } finally {
      await members.close();
    }
    if (members.failure !== null)
      this.#sink.skip(file, "it is a damaged or incomplete ZIP archive; `zip -FF` may repair it");
  }

  /** Hidden files are left out, and with them all that macOS puts into `__MACOSX`. */
  async #readMember(archive: Source, member: Member, depth: number): Promise<void> {
    const { name, size, modified, ...content } = member;
    const inner = name.replace(/^(?:\.?\/)+/, "");
    const within = (path: string): string => (archive.isAlone ? inner : `${path}/${inner}`);
    const [file, own] = [within(archive.file), within(archive.own)];
    const { bytes } = this.#limits;
    if (size > bytes) {
      const found = `${Math.round(size / 1e9)} GB in an archive`;
      throw new TooLarge(file, found, `at most ${bytes / 1e9} GB`);
    }
    if (/(?:^|\/)\.[^/]*$/.test(inner)) return;
    if ("wants" in this.#sink && !this.#sink.wants(inner)) return;
    const micros = (modified.getTime() || 0) * 1_000;
    await this.read({ file, own, modified: micros, ...content }, depth + 1);
  }

  /** Passes on what is unpacked from `packedSize` bytes, as long as it is within the limits. */
  async *#limited(
    file: string,
    chunks: AsyncIterable<Buffer>,
    packedSize: () => number,
  ): AsyncGenerator<Buffer> {
    const { bytes, ratioFrom } = this.#limits;
    let size = 0;
    for await (const chunk of chunks) {
      size += chunk.length;
      this.#bytes += chunk.length;
      if (this.#bytes > bytes)
        throw new TooLarge(file, "archives that unpack to more", `at most ${bytes / 1e9} GB`);
      if (size > ratioFrom && size > RATIO_MAX * packedSize()) {
        const found = `an archive that unpacks to ${Math.round(size / packedSize())} times its size`;
        throw new TooLarge(file, found, `at most ${RATIO_MAX} times`);
      }
      yield chunk;
    }
  }
}

/** A stream that ends quietly where it fails, so that what came before is kept. */
class Input<Item = Buffer> {
  failure: unknown = null;
  readonly #iterator: AsyncIterator<Item>;
  #head: Buffer = Buffer.alloc(0);
  #isOver = false;

  constructor(stream: AsyncIterable<Item>) {
    this.#iterator = stream[Symbol.asyncIterator]();
  }

  /** The first bytes, which `chunks` returns again. */
  async head(this: Input): Promise<Buffer> {
    for await (const chunk of this.items()) {
      this.#head = Buffer.concat([this.#head, chunk]);
      if (this.#head.length >= HEAD_BYTES) break;
    }
    return this.#head;
  }

  async *chunks(this: Input): AsyncGenerator<Buffer> {
    yield this.#head;
    yield* this.items();
  }

  /** All bytes; null if they are more than `max`. */
  async whole(this: Input, max: number): Promise<Buffer | null> {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of this.chunks()) {
      size += chunk.length;
      if (size > max) return null;
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  }

  /** The items that are left. Leaving the loop does not close the stream. */
  async *items(): AsyncGenerator<Item> {
    while (!this.#isOver) {
      const next = await this.#iterator.next().catch((error: unknown) => {
        this.failure = error;
        return null;
      });
      if (next === null || next.done === true) this.#isOver = true;
      else yield next.value;
    }
  }

  async close(): Promise<void> {
    if (!this.#isOver) await this.#iterator.return?.();
    this.#isOver = true;
  }
}
