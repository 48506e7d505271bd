/** Makes and removes files on a node's disk, as its runtime does. No fault strikes that, and it is durable at once. */
import fs from "node:fs";
import { posix } from "node:path";
import type { FileNode, Overlay } from "../files/index.js";

export const create = (overlay: Overlay, mode: number): FileNode =>
  Object.assign(overlay.create(mode), { uid: 0, gid: 0 });

/** Makes the folders that are missing. @param make - makes the last part instead */
export function provide(
  overlay: Overlay,
  path: string,
  make = (): FileNode => create(overlay, fs.constants.S_IFDIR | 0o755),
): FileNode {
  if (path === "/") return overlay.root;
  const [parent, name] = [provide(overlay, posix.dirname(path)), posix.basename(path)];
  const known = overlay.child(parent, name);
  if (known !== null) return known;
  const node = make();
  overlay.attach(parent, name, node);
  return node;
}

export const remove = (overlay: Overlay, path: string): void =>
  overlay.attach(provide(overlay, posix.dirname(path)), posix.basename(path), null);
