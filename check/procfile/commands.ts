import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, resolve } from "node:path";
import {
  isExecutable,
  type LineStep,
  MARKED_PWD,
  type PluginSpec,
  withPlainPwd,
  withPwdMoved,
} from "../../sim/scenario/index.js";
import { executableAt } from "./executables.js";
import { folderAt, foldersAbove, foldersBelow, textAt } from "./folders.js";
import { isBuild, listOf } from "./lists.js";
import { withoutPm2 } from "./pm2.js";
import { scriptOf } from "./scripts.js";
import { shellFor } from "./shell.js";
import { LineError, NeedsShell, type Variables, type Warn, wordsOf } from "./words.js";
import { unwrapped, withoutReloading } from "./wrappers.js";

/** What a line starts. */
export interface Command {
  /** The absolute path of a JavaScript file, a Go package or an executable. */
  readonly file: string;
  /** Absent unless it runs as a real process of Linux. */
  readonly engine?: PluginSpec["engine"];
  readonly args: readonly string[];
  readonly environment: Variables;
  /** The absolute path of its working directory. */
  readonly directory: string;
  /** How long it waits before each start. Absent without a `sleep`. */
  readonly sleepSeconds?: number;
  /** What runs after that wait and before the program. Absent if nothing does. */
  readonly steps?: readonly Step[];
}

/** A command that runs to its end, or a wait. */
export interface Step extends Omit<LineStep, "command"> {
  readonly command?: Command;
}

/** A whole command as steps before another one. */
export function stepsOf({ sleepSeconds, steps = [], ...command }: Command): Step[] {
  return [...(sleepSeconds ? [{ sleep_seconds: sleepSeconds }] : []), ...steps, { command }];
}

/** The programs that a line starts, in their order. */
export const commandsOf = (line: Command): Command[] =>
  stepsOf(line).flatMap(({ command }) => command ?? []);

/** Where a command is looked up. */
export interface Checkout {
  readonly folder: string;
  /** The program of a binary that cannot be found by its name. */
  readonly program?: string | undefined;
  /** The lines that are to run natively. */
  readonly native?: readonly string[] | undefined;
  /** Whether the commands were written for development or for a container. Their supervisors and reloaders are then left out. */
  readonly isInferred?: boolean;
  /** The folder whose `.env` the commands get as their variables. */
  readonly dotenvFolder?: string | undefined;
}

const EXPECTED = "an executable, go run PACKAGE, node FILE, npm start, or the name of a Go package";

/** These change nothing that a simulated process could notice. */
const HARMLESS =
  /^-(?:race|trimpath|v|-(?:enable-source-maps|no-warnings|no-deprecation|trace-[\w-]+|watch(?:-path=.*|-preserve-output)?|transpile-only|inspect(?:=.*)?|optimize.for.size|max.old.space.size=\d+))$/;

const LOADS_DOTENV =
  /^(?:--env-file(?:-if-exists)?=(?:\.\/)?\.env|(?:-r|--require|--import)=dotenv\/config)$/;

/** A script of package.json may call another one. */
const SCRIPTS_MAX = 5;

const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)/s;

/** The state in which a command starts. */
interface Shell extends Pick<Command, "directory" | "environment"> {
  readonly checkout: Checkout;
  /** How many scripts have led here. */
  readonly depth: number;
  readonly warn: Warn;
  /** Whether an executable is preferred to the Go package of its name. */
  readonly isNative: boolean;
  /** Whether it comes before the server, so that `--program` does not replace an installed tool. */
  readonly isStep?: boolean;
  /** Collects the names of the variables that have become part of a word. */
  readonly expanded: Set<string>;
}

/** A server that sleeps longer after the last fault might miss the audit, and be blamed for that. */
const SLEEP_SECONDS_MAX = 10;

/** Reads a line's command, or a script with further arguments. @throws LineError if it starts nothing that can be simulated */
export function commandOf(written: string, shell: Shell, args: readonly string[] = []): Command {
  const text = shell.checkout.isInferred ? withoutReloading(written) : written;
  const warnings: LineError[] = [];
  try {
    const command = commandOfList(text, { ...shell, warn: (each) => warnings.push(each) }, args);
    for (const warning of warnings) shell.warn(warning);
    return command;
  } catch (error) {
    if (!(error instanceof NeedsShell)) throw error;
    const { directory } = shell;
    // Otherwise npm looks for its registry, which gives a warning.
    const environment = { npm_config_update_notifier: "false", ...shell.environment };
    return { ...shellFor(text, args, directory), engine: "native", directory, environment };
  }
}

function commandOfList(line: string, first: Shell, args: readonly string[]): Command {
  const items = listOf(line);
  const steps: Step[] = [];
  let shell = first;
  let chain: Step[] = [];
  const wordsAt = (text: string): string[] =>
    wordsOf(text, { PWD: MARKED_PWD, ...shell.environment }, shell.expanded);
  for (const { text, endsChain } of items.slice(0, -1)) {
    const words = wordsAt(text);
    const [verb, ...rest] = words;
    if (verb === "cd") shell = movedTo(folderOfCd(rest, shell, [...steps, ...chain]), shell);
    else if (verb === "export")
      shell = { ...shell, environment: exported(rest, shell.environment) };
    else if (verb === "sleep") chain.push({ sleep_seconds: secondsOf(rest.join(" ")) });
    else if (verb !== undefined && words.every((word) => ASSIGNMENT.test(word)))
      throw new NeedsShell();
    else if (isBuild(words))
      shell.warn(
        new LineError(
          `the build ${text.trim()}, which is not run`,
          "a built project",
          "Run it before the check.",
        ),
      );
    else chain.push(...stepsOf(commandOfWords(words, { ...shell, isStep: true })));
    if (!endsChain) continue;
    // A failure would skip the rest of the chain, but not of the line.
    if (chain.slice(0, -1).some(({ command }) => command)) throw new NeedsShell();
    steps.push(...chain.map((step) => ({ ...step, may_fail: true })));
    chain = [];
  }
  const last = commandOfWords(
    [
      ...wordsAt(items.at(-1)?.text ?? ""),
      ...args.map((word) => withPwdMoved(word, first.directory, shell.directory)),
    ],
    shell,
  );
  return preceded(last, [...steps, ...chain]);
}

function movedTo(directory: string, shell: Shell): Shell {
  const variables = Object.entries(shell.environment).map(([name, value]) => [
    name,
    withPwdMoved(value, shell.directory, directory),
  ]);
  return { ...shell, directory, environment: Object.fromEntries(variables) };
}

function folderOfCd(
  words: readonly string[],
  { directory }: Shell,
  before: readonly Step[],
): string {
  const [path, extra] = words;
  if (path === undefined || extra !== undefined)
    throw new LineError(
      ["cd", ...words].join(" "),
      "cd with one folder",
      "Quote a name with spaces.",
    );
  // An earlier command may make the folder.
  if (before.some(({ command }) => command) && !existsSync(resolve(directory, path)))
    throw new NeedsShell();
  return folderAt(directory, path);
}

function exported(words: readonly string[], environment: Variables): Variables {
  if (!words.every((word) => ASSIGNMENT.test(word))) throw new NeedsShell();
  return { ...environment, ...Object.fromEntries(words.map((word) => word.split(/=(.*)/s))) };
}

function secondsOf(time: string): number {
  const seconds = Number(/^(\d*\.?\d+)s?$/.exec(time)?.[1]);
  if (seconds <= SLEEP_SECONDS_MAX) return seconds;
  const expected = `a number of seconds, at most ${SLEEP_SECONDS_MAX} for an entry`;
  throw new LineError(`sleep ${time}`.trim(), expected, "Write a time such as sleep 4.");
}

function preceded(last: Command, before: readonly Step[]): Command {
  const { sleepSeconds: _, steps: _steps, ...program } = last;
  const all = [...before, ...stepsOf(last)];
  const sleepOf = (steps: readonly Step[]): number =>
    steps.reduceRight((sum, step) => sum + (step.sleep_seconds ?? 0), 0);
  // The limit holds for the sum too.
  secondsOf(String(sleepOf(all)));
  const start = all.findIndex(({ command }) => command);
  const steps = all.slice(start, -1);
  return {
    ...program,
    ...(start > 0 && { sleepSeconds: sleepOf(all.slice(0, start)) }),
    ...(steps.length > 0 && { steps }),
  };
}

function commandOfWords(words: readonly string[], shell: Shell): Command {
  const { directory, environment, depth } = shell;
  const [first, ...rest] = words;
  if (first === undefined) throw new LineError("no command", EXPECTED, "Add it.");
  const [, variable, value = ""] = ASSIGNMENT.exec(first) ?? [];
  if (variable !== undefined)
    return commandOfWords(rest, { ...shell, environment: { ...environment, [variable]: value } });
  const name = basename(first);
  if (/^(?:exec|env|cross-env|npx)$/.test(name)) return commandOfWords(rest, shell);
  if (/^(?:npm|yarn|pnpm)$/.test(name) && depth < SCRIPTS_MAX) {
    const script = scriptOf(name, rest, directory, shell.warn);
    const inner = { ...movedTo(script.directory, shell), depth: depth + 1 };
    const args = script.args.map((word) => withPwdMoved(word, directory, script.directory));
    return commandOf(script.command, inner, args);
  }
  const wrapped = /^(?:.*\/\.?bin\/)?[^/]+$/.test(first)
    ? (unwrapped(name, rest, directory) ??
      (shell.checkout.isInferred ? withoutPm2(name, rest, directory) : null))
    : null;
  if (wrapped !== null) return commandOfWords(wrapped, shell);
  if (/^(?:\/usr\/.*\/)?(?:node|nodejs|tsx|ts-node)$/.test(first)) {
    const isLoaded = directory === shell.checkout.dotenvFolder;
    const [file = "", ...args] = withoutOptions(name, isLoaded ? withoutDotenv(rest) : rest);
    return { file: moduleAt(directory, file), args, environment, directory };
  }
  if (name === "go" && rest[0] === "run")
    return { ...goRun(directory, withoutOptions("go run", rest.slice(1))), environment, directory };
  return { ...binaryAt(shell, first), args: rest, environment, directory };
}

/** Drops the options with which Node would read `.env`. */
function withoutDotenv(words: readonly string[]): string[] {
  const [first = "", second] = words.map(withPlainPwd);
  if (LOADS_DOTENV.test(first)) return withoutDotenv(words.slice(1));
  if (LOADS_DOTENV.test(`${first}=${second}`)) return withoutDotenv(words.slice(2));
  return HARMLESS.test(first) ? [first, ...withoutDotenv(words.slice(1))] : [...words];
}

function withoutOptions(command: string, words: readonly string[]): string[] {
  const index = words.findIndex((word) => !HARMLESS.test(word));
  const word = words[index];
  if (word === undefined) throw new LineError(`${command} without a program`, EXPECTED, "Add it.");
  if (!word.startsWith("-")) return words.slice(index);
  const advice =
    command === "go run"
      ? "Put it into GOFLAGS when you call Orrery."
      : "Remove it. The file .env is read without it.";
  throw new LineError(`the option ${word} of ${command}`, "the program", advice);
}

function moduleAt(folder: string, file: string): string {
  try {
    return createRequire(import.meta.url).resolve(resolve(folder, file));
  } catch {
    throw new LineError(
      `no file ${file}`,
      `a path from ${folder}`,
      "Correct it, or build the project first.",
    );
  }
}

function goRun(folder: string, words: readonly string[]): Pick<Command, "file" | "args"> {
  const [target = ""] = words;
  const files = [...words, ""].findIndex((word) => !word.endsWith(".go"));
  const args = words.slice(Math.max(files, 1));
  const isLocal = files > 0 || /^[./]/.test(target);
  const path = isLocal ? resolve(folder, target) : folderOfImport(folder, target);
  if (existsSync(path)) return { file: files > 1 ? dirname(path) : path, args };
  throw new LineError(
    `no Go package ${target}`,
    "one of this checkout, such as ./cmd/server",
    "Correct the path.",
  );
}

/** "" unless the package is part of the user's own module. */
function folderOfImport(cwd: string, path: string): string {
  const words = ["list", "-find", "-f", "{{if .Module.Main}}{{.Dir}}{{end}}", path];
  return spawnSync("go", words, { cwd, encoding: "utf8" }).stdout?.trim() ?? "";
}

function binaryAt(
  { checkout: { folder, program }, directory, environment, isNative, isStep, warn }: Shell,
  word: string,
): Pick<Command, "file" | "engine"> {
  // Workspaces share the node_modules of their root.
  const paths = word.includes("/")
    ? [resolve(directory, word)]
    : foldersAbove(directory).map((each) => join(each, "node_modules/.bin", word));
  const script = paths.find((path) => /^#!.*\bnode\b/.test(textAt(path)));
  if (script !== undefined) return { file: realpathSync(script) };
  const executable = executableAt(word, directory, environment);
  if (isNative && executable !== undefined) return { file: executable, engine: "native" };
  const isNamed = (path: string): boolean => namesOf(path).includes(basename(word));
  const near = mainPackagesIn(directory);
  const mains = directory === folder || near.some(isNamed) ? near : mainPackagesIn(folder);
  const [named, other] = mains.filter(isNamed);
  if (named !== undefined && other === undefined) return { file: named };
  if (isStep && executable !== undefined && !word.includes("/"))
    return { file: executable, engine: "native" };
  if (program !== undefined && executable !== undefined && !word.includes("/"))
    warn(
      new LineError(
        `${word}, which is installed too`,
        `the program ${program}`,
        "To run the installed one, pass --native with the name of the entry.",
      ),
    );
  if (program !== undefined)
    return { file: resolve(program), ...(isExecutable(program) && { engine: "native" }) };
  // This comes last, so that saved commands keep their engine.
  if (executable !== undefined) return { file: executable, engine: "native" };
  if (word.includes("/") && isExecutable(resolve(directory, word)))
    throw new LineError(
      `${word}, which is not executable`,
      "a program",
      "Give it that right with chmod +x, or put its interpreter before it.",
    );
  const choices = mains.slice(0, 8).map((path) => relative(".", path) || ".");
  const advice =
    mains.length === 0
      ? word.includes("/")
        ? "Build it, or correct the path."
        : "Install it, or write its whole path."
      : `Name its package with --program, such as ${choices.join(" or ")}`;
  throw new LineError(`the command ${word}`, EXPECTED, advice);
}

/** `go build` names a binary after its folder, or at the root after its module. */
function namesOf(folder: string): string[] {
  const module = /^module\s+"?([^\s"]+)/m.exec(textAt(join(folder, "go.mod")))?.[1] ?? "";
  return [basename(folder), basename(module.replace(/\/v\d+$/, ""))];
}

function mainPackagesIn(root: string): string[] {
  const isMain = (text: string): boolean =>
    /^package main\b/m.test(text) && !/^\/\/go:build ignore/m.test(text);
  return [...foldersBelow(root)].filter((folder) =>
    readdirSync(folder).some(
      (name) => /(?<!_test)\.go$/.test(name) && isMain(textAt(join(folder, name))),
    ),
  );
}
