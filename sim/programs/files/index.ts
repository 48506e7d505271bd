/**
 * The files of users' programs. Each host has a disk in memory over a read-only view of the real files, and a power loss
 * takes from it what ext4 or XFS might have lost.
 *
 *     node:fs (node-fs.ts) ──▶ Disk ──▶ Overlay (what programs see)
 *                                 └───▶ Journal (what survives)
 */

export { enterCheckout, hasReturned } from "./checkouts.js";
export { ContainerRoot } from "./container-root.js";
export type { Content } from "./content.js";
export type { Disk } from "./disk.js";
export { Disks } from "./disks.js";
export { abortError, Errno, unless } from "./errors.js";
export { FileData } from "./file-data.js";
export { FileNode } from "./file-node.js";
export { labelOf, launchSettingsOf, provideHostFiles } from "./host-mounts.js";
export { rename, rmdir, unlink } from "./names.js";
export { FILE_CALLS } from "./node-fs.js";
export { OpenFile } from "./open-file.js";
export { type Overlay, TooMuchCopied } from "./overlay.js";
export { endOfPage, PAGE_BYTES, type Range } from "./pages.js";
export { files } from "./part.js";
export { performNow, promised } from "./perform.js";
export { isScratch } from "./scratch.js";
export { isOfSdk } from "./sdk-device.js";
export type { SharedMapping } from "./shared-mapping.js";
export { syncBeginsAt } from "./stalls.js";
