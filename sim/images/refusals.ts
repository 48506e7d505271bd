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

  /** The errors of files, zlib and tar all mean that the input is of no use. */
  static from(error: unknown): ImageError {
    return error instanceof ImageError
      ? error
      : new ImageError(`an image that cannot be read (${Object(error).message})`);
  }
}

export const beyondLimit = (limit: string): ImageError =>
  new ImageError(`an image with more than ${limit}`, `at most ${limit}`, "Use a smaller image.");
