import { Command, InvalidArgumentError, Option } from "commander";
import type { Micros } from "../../../core/kernel/index.js";
import { readDuration } from "../../../sim/scenario/index.js";
import { addSubjectOptions } from "../../flags/options.js";
import { warnIfRepeated } from "../../flags/repeated.js";
import {
  invariantsOption,
  logOptions,
  planOptions,
  SCENARIO_ARGUMENT,
  SEED_MAX,
  scenarioOptions,
  wholeNumber,
} from "../../flags/scenario.js";
import { formatOption } from "../../terminal/data.js";

function timeOfRun(text: string): Micros {
  const time = readDuration(text);
  if (time === null || time <= 0) throw new InvalidArgumentError("Expected a time such as 18s.");
  return time;
}

/** `orrery run SCENARIO`: runs a scenario once, writes its log and prints a report. */
export function runCommand(): Command {
  const command = new Command("run")
    .description("run a scenario in the simulator and report what happened")
    .argument("[scenario]", `${SCENARIO_ARGUMENT}; without it, the command lists these`)
    .option("-s, --seed <n>", "random seed", wholeNumber(0, SEED_MAX), 1)
    .option("--json", "print the report as JSON")
    .addOption(formatOption())
    .option("-q, --quiet", "hide the progress")
    .option("--verbose", "on a terminal, print the whole report, as in a pipe")
    .addOption(
      new Option("--brief", "in a pipe, print one screen, as on a terminal").conflicts([
        "verbose",
        "json",
        "format",
      ]),
    )
    .option(
      "--audit-at <time>",
      "the built-in client stops writing then, and the run ends sooner by as much; a check prints it",
      timeOfRun,
    )
    .addOption(
      new Option(
        "--failure <file>",
        "repeat a failure that 'check --failures' has kept, with its seed, faults and rules",
      ).conflicts(["seed", "faults", "faultPlan", "auditAt"]),
    )
    .addOption(invariantsOption());
  addSubjectOptions(command);
  warnIfRepeated(command, ["variant", "faults", "fault-plan"]);
  return planOptions(scenarioOptions(logOptions(command)))
    .addHelpText(
      "after",
      `
Examples:
  orrery run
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
