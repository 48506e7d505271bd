/** `orrery check FOLDER`: the options that the owner of a project would have typed. */

import { existsSync } from "node:fs";
import { devNull } from "node:os";
import { dirname, isAbsolute, join, relative } from "node:path";
import { stringify } from "yaml";
import { readCompose, surveyCompose } from "../../../check/compose/index.js";
import {
  installCommandFor,
  isInstalled,
  namedDatabases,
  variablesOf,
} from "../../../check/procfile/index.js";
import {
  composeFileIn,
  entriesIn,
  exampleBeside,
  lacksPackages,
  migrationFor,
  migrationForEntries,
  readStart,
  type StartOptions,
  shellVariablesIn,
  startFileIn,
  urlsInSettings,
} from "../../../check/project/index.js";
import { printable } from "../../../core/view/index.js";
import { readText, type Scenario } from "../../../sim/scenario/index.js";
import { longOf, wordsOf } from "../../flags/option-table.js";
import { type Options, pairsOf, ROWS, withoutSecrets } from "../../flags/options.js";
import { OPTIONS_FILE } from "../../flags/options-file.js";
import { CLIENT, HOW_TO_RUN, JUDGES, OF_PROGRAM, SOURCES } from "../../flags/subject-options.js";
import { shellLine } from "../../terminal/invocation.js";
import { refuseIn } from "../../terminal/refuse.js";

const say = (line: string): void => console.error(printable(line));

export const looksLikeProject = (folder: string): boolean =>
  existsSync(join(folder, OPTIONS_FILE)) || canStart(folder);

export const canStart = (folder: string): boolean =>
  (composeFileIn(folder) ?? startFileIn(folder)) !== undefined ||
  ["Procfile", "Dockerfile"].some((name) => existsSync(join(folder, name)));

/** Adds the file that says how the project starts, unless the user has named one. Ends the program if there is none. */
export function withProject(folder: string, options: Options): Options {
  if ((options.procfile ?? options.compose) !== undefined) return options;
  const [procfile, dockerfile] = [join(folder, "Procfile"), join(folder, "Dockerfile")];
  const compose = composeFileIn(folder);
  const startFile =
    startFileIn(folder) ??
    (existsSync(dockerfile) && !whyNotStarting(dockerfile, options) ? dockerfile : undefined);
  // Only containers take images.
  if (existsSync(procfile) && (compose === undefined || options.images === undefined)) {
    // A Procfile is for production, and often has a server such as uWSGI that a developer does not install.
    const why = startFile && hasOnlyWeb(procfile) && whyNotStarting(procfile, options);
    if (startFile && why && !whyNotStarting(startFile, options)) {
      say(`using ${startFile}, because ${procfile} cannot run here: ${why}`);
      return withProcfile(startFile, options);
    }
    if (compose !== undefined && surveyCompose(compose).hasApplication) {
      const obstacle = whyNotStarting(procfile, options);
      if (
        obstacle !== undefined &&
        readCompose(compose, { environment: pairsOf(options.env) }).ok
      ) {
        say(`using ${compose}, because ${procfile} cannot run here: ${obstacle}`);
        return withCompose(compose, options, undefined);
      }
      say(
        `using ${procfile}, and not ${compose}. To check the containers, give ${shellLine("--compose", compose)}`,
      );
    }
    return withProcfile(procfile, options);
  }
  if (compose !== undefined) return withCompose(compose, options, startFile);
  if (startFile !== undefined) return withProcfile(startFile, options);
  if (options.programs !== undefined) return options;
  if (existsSync(dockerfile))
    say(`the command of ${dockerfile} cannot run here: ${whyNotStarting(dockerfile, options)}`);
  const expected = "a Procfile, a Compose file, or a file such as package.json or manage.py";
  const advice =
    "Write the command that starts your service into a Procfile, as in: web: node server.js";
  return refuseIn(folder, "a folder that does not say how its service starts", expected, advice);
}

/** Another file cannot stand for a Procfile that also has workers or databases. */
function hasOnlyWeb(procfile: string): boolean {
  const text = readText(procfile);
  return text.ok && !/^(?!web\b|release\b)[\w-]+\s*:/m.test(text.value);
}

const startOptionsOf = ({ env, without, overrides, dotenv, programs }: Options): StartOptions => ({
  environment: pairsOf(env),
  program: programs?.[0]?.file,
  without,
  overrides,
  dotenv,
});

/** Undefined if the commands of a file are found on this machine. */
function whyNotStarting(path: string, options: Options): string | undefined {
  const read = readStart(path, startOptionsOf(options));
  if (!read.ok) return `found ${read.diagnostics[0]?.found}. ${read.diagnostics[0]?.advice}`;
  const [application] = read.value;
  const isNode = application !== undefined && /\.[cm]?[jt]s$/.test(application.file);
  return isNode && lacksPackages(application.directory)
    ? `found no node_modules for ${application.host}. Install its packages, as with npm install.`
    : undefined;
}

/** Adds the example of `.env`, the usual migration, and the databases that the project's files name. Each spares a start in vain. */
function withProcfile(procfile: string, options: Options): Options {
  const read = entriesIn(procfile, startOptionsOf(options));
  const entries = read?.ok ? read.value : undefined;
  // A Compose file names its own files of variables, and its databases.
  const ofCompose = entries?.dotenv && entries;
  const { dotenv = ofCompose ? undefined : exampleBeside(procfile) } = options;
  if (dotenv !== options.dotenv)
    say(`using ${dotenv}, because there is no .env. To start without it, give --dotenv ${devNull}`);
  const environment = { ...entries?.servers[0]?.environment, ...pairsOf(options.env) };
  const given = { environment, prepare: options.prepare, dotenv };
  const variables = variablesOf(procfile, given);
  noteShellVariables(dirname(procfile), Object.keys(variables));
  for (const each of ofCompose?.databases.filter((other) => !isInstalled(other)) ?? [])
    say(
      `leaving out the database ${each}, whose server is not installed. Install it, as with: ${installCommandFor(each)}`,
    );
  const databases =
    options.databases ??
    (
      ofCompose?.databases ??
      namedDatabases(procfile, given, urlsInSettings(dirname(procfile), variables))
    ).filter(isInstalled);
  const { prepare = entries ? migrationForEntries(procfile, entries) : migrationFor(procfile) } =
    options;
  return {
    ...options,
    procfile,
    ...(dotenv && { dotenv }),
    ...(prepare && { prepare }),
    ...(databases.length > 0 && { databases }),
  };
}

/** A service that starts in the user's shell may fail here without these. @param given - the names that it gets anyway */
function noteShellVariables(folder: string, given: readonly string[]): void {
  const names = shellVariablesIn(folder).filter((name) => !given.includes(name));
  if (names.length === 0) return;
  const words = names.map((name) => `--env ${name}="$${name}"`).join(" ");
  say(
    `your shell sets ${names.join(", ")}, which the source code reads, but Orrery passes no variable on. If the service needs that, add: ${words}`,
  );
}

/** Takes the first that can run here: the containers, their commands without them, or the start file. */
function withCompose(compose: string, options: Options, startFile: string | undefined): Options {
  const environment = pairsOf(options.env);
  const { hasApplication, unrelated, overrides } = surveyCompose(compose, { environment });
  if (!hasApplication && startFile !== undefined) return withProcfile(startFile, options);
  const { without: named = [], overrides: merged = overrides } = options;
  const added = unrelated.filter((name) => !named.includes(name));
  const without = [...named, ...added];
  const unmerged = { ...options, ...(without.length > 0 && { without }) };
  const chosen = { ...unmerged, ...(merged.length > 0 && { overrides: merged }) };
  const sayLeftOut = (): void => {
    if (added.length > 0) say(`leaving out ${added.join(", ")}, which the service does not need`);
  };
  const read =
    options.images === undefined
      ? readCompose(compose, { environment, without, overrides: merged })
      : null;
  if (read?.ok === false) {
    // Only Docker Compose can merge files, and a machine without images often lacks it.
    const plain = [chosen, unmerged].find((each) => !whyNotStarting(compose, each));
    if (plain === undefined && hasApplication)
      say(
        `the command of ${compose} cannot run without its container: ${whyNotStarting(compose, unmerged)}`,
      );
    if ((plain ?? startFile) === undefined)
      say(
        "a Procfile needs no image. Write the command that starts your service into one, as in: web: node server.js",
      );
    else
      say(
        `${compose} cannot run here, so the service starts without containers: found ${read.diagnostics[0]?.found}. For the details, give --compose ${compose}`,
      );
    if (plain !== undefined) {
      sayLeftOut();
      return withProcfile(compose, plain);
    }
    const { without: _, overrides: _overrides, ...ofFolder } = options;
    if (startFile !== undefined) return withProcfile(startFile, ofFolder);
  }
  sayLeftOut();
  return { ...chosen, compose };
}

/** The text of an `orrery.yaml` in the folder, with which a check needs to find nothing out. */
export function optionsFileText(folder: string, given: Options, scenario?: Scenario): string {
  const options: Readonly<Record<string, unknown>> = {
    ...withoutSecrets(given, scenario),
  };
  const fromFolder = (path: string): string =>
    isAbsolute(path) && relative(folder, path).startsWith("..")
      ? path
      : relative(folder, path) || ".";
  const maxWrites = scenario?.workload?.maxWrites;
  const entries = Object.entries({
    ...SOURCES,
    ...OF_PROGRAM,
    ...HOW_TO_RUN,
    ...CLIENT,
    ...JUDGES,
  }).flatMap(([name, row]) => {
    const value = options[name];
    if (value === undefined) return [];
    const located = (text: unknown): unknown => {
      const [, prefix = "", path = ""] =
        (row.flags.endsWith("=file>") ? /^(.*?=)(.*)/s : /^()(.*)/s).exec(String(text)) ?? [];
      return row.flags.endsWith("file>") && existsSync(path) ? prefix + fromFolder(path) : text;
    };
    const written =
      typeof value === "boolean"
        ? true
        : Array.isArray(value)
          ? value.map(located)
          : located(value);
    return [
      [longOf(row).slice(2), Array.isArray(written) && written.length === 1 ? written[0] : written],
    ];
  });
  const room = maxWrites === undefined ? {} : { [longOf(ROWS.maxWrites).slice(2)]: maxWrites };
  if (entries.length === 0) return "";
  return stringify({ ...Object.fromEntries(entries), ...room }, { lineWidth: 0 });
}

/** Says at once what the check is about to start. */
export function firstLineOf(options: Options): string {
  const { databases, prepare } = HOW_TO_RUN;
  const added = shellLine(...wordsOf({ databases, prepare }, withoutSecrets(options)));
  return `found ${options.procfile ?? options.compose ?? "the programs"}; starting it${added && ` with ${added}`}`;
}
