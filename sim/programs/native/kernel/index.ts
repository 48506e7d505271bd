/** Processes, threads, descriptors, signals and waits, and the order in which threads run. */

export { breakAtFunction, holdThread, releaseThread } from "./breakpoints.js";
export { absent, type Calls, full, ignored, type Kind, partial, uncounted } from "./call.js";
export {
  afterExec,
  CAP,
  type Credentials,
  credentialsOf,
  type Ids,
  isCapable,
  isInGroup,
  sameIds,
  UID,
  withUser,
} from "./credentials.js";
export { closeDescriptor, described, describedAs, descriptorOf, install } from "./descriptors.js";
export { childInfo, endThread, exitCodeIn, killThreads, signalIn } from "./exit.js";
export {
  ANY_BITS,
  FUTEX_WORD,
  holdsRobustMutex,
  sleepersAt,
  wakeFutex,
} from "./futexes.js";
export { checkMemory, gigabytes, LIMITS, limitOf } from "./limits.js";
export { HostRecord, Line } from "./line.js";
export { noteYield } from "./scheduler.js";
export {
  actionOf,
  bitOf,
  isIgnored,
  leaveHandler,
  maskAt,
  pendingFor,
  SIG_IGN,
  SIGNAL_MAX,
  STOPPING,
  sendSignal,
  setMask,
  signalInfo,
  takeSignal,
  UNBLOCKABLE,
} from "./signals.js";
export {
  attached,
  Description,
  type HostKernel,
  type Image,
  INIT_PID,
  type Kernel,
  memoriesOf,
  type Named,
  type Namespaces,
  NO_RETURN,
  type PendingSignal,
  pidSeenBy,
  type Result,
  type Segment,
  type Sleep,
  type Sleeper,
  type StartWatcher,
  type Sysmon,
  Task,
  Thread,
  threadsOf,
  type Wait,
  WaitQueue,
} from "./state.js";
export { Timer } from "./timer.js";
export { blocking, guarded } from "./waits.js";
