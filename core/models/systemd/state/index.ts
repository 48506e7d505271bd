/**
 * The data of one host's systemd and the types of its messages. `SystemdState` has the unit files, the
 * loaded units with their runtime state, the jobs and the processes. `SystemdStimulus`, `SystemdEffect`
 * and `SystemdFact` are what goes into and comes out of a step.
 *
 * `Dispatch` is the context of one step. Functions of `unit` and `job` take it as their first argument,
 * change the state through it and queue follow-up work in it:
 *
 * ```ts
 * const dispatch = createDispatch(state, now, out, hooks);
 * dispatch.queue("start", unit, "replace");
 * ```
 *
 * `findUnitFiles` searches the unit directories, with drop-ins, aliases and masks. `viewUnit` reads a
 * unit without changing anything.
 */

export type {
  ActiveState,
  KillWho,
  LoadState,
  SystemdCall,
  SystemdReplied,
  SystemdReply,
  SystemdRequest,
  UnitChanged,
  UnitStatus,
} from "./client.js";
export {
  activeState,
  affected,
  announce,
  belowLimit,
  type ChangeFlags,
  createDispatch,
  type Deferred,
  type Dispatch,
  type DispatchHooks,
  edges,
  hasEdges,
  isActiveOrActivating,
  isActiveOrReloading,
  isAfter,
  isInactiveOrDeactivating,
  isInactiveOrFailed,
  isStopPending,
  jobOf,
  linked,
  serviceActiveState,
  subState,
  triggeredUnit,
} from "./context.js";
export { environmentOf, PATH } from "./environment.js";
export type { FileChange } from "./file-change.js";
export {
  aliasFault,
  canonicalName,
  directoryHasEntries,
  type Folders,
  findUnitFiles,
  hasFragment,
  isDirectory,
  lastLink,
  listFolders,
  pathExists,
  pathMatches,
  pathsUnder,
  resolvePath,
  UNIT_DIRECTORIES,
  type UnitFiles,
} from "./files.js";
export { hashOrder } from "./hash-order.js";
export type { StartOutcome } from "./outcome.js";
export type {
  ExecProcess,
  KillProcess,
  ProcessExited,
  ProcessForked,
  ProcessReady,
} from "./process.js";
export type {
  Job,
  Limit,
  MountRuntime,
  MountState,
  PathRuntime,
  ServiceRuntime,
  ServiceState,
  SocketRuntime,
  SocketState,
  SystemdState,
  TimerRuntime,
  Unit,
} from "./state.js";
export type { Timed } from "./timed.js";
export type {
  Boot,
  JobRequest,
  JobResult,
  JobType,
  ServiceResult,
  SystemdConfig,
  SystemdEffect,
  SystemdFact,
  SystemdStimulus,
  UnitResult,
} from "./types.js";
export { viewUnit } from "./view.js";
