import type { ExtraFile } from "../../../core/models/update/index.js";
import type { ReleaseSpec } from "../../../core/operate/update-server/index.js";
import { digestIn, type Payload } from "../../protocols/etcd/index.js";

/** What a release says of its downloads. */
export type Downloads = Pick<
  ReleaseSpec,
  "url" | "filename" | "sizeBytes" | "sha1" | "sha256" | "extraFiles"
>;

/** The size of a file, and its hashes in base64. */
export type Measured = Omit<Payload, "read">;

/** Returns the payload, and then the extra files. */
export function filesOf({ filename, sizeBytes, sha1, sha256, extraFiles }: Downloads): ExtraFile[] {
  return [{ name: filename, sizeBytes, sha1, sha256 }, ...extraFiles];
}

/** Says how a file differs from what is stated of it; null if it doesn't. A size of 0 and an empty hash state nothing. */
export function mismatchOf(found: Measured, stated: ExtraFile): string | null {
  if (stated.sizeBytes > 0 && found.sizeBytes !== stated.sizeBytes)
    return `${found.sizeBytes} bytes instead of ${stated.sizeBytes}`;
  for (const [kind, name] of [
    ["sha256", "SHA-256"],
    ["sha1", "SHA-1"],
  ] as const) {
    if (stated[kind] !== "" && digestIn("base64", kind, stated[kind]) !== found[kind])
      return `the ${name} ${found[kind]} instead of ${stated[kind]}`;
  }
  return null;
}
