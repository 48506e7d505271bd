/** A check of a folder that has no verdict asks for one thing, in a command with words in capitals for the user to replace. */
import { type AuditResult, type Lack, unfitIn } from "../../../sim/runs/index.js";
import { type Options, wordsOfPrograms } from "../../flags/options.js";
import { withOptionsFile } from "../../flags/options-file.js";

/** @param found - the options of the last round */
type Question = (found: Options, path: string) => Options;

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
  account: ({ prepare }) => ({
    prepare: `${prepare === undefined ? "" : `${prepare} && `}COMMAND THAT CREATES THE ACCOUNT`,
  }),
  setup: () => ({ setup: ['POST /LOGIN {"user":"USER","password":"PASSWORD"}'] }),
  requests: (_, path) => ({ write: `POST ${path} {"FIELD":"{value}"}`, read: `GET ${path}` }),
};

/** The options that the user must give next; undefined if the first run does not tell. */
export function questionAfter(found: Options, audit: AuditResult | undefined): Options | undefined {
  const { lacks, guessedPath = "/PATH" } = unfitIn(audit) ?? {};
  // The server had its variables before, so the guessed migration is what fails.
  const lack = lacks === "variable" && found.hasGuessedPrepare ? "tables" : lacks;
  return lack && QUESTIONS[lack](found, guessedPath);
}

/** The words of the user's command, with the options of a question. @param typed - without secrets */
export function wordsWith(typed: Options, question: Options): string[] {
  const replaced = Object.keys(question).filter((name) => name !== "env");
  const others = Object.entries(typed).filter(([name]) => !replaced.includes(name));
  // This machine has kept the password.
  const login = replaced.includes("login") ? undefined : typed.login?.replace(/:.*/s, "");
  const words = wordsOfPrograms({ ...Object.fromEntries(others), login });
  return [...withOptionsFile(words, typed), ...wordsOfPrograms(question)];
}
