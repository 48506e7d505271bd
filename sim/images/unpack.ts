import { createHash } from "node:crypto";
import fs from "node:fs";
import { join, posix } from "node:path";
import { PassThrough, Readable, type Transform } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import zlib from "node:zlib";
import {
  cacheFolder,
  keepAs,
  openFile,
  pruneFolder,
  releaseSignals,
  removeTemporary,
  temporaryFolder,
} from "../cache/index.js";
import { compressionOf, type Part } from "./archive.js";
import { allowsExecution, writeIndex } from "./image.js";
import { LayeredTree, type Member } from "./layers.js";
import type { Manifest } from "./manifest.js";
import { beyondLimit, CacheError, IMAGE_LIMITS, ImageError } from "./refusals.js";
import { isWhole, seal } from "./seal.js";
import { findImage, type ImageSource, imageIdOf } from "./sources.js";

const CHUNK_BYTES = 1 << 20;
const PATH_MAX = 4096;
/** Beyond this size, a layer may be so many times as large as its compressed form. Real ones reach a twentieth of that. */
const RATIO = { fromBytes: 2 ** 28, max: 200 } as const;
/** How many entries each folder of the cache keeps, apart from recent ones. */
const KEPT = { unpacked: 12, ids: 200, work: 0 } as const;

/** Devices are skipped, because a container gets its own. */
const TYPES: Readonly<Record<string, number>> = {
  file: fs.constants.S_IFREG,
  "contiguous-file": fs.constants.S_IFREG,
  directory: fs.constants.S_IFDIR,
  symlink: fs.constants.S_IFLNK,
  fifo: fs.constants.S_IFIFO,
};

function* chunksOf(part: Part): Generator<Buffer> {
  for (let at = 0; at < part.size; at += CHUNK_BYTES) yield part.read(at, CHUNK_BYTES);
}

function decoderOf(part: Part): Transform {
  const compression = compressionOf(part);
  if (compression === undefined) return new PassThrough();
  if (compression === "gzip") return zlib.createGunzip({ chunkSize: CHUNK_BYTES });
  if (compression === "zstd") return zlib.createZstdDecompress();
  throw new ImageError(
    `a layer that ${compression} has compressed`,
    "plain layers, gzip or zstd",
    "Convert it with: skopeo copy oci-archive:FILE docker-archive:NEW",
  );
}

async function writeContent(path: string, chunks: AsyncIterable<unknown>): Promise<void> {
  // A program may make any file executable.
  using file = openFile(path, "wx", 0o500);
  for await (const chunk of chunks) fs.writeFileSync(file.fd, chunk as Buffer);
}

/** Writes the contents of a layer into a folder, and applies it. Returns its size. @param roomBytes - what the limit still allows */
async function unpackLayer(
  { part, diffId }: Manifest["layers"][number],
  tree: LayeredTree,
  folder: string,
  roomBytes: number,
): Promise<number> {
  const [hash, tar] = [createHash("sha256"), (await import("tar-stream")).default.extract()];
  const checkSize = (size: number): void => {
    if (size > roomBytes) throw beyondLimit("8 GB");
    if (size > Math.max(RATIO.fromBytes, RATIO.max * part.size))
      throw beyondLimit(`${RATIO.max} bytes for each compressed one`);
  };
  let bytes = 0;
  async function* measured(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      checkSize(bytes);
      hash.update(chunk);
      yield chunk;
      // A plain layer needs no turn of the event loop, but a signal does.
      await setImmediate();
    }
  }
  const members: Member[] = [];
  const collect = async (): Promise<void> => {
    for await (const content of tar) {
      const { name, type, mode, uid, gid, size, mtime, linkname, pax } = content.header;
      const [path, target] = [posix.resolve("/", name), linkname ?? ""];
      const [number, bits] = [tree.newNumber(), TYPES[type]];
      checkSize(size);
      if (Math.max(path.length, target.length) > PATH_MAX)
        throw beyondLimit(`${PATH_MAX} bytes in a path`);
      if (!type || Object.keys(pax ?? {}).some((key) => key.startsWith("GNU.sparse")))
        throw new ImageError(
          `the file ${JSON.stringify(path)}, which is sparse or of an unknown type`,
        );
      if (bits === fs.constants.S_IFREG) await writeContent(join(folder, `${number}`), content);
      else content.resume();
      if (type === "link") members.push({ path, entry: posix.resolve("/", target) });
      if (bits === undefined) continue;
      const entry = {
        number,
        mode: bits | (mode & 0o7777),
        uid: Number(Object(pax).uid ?? uid),
        gid: Number(Object(pax).gid ?? gid),
        size,
        mtimeMs: mtime.getTime() || 0,
        ...(type === "symlink" && { target, size: Buffer.byteLength(target) }),
        ...(type === "directory" && { entries: new Map() }),
      };
      members.push({ path, entry });
    }
  };
  const sink = tar as unknown as NodeJS.WritableStream;
  const flow = pipeline(Readable.from(chunksOf(part)), decoderOf(part), measured, sink);
  // A failure of one side ends the other, whose error says less.
  const errors = (await Promise.allSettled([collect(), flow])).flatMap((each) =>
    each.status === "rejected" ? [each.reason] : [],
  );
  if (errors.length > 0) throw errors.find((error) => error instanceof ImageError) ?? errors[0];
  if (`sha256:${hash.digest("hex")}` !== diffId)
    throw new ImageError("a damaged layer", `one with the digest ${JSON.stringify(diffId)}`);
  tree.apply(members);
  return bytes;
}

async function unpackTo(kept: string, { layers, settings }: Manifest): Promise<void> {
  let roomBytes: number = IMAGE_LIMITS.bytes;
  if (layers.reduce((sum, { part }) => sum + part.size, 0) > roomBytes) throw beyondLimit("8 GB");
  for (const [name, count] of Object.entries(KEPT)) pruneFolder(cacheFolder("images", name), count);
  const work = temporaryFolder(join(cacheFolder("images", "work"), "unpack-"));
  try {
    const folder = fs.mkdtempSync(join(work, "new-"));
    const tree = new LayeredTree();
    for (const layer of layers) roomBytes -= await unpackLayer(layer, tree, folder, roomBytes);
    writeIndex({ folder, settings, root: tree.root });
    seal(folder);
    // Another process may have mended it meanwhile, and be using it.
    if (!isWhole(kept)) moveAside(kept, join(work, "damaged"));
    keepAs(folder, kept);
  } finally {
    removeTemporary(work);
  }
}

function moveAside(kept: string, aside: string): void {
  try {
    fs.renameSync(kept, aside);
  } catch (error) {
    if (Object(error).code !== "ENOENT") throw error;
  }
}

/** Returns the folder of an image in the cache. A damaged one is unpacked again. @param id - that it must have @throws ImageError */
export async function unpackImage(source: ImageSource, id: string): Promise<string> {
  const checkId = (present: string): void => {
    if (present !== id)
      throw new ImageError(
        `${source.image} with the ID sha256:${present}`,
        `the image of the run, sha256:${id}`,
        "Use that image, or run the scenario again.",
      );
  };
  checkId(imageIdOf(source));
  const { read, release } = findImage(source);
  try {
    // /proc/PID/maps names files without links.
    const kept = join(fs.realpathSync(cacheFolder("images", "unpacked")), id);
    if (!isWhole(kept)) {
      const manifest = read();
      checkId(manifest.id);
      await unpackTo(kept, manifest);
    }
    if (!allowsExecution(kept)) throw new CacheError("does not allow execution (noexec)");
    fs.utimesSync(kept, new Date(), new Date());
    return kept;
  } catch (error) {
    throw ImageError.from(error);
  } finally {
    release?.();
    await releaseSignals();
  }
}
