import { createWriteStream } from "node:fs";
import { mkdir, open, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { ExtraFile } from "../../../core/models/update/index.js";
import { reasonOf } from "../../live/index.js";
import { payloadFrom } from "../../protocols/etcd/index.js";
import { type Measured, mismatchOf, type PayloadFolder } from "../hosts/index.js";
import type { ProxiedClient } from "./client.js";

/** Another server chooses the names, so they must not lead out of a folder. */
const FILE_NAME = /^\w[\w.+~-]{0,200}$/;

/** For a file of unknown size. Flatcar's payload has half a GiB. */
export const BYTES_MAX = 4 * 2 ** 30;

/** Downloads of one file in a row, as long as each gets further. */
const ATTEMPTS_MAX = 5;

/** The server says that it has no such file. */
export class NoSuchFile extends Error {}

/** A copy in the payload folder. It `isNew` unless it was there before. */
export type Copy = Measured & { readonly isNew: boolean };

/** Copies files of other servers into the payload folder. A file gets its name only when it is whole, verified and on disk. */
export class Copier {
  readonly #busy = new Set<string>();

  constructor(
    private readonly payloads: PayloadFolder,
    private readonly client: ProxiedClient,
  ) {}

  /**
   * @param codebase - to which the file's name is appended
   * @param folder - below the payload folder
   * @throws Error that names the file and the server
   */
  async copy(
    codebase: string,
    stated: ExtraFile,
    folder: string,
    signal: AbortSignal,
  ): Promise<Copy> {
    const { name } = stated;
    if (!FILE_NAME.test(name))
      throw new Error(
        `found the file name ${JSON.stringify(name)}; expected letters, digits and . _ + ~ -`,
      );
    const path = `${folder}/${name}`;
    const url = new URL(codebase + name);
    if (this.#busy.has(path)) throw new Error(`${name} is being copied already`);
    this.#busy.add(path);
    try {
      const present = await this.payloads.measure(path);
      if (present !== null && mismatchOf(present, stated) === null)
        return { ...present, isNew: false };
      const target = join(this.payloads.path, path);
      return { ...(await this.#download(url, stated, target, signal)), isNew: true };
    } catch (error) {
      const Kind = error instanceof NoSuchFile ? NoSuchFile : Error;
      throw new Kind(`cannot copy ${path} from ${url.host}: ${reasonOf(error)}`);
    } finally {
      this.#busy.delete(path);
    }
  }

  async #download(
    url: URL,
    stated: ExtraFile,
    target: string,
    signal: AbortSignal,
  ): Promise<Measured> {
    // Hidden files are not served.
    const part = join(dirname(target), `.${basename(target)}.part`);
    await mkdir(dirname(target), { recursive: true });
    // Only a hash shows that the parts of two downloads belong together.
    const canResume = stated.sha1 + stated.sha256 !== "";
    for (let attempt = 1; ; attempt++) {
      const first = canResume ? await sizeOf(part) : 0;
      try {
        await this.#append(url, part, first, stated.sizeBytes || BYTES_MAX, signal);
        break;
      } catch (error) {
        if (attempt === ATTEMPTS_MAX || signal.aborted || (await sizeOf(part)) <= first)
          throw error;
      }
    }
    const found = await payloadFrom(part);
    const mismatch = mismatchOf(found, stated);
    if (mismatch !== null) {
      await rm(part);
      throw new Error(`it has ${mismatch}`);
    }
    await sync(part);
    await rename(part, target);
    await sync(dirname(target));
    return found;
  }

  /** Downloads a file from the byte `first` on. */
  async #append(
    url: URL,
    part: string,
    first: number,
    bytesMax: number,
    signal: AbortSignal,
  ): Promise<void> {
    const headers = first > 0 ? { Range: `bytes=${first}-` } : {};
    const {
      statusCode,
      body,
      headers: stated,
    } = await this.client.get(url, {
      headers,
      signal,
      followsRedirects: true,
    });
    if (statusCode !== 200 && statusCode !== 206) {
      await body.dump();
      // Nothing follows what is here.
      if (statusCode === 416 && first > 0) return;
      throw new (statusCode === 404 ? NoSuchFile : Error)(
        `found status ${statusCode}; expected 200`,
      );
    }
    // Nebraska replies with its page for a file that it lacks, and so may a proxy.
    if (stated["content-type"]?.includes("text/html")) {
      await body.dump();
      throw new NoSuchFile("found a web page; expected the file");
    }
    // A server that knows no ranges sends the whole file.
    const kept = statusCode === 206 ? first : 0;
    const file = createWriteStream(part, { flags: kept > 0 ? "a" : "w" });
    let isTooLarge = false;
    try {
      await pipeline(
        body,
        (chunks: AsyncIterable<Buffer>) => bounded(chunks, kept, bytesMax),
        file,
      );
    } catch (error) {
      isTooLarge = error instanceof TooLarge;
      throw error;
    } finally {
      // A failed pipeline doesn't wait for the last write, and the next attempt begins at the file's end.
      if (!file.closed) await new Promise<void>((resolve) => file.once("close", resolve));
      if (isTooLarge) await rm(part);
    }
  }
}

class TooLarge extends Error {}

/** Passes on the rest of a file that begins at the byte `first`. @throws TooLarge */
export async function* bounded(
  chunks: AsyncIterable<Buffer>,
  first: number,
  bytesMax: number,
): AsyncGenerator<Buffer> {
  let bytes = first;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw new TooLarge(`it has more than ${bytesMax} bytes`);
    yield chunk;
  }
}

const sizeOf = (path: string): Promise<number> =>
  stat(path).then(
    ({ size }) => size,
    () => 0,
  );

async function sync(path: string): Promise<void> {
  const file = await open(path);
  await file.sync().finally(() => file.close());
}
