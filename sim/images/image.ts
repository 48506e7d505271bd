import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ImageSettings } from "./manifest.js";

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
  writeFileSync(join(folder, INDEX), text);
}

/** @param folder - as `unpackImage` returns it */
export function openImage(folder: string): UnpackedImage {
  const image: UnpackedImage = opened.get(folder) ?? {
    folder,
    ...JSON.parse(readFileSync(join(folder, INDEX), "utf8"), (key, value) =>
      key === "entries" && Array.isArray(value) ? new Map(value) : value,
    ),
  };
  opened.set(folder, image);
  return image;
}
