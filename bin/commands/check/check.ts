import { availableParallelism } from "node:os";
import { type Command, Option } from "commander";
import { allocateYoung } from "../../../sim/campaign/index.js";
import { readDurationFlag } from "../../flags/live.js";
import { addProgramOptions } from "../../flags/program-options.js";
import { propertiesOption, refuseMistake } from "../../flags/properties.js";
import { RenamedOption } from "../../flags/renamed.js";
import { warnIfRepeated } from "../../flags/repeated.js";
import {
  collect,
  invariantsOption,
  SCENARIO_ARGUMENT,
  SEED_MAX,
  scenarioOptions,
  wholeNumber,
} from "../../flags/scenario.js";
import { declareOutputs } from "../../output/index.js";
import { type CheckFlags, whyRefused } from "./flags.js";
import { FAILURE_FILES } from "./out.js";
import { check } from "./run.js";
import { CommandWithShortHelp } from "./short-help.js";

const timeFlag = (text: string) => readDurationFlag("--for", text);

/** The headings of the help, with what a user of programs needs first. Options that are not listed come last. */
const GROUPS: readonly (readonly [heading: string, options: string])[] = [
  ["What to check:", "procfile compose program go-test exec options"],
  [
    "What must hold:",
    "ports write read delete update setup header client properties reads allow-untested",
  ],
  [
    "How a program runs:",
    "image without arg env native spin-at copies restart serves upgrade-to no-rollback no-etcd file-system switches date rules",
  ],
  ["An OS rollout:", "rollout require with-faults"],
  ["The search:", "seeds for first-seed workers keep-going no-shrink failures queue"],
  ["The result:", "out overwrite json junit"],
];

function grouped(command: Command): Command {
  const order = GROUPS.flatMap(([, names]) => names.split(" "));
  const rank = (option: Option): number => [...order, option.name()].indexOf(option.name());
  const headingOf = (option: Option): string =>
    GROUPS.find(([, names]) => names.split(" ").includes(option.name()))?.[0] ??
    "Scenarios, self-checks and safeguards:";
  for (const option of command.options) option.helpGroup(headingOf(option));
  // Commander prints groups and options in the order of this list.
  (command.options as Option[]).sort((a, b) => rank(a) - rank(b));
  return command;
}

/** `orrery check [SCENARIO…]`: runs many seeds and shrinks the first failure. */
export function checkCommand(): Command {
  const workers = new Option("-w, --workers <n>", "number of threads")
    .argParser(wholeNumber(1, 256))
    .default(availableParallelism(), "one per CPU");
  const command = new CommandWithShortHelp("check")
    .description(
      "run your servers, programs, Go tests or scenarios with many seeds and faults, and say what broke first: in words, with the few faults that cause it, and the command that reproduces it. A pass says what was tested",
    )
    .argument(
      "[scenarios...]",
      `${SCENARIO_ARGUMENT} (default: all that come with Orrery, for 2 minutes)`,
    )
    .option("--for <time>", "run as many seeds as there is time for, such as 2m", timeFlag)
    .option(
      "-n, --seeds <n>",
      "number of seeds of each scenario (default: 100, with --rollout 20, with --for no limit)",
      wholeNumber(1, 10_000_000),
    )
    .addOption(
      new RenamedOption("--first-seed <n>", "--from", "first seed")
        .argParser(wholeNumber(0, SEED_MAX))
        .default(1),
    )
    .addOption(workers)
    .option("--keep-going", "continue after a failure, and list all seeds that fail")
    .option(
      "--allow-untested <name>",
      "pass even if no run tests this kind of fault, program or property, the clients' histories, work, upgrades or rollbacks; can be repeated",
      collect,
    )
    .option("--no-shrink", "do not shrink the failure")
    .option(
      "-o, --out <folder>",
      "also shrink the scenario, and write it, its log and a test for the failure to this folder; with --properties or --exec only the log, and for programs also the hosts' files",
    );
  declareOutputs(
    command,
    { out: FAILURE_FILES, junit: "JUnit report", failures: [] },
    "replace the files of an earlier check in the folder",
  )
    .option("--json", "print the result as JSON")
    .option("--junit <file>", "also write it in JUnit's XML")
    .option("--options <file>", "read options from this YAML file, whose keys are their long names")
    .option(
      "--failures <folder>",
      "keep the seed and faults of each failure there, and run those first",
    )
    .option("--queue <url>", "let the workers of this queue run the seeds (orrery worker)")
    .addOption(
      invariantsOption(
        "every-step in scenarios of up to a minute; in longer ones events, or trials with --for or several scenarios",
      ),
    );
  warnIfRepeated(command, ["exec", "variant"]);
  addProgramOptions(command)
    .addOption(propertiesOption())
    .addOption(
      new Option(
        "--exec <command>",
        "run copies of this shell command against a served cluster in real time, for 2 minutes or --for, and judge their lines 'say WHAT VALUE'",
      ),
    );
  return grouped(scenarioOptions(command))
    .addHelpText(
      "after",
      `
Examples:
  orrery check --procfile Procfile --ports 8001,8002 --write 'PUT /{key} {value}' --read 'GET /{key}'
  orrery check --options orrery.yaml --junit orrery.xml
  orrery check --go-test ./...
  orrery check --program worker.js --properties mine.mjs --seeds 100
  orrery check --program v1.js --upgrade-to v2.js --properties mine.mjs
  orrery check --program server.js --copies 1 --program client.js --properties unique:issued
  orrery check --exec 'python3 worker.py' --properties mine.mjs --for 5m
  orrery check --for 2m
  orrery check first-light --seeds 100
  orrery check vote-twice --bug raft-vote-not-persisted --out failure
  orrery check etcd-863-replace-without-remove --counterfactual --keep-going`,
    )
    .action(async (paths: readonly string[], flags: CheckFlags) => {
      const refusal = whyRefused(
        paths,
        flags,
        (name) => command.getOptionValueSource(name) === "cli",
      );
      if (refusal !== null) command.error(`error: ${refusal}`);
      allocateYoung();
      await check(paths, flags).catch(refuseMistake);
    });
}
