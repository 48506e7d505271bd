import { availableParallelism } from "node:os";
import { Command, Option } from "commander";
import { allocateYoung } from "../../../sim/campaign/index.js";
import { readDurationFlag } from "../../flags/live.js";
import { programOption } from "../../flags/program.js";
import { checkWithProperties, propertiesOption } from "../../flags/properties.js";
import {
  invariantsOption,
  SCENARIO_ARGUMENT,
  SEED_MAX,
  scenarioOptions,
  wholeNumber,
} from "../../flags/scenario.js";
import { declareOutputs } from "../../output/index.js";
import type { CheckFlags } from "./flags.js";
import { FAILURE_FILES } from "./out.js";
import { queueOption } from "./queue.js";
import { checkScenario } from "./scenario.js";
import { checkSuite } from "./suite.js";

const timeFlag = (text: string) => readDurationFlag("--for", text);

/** `orrery check [SCENARIO…]`: runs many seeds and shrinks the first failure. */
export function checkCommand(): Command {
  const workers = new Option("-w, --workers <n>", "number of threads")
    .argParser(wholeNumber(1, 256))
    .default(availableParallelism(), "one per CPU");
  const command = new Command("check")
    .description(
      "run scenarios with many seeds, and say what broke first: in words, with the few faults that cause it, and the command that reproduces it",
    )
    .argument(
      "[scenarios...]",
      `${SCENARIO_ARGUMENT} (default: all that come with Orrery, for 2 minutes)`,
    )
    .option("--for <time>", "run as many seeds as there is time for, such as 2m", timeFlag)
    .option(
      "-n, --seeds <n>",
      "number of seeds of each scenario (default: 100, with --for no limit)",
      wholeNumber(1, 10_000_000),
    )
    .option("--from <n>", "first seed", wholeNumber(0, SEED_MAX), 1)
    .addOption(workers)
    .option("--keep-going", "continue after a failure")
    .option("--no-shrink", "do not shrink the failure")
    .option(
      "-o, --out <folder>",
      "also shrink the scenario, and write it, its log and a test for the failure to this folder",
    );
  declareOutputs(
    command,
    { out: FAILURE_FILES },
    "replace the files of an earlier check in the folder",
  )
    .option("--json", "print the result as JSON")
    .addOption(queueOption())
    .addOption(
      invariantsOption(
        "every-step in scenarios of up to a minute; in longer ones events, or trials with --for or several scenarios",
      ),
    )
    .addOption(programOption().conflicts(["out", "queue", "for"]))
    .addOption(propertiesOption())
    .addOption(
      new Option(
        "--exec <command>",
        "run copies of this shell command against a served cluster in real time, for 2 minutes or --for, and judge their lines 'say WHAT VALUE'; --out keeps only the log",
      ).conflicts(["program", "queue", "keepGoing", "invariants"]),
    );
  return scenarioOptions(command)
    .addHelpText(
      "after",
      `
Examples:
  orrery check --program worker.js --properties mine.mjs --seeds 100
  orrery check --exec 'python3 worker.py' --properties mine.mjs --for 5m
  orrery check --for 2m
  orrery check first-light --seeds 100
  orrery check vote-twice --bug raft-vote-not-persisted --out failure
  orrery check etcd-863-replace-without-remove --counterfactual --keep-going`,
    )
    .action(async (paths: readonly string[], flags: CheckFlags) => {
      allocateYoung();
      const [path] = paths;
      const { properties, out, exec } = flags;
      if (exec !== undefined) {
        if (properties === undefined || paths.length > 1 || process.platform === "win32") {
          return command.error(
            "error: option '--exec <command>' needs '--properties <file>', at most one scenario, and Linux or macOS",
          );
        }
        const { checkCommandLine } = await import("./exec.js");
        return checkCommandLine(path, { ...flags, exec, properties });
      }
      if (out !== undefined && properties !== undefined) {
        command.error("error: option '--out <folder>' cannot be used with '--properties <file>'");
      }
      if (flags.program !== undefined) return checkWithProperties(path, flags);
      if (properties !== undefined) {
        if (path !== undefined && paths.length === 1) {
          return checkWithProperties(path, { ...flags, properties });
        }
        command.error("error: option '--properties <file>' needs one scenario");
      }
      if (flags.queue !== undefined && (paths.length !== 1 || flags.for !== undefined)) {
        command.error(
          "error: option '--queue <url>' needs one scenario, and --seeds instead of --for",
        );
      }
      if (path !== undefined && paths.length === 1 && flags.for === undefined) {
        await checkScenario(path, flags);
      } else await checkSuite(paths, flags);
    });
}
