import { createHash } from "node:crypto";
import { readSync } from "node:fs";

export const DIGEST_BYTES = 20;

/** A checksum of the first bytes of a file. It finds damage, not forgery, so the fastest hash will do. */
export function digestOf(descriptor: number, bytes: number): Buffer {
  const hash = createHash("sha1");
  const chunk = Buffer.allocUnsafe(Math.min(bytes, 1 << 20));
  for (let done = 0, count = 1; done < bytes && count > 0; done += count) {
    count = readSync(descriptor, chunk, 0, Math.min(chunk.length, bytes - done), done);
    hash.update(chunk.subarray(0, count));
  }
  return hash.digest();
}
