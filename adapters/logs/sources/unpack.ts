import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { encodingOf, LineSplitter } from "./lines.js";
import { type Name, problemOf, type Source } from "./walk.js";

/** Limits of one import. Only what comes out of archives counts towards `bytes`. */
export interface Limits {
  readonly files: number;
  readonly bytes: number;
  /** From this size, a file that was compressed more than `RATIO_MAX` times is refused. Logs reach a tenth of that. */
  readonly ratioFrom: number;
}

export const LIMITS: Limits = { files: 100_000, bytes: 20e9, ratioFrom: 100e6 };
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
  /** True if the rest of the file is of no use. */
  readonly isDone: boolean;
}

/** Takes the files of an import. */
export interface FileSink<Lines extends LineSink> {
  open(name: Name): Lines;
  close(lines: Lines): void;
  skip(file: string, reason: string): void;
}

/** Files that hold logs in a form that Orrery does not read, by their first bytes. */
const OTHERS: readonly (readonly [start: string, reason: string])[] = [
  [
    "LPKSHHRH",
    "it is a binary journal; convert it with `journalctl --file FILE -o json -a > HOST.json`",
  ],
  ["\xfd7zXZ\0", "it is compressed with xz; use `xz -dc FILE | orrery explain -`"],
  ["\x28\xb5\x2f\xfd", "it is compressed with zstd; use `zstd -dc FILE | orrery explain -`"],
  ["BZh9", "it is compressed with bzip2; use `bzip2 -dc FILE | orrery explain -`"],
  ["PK\x03\x04", "it is a ZIP archive; unpack it with `unzip`"],
  ['{"orrery":', "it is a log of Orrery, which can only be opened alone"],
];

/** Reads files, and the files in gzip and tar archives, as streams. Nothing is written to disk. */
export class Unpacker<Lines extends LineSink> {
  readonly #sink: FileSink<Lines>;
  readonly #limits: Limits;
  #files = 0;
  #bytes = 0;

  constructor(sink: FileSink<Lines>, limits: Limits = LIMITS) {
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
    const [isGzip, isTar] = [
      start.startsWith("\x1f\x8b"),
      start.endsWith("ustar") && start.length === 262,
    ];
    const other = OTHERS.find(([magic]) => start.startsWith(magic));
    const encoding = encodingOf(head);
    if ((isGzip || isTar) && depth >= DEPTH_MAX)
      this.#sink.skip(file, "it is inside too many archives");
    else if (isGzip) await this.read({ ...source, bytes: this.#gunzipped(file, input) }, depth + 1);
    else if (isTar) await this.#readTar(source, input, depth);
    else if (other !== undefined) this.#sink.skip(file, other[1]);
    else if (encoding === null) this.#sink.skip(file, "it is not text");
    else if (head.length > 0 || input.failure === null) {
      const lines = this.#sink.open(source);
      const splitter = new LineSplitter(encoding, (line) => lines.push(line));
      for await (const chunk of input.chunks()) {
        splitter.push(chunk);
        if (lines.isDone) break;
      }
      splitter.end();
      this.#sink.close(lines);
    }
    await input.close();
    if (input.failure instanceof TooLarge) throw input.failure;
    if (input.failure !== null) this.#sink.skip(file, problemOf(input.failure));
  }

  async *#gunzipped(file: string, input: Input): AsyncGenerator<Buffer> {
    const gunzip = createGunzip({ chunkSize: 65_536 });
    pipeline(input.chunks(), gunzip, () => {});
    const { bytes, ratioFrom } = this.#limits;
    let size = 0;
    for await (const chunk of gunzip as AsyncIterable<Buffer>) {
      size += chunk.length;
      this.#bytes += chunk.length;
      if (this.#bytes > bytes)
        throw new TooLarge(file, "archives that unpack to more", `at most ${bytes / 1e9} GB`);
      if (size > ratioFrom && size > RATIO_MAX * gunzip.bytesWritten) {
        const found = `an archive that unpacks to ${Math.round(size / gunzip.bytesWritten)} times its size`;
        throw new TooLarge(file, found, `at most ${RATIO_MAX} times`);
      }
      yield chunk;
    }
  }

  async #readTar(archive: Source, input: Input, depth: number): Promise<void> {
    const { extract } = await import("tar-stream");
    const entries = extract();
    const feed = Readable.from(input.chunks());
    feed.pipe(entries as unknown as NodeJS.WritableStream);
    const isAlone = "isAlone" in archive && archive.isAlone === true;
    const members = new Input(entries);
    for await (const entry of members.items()) {
      const { name, type, size, mtime } = entry.header;
      const inner = name.replace(/^(?:\.?\/)+/, "");
      const file = isAlone ? inner : `${archive.file}/${inner}`;
      const { bytes } = this.#limits;
      if (size > bytes)
        throw new TooLarge(
          file,
          `${Math.round(size / 1e9)} GB in an archive`,
          `at most ${bytes / 1e9} GB`,
        );
      const content = new Input(entry as AsyncIterable<Buffer>);
      if (type === "file" && !/(?:^|\/)\.[^/]*$/.test(inner)) {
        const modified = (mtime.getTime() || 0) * 1_000;
        // The archive continues behind this file, so its reader must not close the stream.
        const rest = { [Symbol.asyncIterator]: () => content.items() };
        await this.read(
          { file, own: isAlone ? inner : `${archive.own}/${inner}`, modified, bytes: rest },
          depth + 1,
        );
      }
      for await (const _ of content.items());
    }
    feed.destroy();
    input.failure ??= members.failure;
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
