/** A check of a folder that has no verdict asks for one thing, in a command with words in capitals for the user to replace. */
import type { CheckReport } from "../../../check/report/index.js";
import { type AuditResult, type Lack, unfitIn } from "../../../sim/runs/index.js";
import { type Options, wordsOfPrograms } from "../../flags/options.js";
import { withOptionsFile } from "../../flags/options-file.js";
import { CLIENT } from "../../flags/subject-options.js";
import { commandLine } from "../../terminal/invocation.js";

/** @param found - the options of the last round */
type Question = (found: Options) => Options;

export const VISIT_FILE = "visit.har";

const account: Question = ({ prepare }) => ({
  prepare: `${prepare === undefined ? "" : `${prepare} && `}COMMAND THAT CREATES THE ACCOUNT`,
});

const QUESTIONS: Readonly<Record<Lack, Question>> = {
  command: ({ compose, overrides = [] }) =>
    compose === undefined
      ? { procfile: "PROCFILE WITH THE COMMAND" }
      : { overrides: [...overrides, "FILE WITH THE COMMAND"] },
  service: ({ overrides = [] }) => ({
    overrides: [...overrides, "FILE WITH THE SERVICES THAT IT NEEDS"],
  }),
  variable: () => ({ env: ["NAME=VALUE"] }),
  tables: () => ({ prepare: "COMMAND THAT MAKES THE TABLES" }),
  client: () => ({ client: "CLIENT.mjs" }),
  login: () => ({ login: "USER:PASSWORD" }),
  basic: () => ({ headers: ["Authorization: Basic USER:PASSWORD IN BASE64"] }),
  account,
  setup: () => ({ setup: ['POST /LOGIN {"user":"USER","password":"PASSWORD"}'] }),
  requests: () => ({ tests: VISIT_FILE }),
  "requests-and-account": (found) => ({ tests: VISIT_FILE, ...account(found) }),
};

/** The options that the user must give next; undefined if the first run does not tell. */
export function questionAfter(found: Options, audit: AuditResult | undefined): Options | undefined {
  const { lacks } = unfitIn(audit) ?? {};
  // The server had its variables before, so the guessed migration is what fails.
  const lack = lacks === "variable" && found.hasGuessedPrepare ? "tables" : lacks;
  return lack && QUESTIONS[lack](found);
}

/** The words of the user's command, with the options of a question. @param typed - without secrets */
function wordsWith(typed: Options, question: Options): string[] {
  const replaced = Object.keys(question).filter((name) => name !== "env");
  const others = Object.entries(typed).filter(([name]) => !replaced.includes(name));
  // This machine has kept the password.
  const login = replaced.includes("login") ? undefined : typed.login?.replace(/:.*/s, "");
  const words = wordsOfPrograms({ ...Object.fromEntries(others), login });
  return [...withOptionsFile(words, typed), ...wordsOfPrograms(question)];
}

/**
 * The command that the user must run next; undefined if the first run does not tell. A visit comes from `orrery record`.
 *
 * @param typed - without secrets
 */
export function nextCommandAfter(
  name: "check" | "record",
  folder: string,
  typed: Options,
  found: Options,
  audit: AuditResult | undefined,
): CheckReport["nextCommand"] {
  const { tests, ...question } = questionAfter(found, audit) ?? {};
  const hasCapitals = Object.keys(question).length > 0;
  const run = hasCapitals ? "replace the words in capitals, and run" : "run";
  if (tests === undefined)
    return hasCapitals
      ? { heading: `Next, ${run}:`, line: commandLine(name, folder, ...wordsWith(typed, question)) }
      : undefined;
  const ofStart = Object.entries(typed).filter(([key]) => key === "ports" || !(key in CLIENT));
  return {
    heading: `Next, show the check what to do, by using the application in your browser. To begin, ${run}:`,
    line: commandLine("record", folder, ...wordsWith(Object.fromEntries(ofStart), question)),
  };
}
