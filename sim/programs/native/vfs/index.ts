/** Paths, open files, pipes and the made-up files of the machine, over the disk that all engines share. */

export { anonymousFileOf } from "./anonymous.js";
export { changeDisk, subjectOfFile, syncFiles, withinCopyLimit } from "./changes.js";
export {
  type CompiledFiles,
  compiledIn,
  compiledPythonOf,
  inheritCompiled,
  isOfPython,
} from "./compiled-python.js";
export { Device, Output, SdkDevice } from "./devices.js";
export { IN, Inotify, notify } from "./inotify.js";
export type { FileLocks, Lock } from "./locks.js";
export {
  asksDocker,
  isOfMachine,
  KERNEL_RELEASE,
  MEMORY_KB,
  mountOf,
  NAME_SERVER,
  NAME_SERVER_OF_DOCKER,
  pathOnDisk,
} from "./machine.js";
export { toldSiteOf, withPreload } from "./node-lines.js";
export { DiskFile, MadeUpFile, MEMFD_PREFIX, presentPath, Seekable } from "./open-files.js";
export { inMemory, PageCache } from "./page-cache.js";
export {
  addName,
  baseOf,
  checkChangeable,
  entriesOf,
  freeLocation,
  type Location,
  locate,
  lookUp,
} from "./paths.js";
export { actsAsOwner, checkAccess, checkMountWritable, initOwner, ownerOf } from "./permissions.js";
export { PIPE_BYTES, Pipe, PipeEnd } from "./pipe.js";
export { MachineNode, RESIDENT_KB } from "./proc.js";
export { type InetRow, ListedSocket, type UnixRow } from "./proc-net.js";
export {
  checkSharedListing,
  holdShared,
  noteSharedChange,
  noteSharedLock,
} from "./shared-volumes.js";
export { Terminal } from "./terminal.js";
export { taskSeenBy, VISITORS } from "./visitors.js";
