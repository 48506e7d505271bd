import { createGenerator, type Generator } from "../../../core/kernel/index.js";
import { differenceIn } from "../difference.js";
import { activateByPath, activateBySocket, startOnConditions } from "./activation.js";
import { enableAndReboot } from "./calls.js";
import { runServiceCommands } from "./commands.js";
import { handOver } from "./main-process.js";
import { mountAndUnmount } from "./mounts.js";
import { fireOnTheHour } from "./timers.js";

type Topic = (g: Generator) => void;

/** Each has a part that the comparison with the real systemd doesn't generate. */
const TOPICS: readonly [Topic, ...Topic[]] = [
  // The environment of commands. Listed twice, because it has many combinations.
  runServiceCommands,
  runServiceCommands,
  // MAINPID=
  handOver,
  // A program that survives SIGKILL.
  mountAndUnmount,
  // PathExistsGlob= and DirectoryNotEmpty=
  activateByPath,
  // TriggerLimitBurst=
  activateBySocket,
  // Conditions other than ConditionPathExists=
  startOnConditions,
  // Reboots.
  fireOnTheHour,
  enableAndReboot,
];

/** So many consecutive seeds cover every topic. */
export const MANUAL_TOPICS = TOPICS.length;

/**
 * Draws settings and programs for one topic of systemd's manual.
 * Returns the first difference from the manual; null if there is none. It takes about a millisecond.
 */
export function tryManual(seed: number): string | null {
  const topic = TOPICS[seed % TOPICS.length] ?? TOPICS[0];
  return differenceIn(() => topic(createGenerator(seed, "systemd-manual")));
}
