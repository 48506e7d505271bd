import type { Command } from "commander";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import { addOptions, wholeNumber } from "../../flags/option-table.js";
import { addSubjectOptions } from "../../flags/options.js";
import { refuseMistake } from "../../flags/properties.js";
import { warnIfRepeated } from "../../flags/repeated.js";
import { SCENARIO_ARGUMENT, scenarioOptions } from "../../flags/scenario-options.js";
import { EXEC, RESULT, SEARCH } from "../../flags/search-options.js";
import { CommandWithShortHelp } from "../../flags/short-help.js";
import { declareOutputs } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { FAILURE_FOLDER } from "./out.js";
import { requestOf } from "./request.js";
import { check } from "./run.js";
import { SHORT_HELP } from "./short-help.js";

/** `orrery check [SCENARIO…]`: runs many seeds and shrinks the first failure. */
export function checkCommand(): Command {
  const command = new CommandWithShortHelp("check", SHORT_HELP)
    .description(
      "run your servers, programs, Go tests or scenarios with many seeds and faults, and report the first failure: what broke, the few faults that cause it, and a command that reproduces it. A pass lists what was tested",
    )
    .argument(
      "[scenarios...]",
      `the folder of a project, a Butane config, or a ${SCENARIO_ARGUMENT} (default: all that come with Orrery, for 2 minutes)`,
    );
  addSubjectOptions(command, { exec: EXEC });
  addOptions(command.optionsGroup("The search:"), SEARCH).option(
    "--first-seed <n>",
    "first seed",
    wholeNumber(0, SEED_MAX),
    1,
  );
  declareOutputs(
    addOptions(command.optionsGroup("The result:"), RESULT),
    { out: FAILURE_FOLDER, junit: "JUnit report", failures: { names: [] } },
    "also replace files that Orrery did not write, or that you have edited",
  );
  warnIfRepeated(command, ["exec", "variant"]);
  return scenarioOptions(command.optionsGroup("Scenarios and safeguards:"))
    .addHelpText(
      "after",
      `
Examples:
  orrery check .
  orrery check . --prepare 'python3 manage.py migrate' --for 30m
  orrery check --procfile Procfile --ports 8001,8002 --write 'PUT /{key} {value}' --read 'GET /{key}'
  orrery check --procfile Procfile --ports 5000 --step 'POST /orders/{key} {value}' --view 'GET /payments/{key}'
  orrery check node.bu --image app:1=app.tar --ports 8080 --read 'GET /' --rollout policy.yaml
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
    .action(async (given: readonly string[]) => {
      const request = await requestOf(command, given);
      if (request.isBesideProject) pointToProject("checks");
      await check(request).catch(refuseMistake);
      // The report has pushed the first hint off the screen, and its pass says nothing about the project.
      if (request.isBesideProject) pointToProject("checked only");
    });
}

function pointToProject(verb: string): void {
  console.error(
    `hint: this ${verb} the scenarios that come with Orrery. For the project in this folder, run: ${commandLine("check", ".")}`,
  );
}
