/**
 * Runs users' programs as processes of simulated hosts, whatever their `Engine`. It is only loaded in the
 * programs' thread. During a turn of a process, time, chance, output and `process` are those of that process:
 *
 * ```ts
 * swap(os, "hostname", (process) => process.host);
 * ```
 *
 * A `Part` adds more, such as the network.
 */

export {
  SDK_DEVICE,
  SDK_FOLDER,
  SdkOutput,
  withSdkVariables,
} from "./assertions.js";
export { followAsyncSites, siteBehindCall } from "./async-sites.js";
export type { Batch } from "./batch.js";
export type { CallHashes } from "./call-hashes.js";
export { NO_SITE, type Site, tellingFrames } from "./frames.js";
export { installGlobals, switchGlobals, watchBuiltIns, withSharedGlobals } from "./globals.js";
export type {
  Ending,
  Extension,
  Hold,
  Part,
  PodOfProcess,
  Process,
  ProgramRun,
  SqliteCall,
} from "./interfaces.js";
export { installOutput, print, say } from "./output.js";
export { isUsers, noteSourceMap, placeOf } from "./place.js";
export { CRASH_SIGNALS, replace, SimulatedProcess, type Task } from "./process.js";
export { type Checks, Run } from "./run.js";
export { programFiles, strays, whileLoading } from "./strays.js";
export { OVERLAP_BYTES, type Tap } from "./tap.js";
export { guard, outside, replaceValue, swap, turn } from "./turn.js";
export { installWatchdog, setWatched, unwatched } from "./watchdog.js";
export { runWhole } from "./whole-run.js";
