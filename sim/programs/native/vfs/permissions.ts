import type { FileNode } from "../../files/index.js";
import { fail, MAY, S } from "../abi/index.js";
import { CAP, isCapable, isInGroup, type Kernel, type Thread, UID } from "../kernel/index.js";

const ONLY_USER = { uid: UID, gid: UID };

/** Outside of a container, the one user owns all files. That is milder than Linux, where /usr and /var belong to root. */
export const ownerOf = ({ container }: Kernel, node: FileNode): Pick<FileNode, "uid" | "gid"> =>
  container === null ? ONLY_USER : node;

/** As Linux's `generic_permission`. */
export function checkAccess(
  { kernel, task: { credentials } }: Thread,
  node: FileNode,
  wanted: number,
): void {
  const { uid, gid } = ownerOf(kernel, node);
  const shift = uid === credentials.uid.effective ? 6 : isInGroup(credentials, gid) ? 3 : 0;
  if (!(wanted & ~((node.mode >> shift) & 7))) return;
  const canBeOverridden = node.isDirectory || !(wanted & MAY.EXEC) || node.mode & 0o111;
  if (!canBeOverridden || !isCapable(credentials, CAP.DAC_OVERRIDE)) fail("EACCES");
}

/** As Linux's `inode_owner_or_capable`. */
export const actsAsOwner = ({ kernel, task: { credentials } }: Thread, node: FileNode): boolean =>
  ownerOf(kernel, node).uid === credentials.uid.effective || isCapable(credentials, CAP.FOWNER);

export function checkMountWritable({ kernel }: Thread, path: string): void {
  const mount = kernel.container?.mountOf(path);
  // These are mounts of their own, so /dev/null can be written although the root is read-only.
  const isMadeUp = mount?.type === "layer" && /^\/(?:dev|proc|sys)(?:\/|$)/.test(path);
  if (mount?.isReadOnly && !isMadeUp) fail("EROFS");
}

/** Gives a new node its owner, as Linux's `inode_init_owner` does. */
export function initOwner(
  { task: { credentials } }: Thread,
  node: FileNode,
  parent?: FileNode,
): void {
  const inherits = parent !== undefined && (parent.mode & S.ISGID) !== 0;
  node.uid = credentials.uid.effective;
  node.gid = inherits ? parent.gid : credentials.gid.effective;
  if (inherits && node.isDirectory) node.mode |= S.ISGID;
}
