import { createGenerator, type Generator } from "../../../../core/kernel/index.js";
import { differenceIn } from "../../../../core/selfcheck/trials/index.js";
import { activateByPath, activateBySocket, startOnConditions } from "./activation.js";
import {
  enableAndReboot,
  isolate,
  keepForQueuedStart,
  killByHand,
  refuseJobs,
  resetFailed,
  stopWhenUnneeded,
} from "./calls.js";
import { runReloadCommand, runServiceCommands, runSocketCommands } from "./commands.js";
import { stopWithChild } from "./kill.js";
import { findMainProcess, handOver, outliveMainProcess } from "./main-process.js";
import { mountAndUnmount } from "./mounts.js";
import { notify } from "./notify.js";
import { endBeforeQueuedStop, restartByStatus } from "./restart.js";
import { fireOnce, fireOnTheHour, repeatAfterUnit } from "./timers.js";

type Topic = (g: Generator) => void;

/** Topics with many combinations are listed twice. */
const TOPICS: readonly [Topic, ...Topic[]] = [
  notify,
  notify,
  runServiceCommands,
  runServiceCommands,
  runSocketCommands,
  stopWithChild,
  stopWithChild,
  findMainProcess,
  handOver,
  outliveMainProcess,
  mountAndUnmount,
  activateByPath,
  activateBySocket,
  startOnConditions,
  repeatAfterUnit,
  fireOnTheHour,
  fireOnce,
  enableAndReboot,
  resetFailed,
  killByHand,
  refuseJobs,
  isolate,
  stopWhenUnneeded,
  restartByStatus,
  runReloadCommand,
  keepForQueuedStart,
  endBeforeQueuedStop,
];

/** So many consecutive seeds cover every topic. */
export const MANUAL_TOPICS = TOPICS.length;

/**
 * Draws settings and programs for one topic of systemd's manual that scenarios leave out, such as KillMode= or PIDFile=.
 * Returns the first difference from the manual; null if there is none. It takes about a millisecond.
 */
export function tryManual(seed: number): string | null {
  const topic = TOPICS[seed % TOPICS.length] ?? TOPICS[0];
  return differenceIn(() => topic(createGenerator(seed, "systemd-manual")));
}
