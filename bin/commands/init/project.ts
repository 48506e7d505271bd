/** `orrery init FOLDER`: finds what the check of a folder would find, and writes it down for the owner to edit. */
import { join } from "node:path";
import { printable } from "../../../core/view/index.js";
import { surveyIn } from "../../../sim/runs/index.js";
import { withMaxWrites } from "../../../sim/scenario/index.js";
import type { Options } from "../../flags/options.js";
import { OPTIONS_FILE } from "../../flags/options-file.js";
import { failAfterResult, saveOutput, writeOutputs } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { nextCommandAfter, questionAfter } from "../check/next-command.js";
import { canStart, firstLineOf, optionsFileText, withProject } from "../check/project.js";
import { lastRound } from "../check/rounds.js";
import { commentedOptions, type Missing } from "./options-text.js";

const say = (line: string): void => console.error(printable(line));

const NO_START: Missing = {
  why: "Nothing here says how the service starts. Write a Procfile with a line such as: web: node server.js",
  options: "",
};
const NOT_STARTED: Missing = {
  why: "The service has not been started yet, so no requests are known.",
  options: "",
};

/** The file is meant to be committed, so it must not ask for a password. */
function missingOptions(folder: string, question: Options): string {
  if (question.login !== undefined)
    return "login: USER  # give the password in the environment variable ORRERY_PASSWORD";
  const text = optionsFileText(folder, question);
  return /PASSWORD/.test(text)
    ? `${text}# Keep the secret itself in .env, and write $\{DOTENV_NAME} for it here.`
    : text;
}

export async function initProject(folder: string): Promise<void> {
  const path = join(folder, OPTIONS_FILE);
  const fileWith = (found: string, missing?: Missing) =>
    ({ path, kind: "file", content: commentedOptions(found, missing) }) as const;
  const conclude = (missing?: Missing): void => {
    const { heading, line } = missing?.next ?? {
      heading: missing ? "Fill in what is marked MISSING, and then run:" : "Run it:",
      line: commandLine("check", folder),
    };
    const why = missing ? `${missing.why.split("\n", 1)}\n` : "";
    console.log(`Wrote ${path}. ${why}${heading}\n\n  ${line}`);
  };
  if (!canStart(folder)) {
    if (saveOutput(fileWith("procfile: Procfile\n", NO_START))) conclude(NO_START);
    return;
  }
  const given = withProject(folder, {});
  // A missing image or command ends the program, and the user should still have what is known.
  if (!saveOutput(fileWith(optionsFileText(folder, given), NOT_STARTED))) return;
  say(firstLineOf(given));
  const { options, scenario, verdict } = await lastRound(folder, given, say);
  const { failed, first, audit } = verdict ?? {};
  const question = questionAfter(options, audit) ?? {};
  const record = question.tests && nextCommandAfter("check", folder, {}, options, audit);
  const missing = failed
    ? {
        why: (first?.detail ?? "The first run has failed.").split("\n").map(printable).join("\n"),
        options: record ? "" : missingOptions(folder, question),
        ...(record && { next: record }),
      }
    : undefined;
  const found = optionsFileText(
    folder,
    options,
    withMaxWrites(scenario, surveyIn(audit).room?.maxWrites),
  );
  const problem = writeOutputs([fileWith(found, missing)], true);
  if (problem === null) conclude(missing);
  else failAfterResult(problem);
}
