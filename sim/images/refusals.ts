import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot } from "../cache/index.js";

/** `bytes` and `entries` count all layers, unpacked. An archive that is compressed as a whole is held in memory. */
export const IMAGE_LIMITS = {
  bytes: 8 * 2 ** 30,
  entries: 500_000,
  depth: 200,
  layers: 256,
  jsonBytes: 8 * 2 ** 20,
  gunzippedBytes: 2 ** 30,
} as const;

/** An image that cannot be used. */
export class ImageError extends Error {
  constructor(
    readonly found: string,
    readonly expected = "an image of `docker save`, or an OCI archive or folder",
    readonly advice = "Make one with: docker save -o FILE IMAGE",
  ) {
    super(found);
  }

  /** Unless they are of the cache, the errors of files, zlib and tar all mean that the input is of no use. */
  static from(error: unknown): ImageError {
    if (error instanceof ImageError) return error;
    const { code, syscall, path, message } = Object(error);
    if (code === "ENOSPC" || code === "EDQUOT") return new CacheError(`is full (${code})`);
    // Images are only read.
    if (syscall === "write" || isInCache(String(path)))
      return new CacheError(`cannot be used (${message})`);
    return new ImageError(`an image that cannot be read (${message})`);
  }
}

function isInCache(path: string): boolean {
  const root = cacheRoot();
  return [root, existsSync(root) ? realpathSync(root) : root].some((each) =>
    path.startsWith(join(each, "/")),
  );
}

/** A problem of the cache, for which no image is to blame. */
export class CacheError extends ImageError {
  constructor(problem: string) {
    super(
      `a cache of images, ${join(cacheRoot(), "images")}, that ${problem}`,
      "a folder that has room for the image, and allows writes and execution",
      "Set XDG_CACHE_HOME to such a folder.",
    );
  }
}

export const beyondLimit = (limit: string): ImageError =>
  new ImageError(`an image with more than ${limit}`, `at most ${limit}`, "Use a smaller image.");
