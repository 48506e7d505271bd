import type { Command } from "commander";
import { allocateYoung } from "../../../sim/runs/index.js";
import { withConfig } from "../../flags/butane.js";
import { inputOf } from "../../flags/inputs.js";
import { addOptions } from "../../flags/option-table.js";
import { addSubjectOptions, readOptions } from "../../flags/options.js";
import { refuseMistake } from "../../flags/properties.js";
import { checkedOptions } from "../../flags/refusals.js";
import { warnIfRepeated } from "../../flags/repeated.js";
import {
  accept,
  SCENARIO_ARGUMENT,
  SEED_MAX,
  scenarioOptions,
  wholeNumber,
} from "../../flags/scenario.js";
import { EXEC, RESULT, SEARCH } from "../../flags/search-options.js";
import { CommandWithShortHelp } from "../../flags/short-help.js";
import { refuseStartFiles } from "../../flags/start-files.js";
import { findScenario, projectFolder } from "../../input/scenarios.js";
import { declareOutputs } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { FAILURE_FILES } from "./out.js";
import { looksLikeProject, withProject } from "./project.js";
import { check } from "./run.js";
import { SHORT_HELP } from "./short-help.js";

const ARGUMENT =
  "the folder of a project, a scenario file, or the name of a scenario that comes with Orrery";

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
    { out: FAILURE_FILES, junit: "JUnit report", failures: [] },
    "replace the files of an earlier check in the folder",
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
      allocateYoung();
      const [paths, typed] = withConfig(given, readOptions(command));
      refuseStartFiles(paths);
      const folder = (typed.goTest ?? typed.exec) === undefined ? projectFolder(paths) : undefined;
      if (folder === undefined) {
        const hasOption = (inputOf(typed).option ?? typed.context) !== undefined;
        // A mistyped folder would otherwise be refused for the options that only a project takes.
        if (!hasOption && paths.length === 1) accept(findScenario(paths[0] ?? "", ARGUMENT));
        const isBesideProject = !hasOption && paths.length === 0 && looksLikeProject(".");
        if (isBesideProject) pointToProject("checks");
        await check(paths, checkedOptions(command, typed, paths)).catch(refuseMistake);
        // The report has pushed the first hint off the screen, and its pass says nothing about the project.
        if (isBesideProject) pointToProject("checked only");
        return;
      }
      await check([], checkedOptions(command, withProject(folder, typed), [], true), {
        folder,
        own: typed,
      }).catch(refuseMistake);
    });
}

function pointToProject(verb: string): void {
  console.error(
    `hint: this ${verb} the scenarios that come with Orrery. For the project in this folder, run: ${commandLine("check", ".")}`,
  );
}
