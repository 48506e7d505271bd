import { basename, resolve } from "node:path";
import type { Process } from "../runtime/index.js";
import { pathOf } from "./arguments.js";
import { changes, writtenBy } from "./calls.js";
import { Disks } from "./disks.js";
import { endOfPage } from "./pages.js";
import { isOfSdk } from "./sdk-device.js";

/**
 * Names the files that a system call changes or syncs, without their folders, which depend on the machine. Returns null for
 * any other call: a death before it leaves the same files as one before the next change.
 */
export function subjectOf(owner: Process, call: string, given: readonly unknown[]): string | null {
  if (!changes(call, given)) return null;
  const [first] = given;
  try {
    if (typeof first === "number") {
      const file = Disks.of(owner).file(owner, first, call);
      if (file === undefined) return null;
      if (file.node.isDirectory) return "folder";
      return file.node.isFile ? basename(file.path) : null;
    }
    const paths = given
      .slice(0, /^(?:rename|link|symlink)$/.test(call) ? 2 : 1)
      .map((path) => resolve(pathOf(path)));
    if (paths.every((path) => isOfSdk(path))) return null;
    return paths.map((path) => (path === resolve() ? "." : basename(path))).join(" to ");
  } catch {
    // The call itself rejects these arguments, with the right error.
    return null;
  }
}

/** Whether an append, or the appends that a sync covers, can be cut at the end of a page. */
export function crossesPages(
  owner: Process,
  call: string,
  [fd, ...rest]: readonly unknown[],
): boolean {
  const file = typeof fd === "number" ? Disks.of(owner).file(owner, fd, call) : undefined;
  if (!file?.inode) return false;
  if (call.endsWith("sync")) return file.inode.size > endOfPage(file.inode.durable.size);
  try {
    return call.startsWith("write") && file.roomFor(...writtenBy(rest)) !== null;
  } catch {
    // The call itself rejects these arguments.
    return false;
  }
}
