import type { ExtraFile } from "../../../core/models/update/index.js";
import { hashAsTyped, type ReleaseSpec } from "../../../core/operate/update-server/index.js";
import { digestIn, type Payload } from "../../protocols/etcd/index.js";

/** What a release says of its downloads. */
export type Downloads = Pick<
  ReleaseSpec,
  "url" | "filename" | "sizeBytes" | "sha1" | "sha256" | "typedInHex" | "extraFiles"
>;

/** The size of a file, and its hashes in base64. */
export type Measured = Omit<Payload, "read">;

/** Returns the payload, and then the extra files. */
export function filesOf(release: Downloads): ExtraFile[] {
  const { filename, sizeBytes, extraFiles } = release;
  const [sha1, sha256] = [hashAsTyped(release, "sha1"), hashAsTyped(release, "sha256")];
  return [{ name: filename, sizeBytes, sha1, sha256 }, ...extraFiles];
}

/**
 * The name that an offer gives an extra file. Hosts append it to the URL, so it gets the payload's query, such as a signature,
 * unless it has its own. Flatcar finds an extension by the end of this name (flatcar-postinst of update_engine), so a fragment
 * repeats the plain name. No host sends a fragment.
 */
export function offeredName(
  { filename, sha256 }: Pick<Downloads, "filename" | "sha256">,
  name: string,
): string {
  const [, plain = "", own] = /^([^?]*)(\?.*)?$/s.exec(name) ?? [];
  const query = own ?? /\?.*/s.exec(filename)?.[0] ?? "";
  if (query === "" || query === "?") return plain;
  // download_sysext also stores the file under this name.
  return sha256 === "" ? plain + query : `${plain}${query.replaceAll("/", "%2F")}#${plain}`;
}

/** Says how a file differs from what is stated of it; null if it doesn't. Both hashes have the stated encoding. A size of 0 and an empty hash state nothing. */
export function mismatchOf(found: Measured, stated: ExtraFile): string | null {
  if (stated.sizeBytes > 0 && found.sizeBytes !== stated.sizeBytes)
    return `${found.sizeBytes} bytes instead of ${stated.sizeBytes}`;
  for (const [kind, name] of [
    ["sha256", "SHA-256"],
    ["sha1", "SHA-1"],
  ] as const) {
    if (stated[kind] === "" || digestIn("base64", kind, stated[kind]) === found[kind]) continue;
    const encoding = /^[\da-f]+$/i.test(stated[kind]) ? "hex" : "base64";
    return `the ${name} ${digestIn(encoding, kind, found[kind])} instead of ${stated[kind]}`;
  }
  return null;
}
