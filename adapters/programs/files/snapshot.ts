import { isAbsolute, join, relative } from "node:path";
import type { KeptDisk } from "../../../sim/campaign/index.js";
import type { Overlay } from "./overlay.js";
import { filled } from "./sparse.js";

const KEPT_MAX = { bytes: 256 << 20, files: 10_000 } as const;

/** Copies the regular files and folders that a host has made or changed. @param folder - where its programs start */
export function snapshotOf(overlay: Overlay, folder: string): Pick<KeptDisk, "files" | "omitted"> {
  const files: KeptDisk["files"][number][] = [];
  let [bytes, omitted] = [0, 0];
  for (const [whole, { data, isDirectory, real }] of overlay.tree()) {
    if (data === null && !(isDirectory && real === null)) continue;
    const content = data && filled(data.view);
    if (files.length === KEPT_MAX.files || bytes + (content?.length ?? 0) > KEPT_MAX.bytes) {
      omitted++;
      continue;
    }
    bytes += content?.length ?? 0;
    const inner = relative(folder, whole);
    const path = /^\.\.(?:\/|$)/.test(inner) || isAbsolute(inner) ? join("_root", whole) : inner;
    files.push({ path, size: data?.size ?? 0, content: content && new Uint8Array(content) });
  }
  return { files, omitted };
}
