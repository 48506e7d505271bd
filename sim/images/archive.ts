/** The parts of an image. A scenario needs the ID at once, and tar-stream can neither seek nor work synchronously, so the outer headers are read here. */
import fs from "node:fs";
import { join, posix } from "node:path";
import { gunzipSync } from "node:zlib";
import { openFile } from "../cache/index.js";
import { beyondLimit, IMAGE_LIMITS, ImageError } from "./refusals.js";

export interface Part {
  readonly size: number;
  /** Returns fewer bytes at the end. */
  read(at: number, size: number): Buffer;
}

export type Archive = (name: string) => Part | undefined;

const BLOCK_BYTES = 512;
const PARTS_MAX = 10_000;
/** The offsets and sizes of a header's fields: see tar(5). */
const FIELDS = {
  name: [0, 100],
  size: [124, 12],
  type: [156, 1],
  link: [157, 100],
  magic: [257, 5],
} as const;
const TYPE = { hardLink: "1", link: "2" } as const;
const MAGIC = { gzip: "1f8b", zstd: "28b52ffd", xz: "fd377a58", bzip2: "425a6839" } as const;

export function compressionOf(part: Part): string | undefined {
  const head = part.read(0, 4).toString("hex");
  return Object.entries(MAGIC).find(([, magic]) => head.startsWith(magic))?.[0];
}

function partOfFile(path: string): Part | undefined {
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) return undefined;
  const read = (at: number, size: number): Buffer => {
    using file = openFile(path);
    const bytes = Buffer.allocUnsafe(size);
    return bytes.subarray(0, fs.readSync(file.fd, bytes, 0, size, at));
  };
  return { size: stats.size, read };
}

function decompressed(whole: Part): Part {
  const [compression, maxOutputLength] = [compressionOf(whole), IMAGE_LIMITS.gunzippedBytes];
  if (compression === undefined) return whole;
  const refusal = new ImageError(
    `an archive that ${compression} has compressed`,
    "plain tar, or up to 1 GB of it in gzip",
    `Unpack it with: ${compression} -d FILE`,
  );
  if (compression !== "gzip" || whole.size > maxOutputLength) throw refusal;
  try {
    const bytes = gunzipSync(whole.read(0, whole.size), { maxOutputLength });
    return { size: bytes.length, read: (at, size) => bytes.subarray(at, at + size) };
  } catch (error) {
    throw error instanceof RangeError ? refusal : error;
  }
}

const normal = (name: string): string => posix.join("/", name);

function partsOfTar(whole: Part): Archive {
  const parts = new Map<string, Part>();
  // Docker stores a repeated layer as a link.
  const links = new Map<string, string>();
  for (let at = 0, count = 0; at < whole.size; count++) {
    const header = whole.read(at, BLOCK_BYTES);
    if (header[0] === 0) break;
    const field = ([from, bytes]: readonly [number, number]): string =>
      header.toString("utf8", from, from + bytes).replace(/\0.*/s, "");
    const [name, type] = [normal(field(FIELDS.name)), field(FIELDS.type)];
    const [start, size] = [at + BLOCK_BYTES, Number.parseInt(field(FIELDS.size), 8)];
    if (field(FIELDS.magic) !== "ustar" && at === 0)
      throw new ImageError("a file that is no tar archive");
    if (!(size >= 0 && start + size <= whole.size))
      throw new ImageError("an archive that is cut off or damaged, or has a part of over 8 GB");
    if (count === PARTS_MAX)
      throw parts.has("/etc/") ? new ImageError(NO_MANIFEST) : beyondLimit(`${PARTS_MAX} parts`);
    if (type === TYPE.link) links.set(name, posix.resolve(name, "..", field(FIELDS.link)));
    if (type === TYPE.hardLink) links.set(name, normal(field(FIELDS.link)));
    parts.set(name, {
      size,
      read: (from, bytes) => whole.read(start + from, Math.min(bytes, size - from)),
    });
    at = start + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES;
  }
  return (name) => parts.get(links.get(normal(name)) ?? normal(name));
}

export const NO_MANIFEST =
  "files without manifest.json or index.json, as `docker export` writes them";

export function openArchive(path: string): Archive {
  if (fs.statSync(path).isDirectory()) return (name) => partOfFile(join(path, normal(name)));
  const whole = partOfFile(path);
  if (!whole?.size) throw new ImageError(whole ? "an empty file" : "a pipe or a device");
  return partsOfTar(decompressed(whole));
}
