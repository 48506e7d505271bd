import { type Command, Option } from "commander";
import { testCauses } from "../../../adapters/explain/what-if/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import { fieldsOf, listOf } from "../../../core/view/index.js";
import type { CauseTests, Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import { readDurationFlag } from "../../flags/live.js";
import { loadCodeOf } from "../../input/log-code.js";
import { liveScreen } from "../../terminal/live-screen.js";

/** The budget for testing causes unless more is asked for, so that an ordinary answer stays quick. */
const TEST_EVENTS = 3_000_000;

/** `--for`, which limits all runs of a scenario after the first. */
export function timeOption(): Option {
  return new Option(
    "--for <time>",
    "time for testing the cause by running again, and for --what-if (default: 3 million simulated events, and 15 million with --what-if)",
  ).argParser((text) => readDurationFlag("--for", text));
}

/** Tests the causes of problems, the first one first. */
export type Tester = (problems: readonly Problem[]) => CauseTests;

/**
 * Prepares the tests of a log, as `--for` and `--what-if` allow. Ends the program if they ask for runs whose code is missing.
 *
 * @param isStored - false if this program has just run the scenario
 */
export async function testerOf(
  timeline: Timeline,
  path: string,
  isStored: boolean,
  command: Command,
): Promise<Tester> {
  const flags = command.opts<{ readonly for?: Micros; readonly whatIf?: true }>();
  const isAsked = flags.whatIf === true || flags.for !== undefined;
  if (isAsked) await loadCodeOf(timeline.header, path);
  const scenario = fieldsOf(timeline.header.origin.scenario);
  // Reading somebody's log must not execute the modules that it names.
  const hasCode = ["plugins", "programs"].some((key) => listOf(scenario, key).length > 0);
  const obstacle = "that would execute the plugins or programs of the log; allow it with --for 1m";
  return (problems) => {
    const screen = liveScreen();
    const tests = testCauses(timeline, problems, {
      ...(isAsked ? { time: flags.for } : { events: TEST_EVENTS }),
      isStored,
      ...(isStored && hasCode && !isAsked && { obstacle }),
      onProgress: (title) => screen.show({ title }),
    });
    screen.close();
    return tests;
  };
}
