import { type Command, InvalidArgumentError, Option } from "commander";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import { readDuration } from "../../../sim/scenario/index.js";
import { REPETITION, wholeNumber } from "../../flags/option-table.js";
import { addSubjectOptions } from "../../flags/options.js";
import { warnIfRepeated } from "../../flags/repeated.js";
import {
  logOptions,
  planOptions,
  SCENARIO_ARGUMENT,
  scenarioOptions,
} from "../../flags/scenario-options.js";
import { CommandWithShortHelp } from "../../flags/short-help.js";
import { formatOption } from "../../terminal/data.js";
import { SHORT_HELP } from "./short-help.js";

function timeOfRun(text: string): Micros {
  const time = readDuration(text);
  if (time === null || time <= 0) throw new InvalidArgumentError("Expected a time such as 18s.");
  return time;
}

/** `orrery run SCENARIO`: runs a scenario once, writes its log and prints a report. */
export function runCommand(): Command {
  const command = new CommandWithShortHelp("run", SHORT_HELP)
    .description("run a scenario in the simulator and report what happened")
    .argument("[scenario]", `${SCENARIO_ARGUMENT}; without it, the command lists their groups`)
    .option("--list [group]", "list the scenarios that come with Orrery, or one group of them")
    .option("-s, --seed <n>", "random seed", wholeNumber(0, SEED_MAX), 1)
    .option("--json", "print the report as JSON")
    .addOption(formatOption())
    .option("-q, --quiet", "hide the progress")
    .option("--verbose", "print the whole report (the default in a pipe)")
    .addOption(
      new Option("--brief", "print only one screen (the default on a terminal)").conflicts([
        "verbose",
        "json",
        "format",
      ]),
    )
    .addOption(
      new Option(
        "--audit-at <time>",
        "stop the built-in client's writes at this time, and shorten the run to match",
      )
        .argParser(timeOfRun)
        .helpGroup(REPETITION),
    )
    .addOption(
      new Option(
        "--failure <file>",
        "repeat a failure that 'check --failures' has kept, with its seed, faults and rules",
      ).conflicts(["seed", "faults", "faultPlan", "auditAt"]),
    );
  addSubjectOptions(command);
  warnIfRepeated(command, ["variant", "faults", "fault-plan"]);
  return planOptions(scenarioOptions(logOptions(command)))
    .addHelpText(
      "after",
      `
Examples:
  orrery run --list update
  orrery run first-light --seed 42 --out run.orlog && orrery replay run.orlog
  orrery run --options orrery.yaml --failure failures/seed-1-5f0c2a7e.json
  orrery run etcd-855-update-cascade --counterfactual
  orrery run first-light --seed 3 --faults 1,2 --bug raft-vote-not-persisted`,
    )
    .action(async () => {
      // Loaded late, so that the script which prints the help can leave the simulator out.
      const { run } = await import("./run.js");
      await run(command);
    });
}
