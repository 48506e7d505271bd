import fs from "node:fs";
import { join } from "node:path";
import type { ImageSettings } from "./manifest.js";
import { CacheError } from "./refusals.js";

/** A file, folder, symbolic link or FIFO. */
export interface ImageEntry {
  /** Hard links share it. It names the file beside the index that has the content. */
  readonly number: number;
  /** With the bits of its type. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly mtimeMs: number;
  readonly target?: string;
  readonly entries?: Map<string, ImageEntry>;
}

export interface UnpackedImage {
  /** In the cache. It differs by machine, so neither a program nor a log may learn it. */
  readonly folder: string;
  readonly settings: ImageSettings;
  readonly root: ImageEntry;
}

const INDEX = "index.json";
const opened = new Map<string, UnpackedImage>();

export function writeIndex({ folder, ...index }: UnpackedImage): void {
  const text = JSON.stringify(index, (_, value) => (value instanceof Map ? [...value] : value));
  fs.writeFileSync(join(folder, INDEX), text, { mode: 0o500 });
}

/** False on a file system that is mounted with `noexec`. The index has the mode of the contents, so it stands for them. */
export function allowsExecution(folder: string): boolean {
  try {
    fs.accessSync(join(folder, INDEX), fs.constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** @param folder - as `unpackImage` returns it */
export function openImage(folder: string): UnpackedImage {
  return opened.getOrInsertComputed(folder, () => ({
    folder,
    ...JSON.parse(fs.readFileSync(join(folder, INDEX), "utf8"), (key, value) =>
      key === "entries" && Array.isArray(value) ? new Map(value) : value,
    ),
  }));
}

/** Reads a file of an unpacked image. @throws CacheError, so that no program gets the error of a cache that has changed under it */
export function readCached({ path, size }: { path: string; size: number }): Buffer {
  try {
    const content = fs.readFileSync(path);
    if (content.length === size) return content;
  } catch {
    // The next command unpacks the image again, whatever the cause.
  }
  throw new CacheError("was changed or became unreadable during the run");
}
