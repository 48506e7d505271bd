import { accessSync, type BigIntStats, closeSync, constants, openSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Command, Option } from "commander";
import {
  checkNoWriter,
  followLinks,
  startOfFile,
  writeProblem,
} from "../../adapters/files/orlog/index.js";
import type { Diagnostic } from "../../core/kernel/index.js";
import { errorIn } from "../../sim/scenario/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { EXIT } from "../terminal/exit.js";
import { isSameFile, isStream, standardStream, statusOf, writeFiles } from "./file.js";
import { BEGINNINGS, type Output, type OutputKind } from "./kinds.js";

/**
 * What an option or an argument names: a file of some kind, a folder for files of these names, or a log. `LogWriter`
 * decides if a log replaces a file. A recording is continued, and never replaced.
 */
type Declared = OutputKind | Folder | "log" | "recording";

interface Folder {
  readonly names: readonly string[];
  /** The paths of the files in it that an earlier command has written, and that may be replaced. */
  readonly earlierIn?: (folder: string) => readonly string[];
}

/** The files of the command that runs. */
interface Files {
  readonly inputs: BigIntStats[];
  /** Paths of all declared outputs. */
  readonly outputs: string[];
  /** Paths in declared folders that may be replaced. */
  readonly earlier: string[];
  readonly overwrite: boolean;
  /** Why outputs were not saved. */
  readonly problems: Diagnostic[];
}

let files: Files = { inputs: [], outputs: [], earlier: [], overwrite: false, problems: [] };

/**
 * Declares the outputs of a command, and adds `--overwrite`. Its other arguments, and options whose value is a `<file>`,
 * are inputs. Before any work is done, the program ends if an output would destroy something. After the command has
 * printed its result, it fails if an output could not be saved.
 *
 * @param declared - by the name of the option's value in `opts()`, or of the argument
 */
export function declareOutputs(
  command: Command,
  declared: Readonly<Record<string, Declared>>,
  overwriteHelp = "replace a file that Orrery did not write",
): Command {
  if (!Object.values(declared).includes("recording")) command.option("--overwrite", overwriteHelp);
  return command
    .hook("preAction", () => begin(command, declared))
    .hook("postAction", () => {
      for (const problem of files.problems) console.error(diagnosticText(problem));
      if (files.problems.length > 0) process.exitCode = EXIT.badInput;
    });
}

function begin(command: Command, declared: Readonly<Record<string, Declared>>): void {
  const overwrite = command.getOptionValue("overwrite") === true;
  files = { inputs: [], outputs: [], earlier: [], overwrite, problems: [] };
  const named = pathsOf(command);
  for (const [name, path] of named) {
    if (!Object.hasOwn(declared, name)) keepInput(path === "-" ? 0 : path);
  }
  for (const [name, path] of named) {
    const what = declared[name];
    if (typeof what === "string") claim(path, what);
    else if (what !== undefined) claimFolder(path, what);
  }
  if (!overwrite || files.outputs.length > 0) return;
  const options = command.options.filter((option) => option.attributeName() in declared);
  const needed = options.map(({ flags }) => `'${flags}'`).join(" or ");
  command.error(`error: option '--overwrite' needs option ${needed}`);
}

/** The paths on the command line, each with the name of its argument or option. */
function pathsOf(command: Command): readonly (readonly [name: string, path: string])[] {
  const texts = (value: unknown): string[] => [value].flat().filter((v) => typeof v === "string");
  const ofOption = (option: Option): readonly string[] => {
    const values = texts(command.getOptionValue(option.attributeName()));
    if (option.flags.endsWith("=file>")) return values.map((text) => text.replace(/^.*?=/s, ""));
    return /<(?:file|folder)>$/.test(option.flags) ? values : [];
  };
  return [
    ...command.registeredArguments.flatMap((argument, i) =>
      texts(command.processedArgs[i]).map((path) => [argument.name(), path] as const),
    ),
    ...command.options.flatMap((option) =>
      ofOption(option).map((path) => [option.attributeName(), path] as const),
    ),
  ];
}

function claim(path: string, what: Exclude<Declared, Folder>): void {
  const isLog = what === "log" || what === "recording";
  if (path === "") end(outputProblem('""', "an empty name", "Give the name of a file."));
  // The lines of a log and the printed text would overwrite each other.
  if (isLog && standardStream(path) !== null && statusOf(path)?.isFile() === true) {
    end(outputProblem(path, "the file that this command prints to", "Choose another file."));
  }
  const problem = inputAt(path) ?? outputAt(path) ?? (isLog ? null : foreignAt(path, what));
  if (problem !== null) end(problem);
  files.outputs.push(path);
}

function claimFolder(folder: string, { names, earlierIn }: Folder): void {
  if (folder === "") end(outputProblem('""', "an empty name", "Give the name of a folder."));
  if (statusOf(folder)?.isDirectory() === false) {
    end(outputProblem(folder, "a file", "Choose another name.", "a folder"));
  }
  files.earlier.push(...(earlierIn?.(folder) ?? []));
  for (const name of names) claim(join(folder, name), "file");
}

/** Ends the program if a file cannot be written. Long work asks this first. Missing folders count as made. */
export function refuseUnwritable(path: string): void {
  if (isStream(path)) return;
  let existing = followLinks(path);
  while (statusOf(existing) === null && dirname(existing) !== existing)
    existing = dirname(existing);
  try {
    if (statusOf(path)?.isFile()) accessSync(path, constants.W_OK);
    else {
      // The mode does not show a full quota, and says nothing of /proc or to root.
      const probe = join(existing, `orrery-${process.pid}.partial`);
      closeSync(openSync(probe, "wx"));
      rmSync(probe);
    }
  } catch (error) {
    end(writeProblem(path, error));
  }
}

/** Protects a file that the command reads but its command line doesn't name. Ends the program if it is an output. */
export function keepInput(file: string | number): void {
  const status = statusOf(file);
  if (status?.isFile() !== true) return;
  files.inputs.push(status);
  const output = files.outputs.find((path) => isSameFile(statusOf(path), status));
  if (output !== undefined) end(isRead(output));
}

/**
 * Writes outputs, all or none. A failure is reported after the command has printed its result, and decides the exit code.
 *
 * @returns true if they were written
 */
export function saveOutput(...outputs: readonly Output[]): boolean {
  const problem = writeOutputs(outputs, files.overwrite);
  if (problem !== null) failAfterResult(problem);
  return problem === null;
}

/** Replaces only what an earlier command has written there. A problem shows when the result is saved. */
export function replaceEarlier(output: Output): void {
  if (statusOf(output.path)?.isFile() && !isStream(output.path)) writeOutputs([output], false);
}

/** Reports an output that was not saved, once the command has printed its result. */
export function failAfterResult(problem: Diagnostic): void {
  files.problems.push(problem);
}

/** As {@link saveOutput}, but returns the problem to a caller that reports it. */
export function writeOutputs(outputs: readonly Output[], overwrite: boolean): Diagnostic | null {
  for (const { path, kind } of outputs) {
    const problem = inputAt(path) ?? foreignAt(path, kind, overwrite) ?? checkNoWriter(path);
    if (problem !== null) return problem;
  }
  return writeFiles(outputs);
}

function inputAt(path: string): Diagnostic | null {
  const status = statusOf(path);
  return files.inputs.some((input) => isSameFile(input, status)) ? isRead(path) : null;
}

function isRead(path: string): Diagnostic {
  const found = "the file that this command reads";
  return outputProblem(path, found, "Choose another file.", "another file");
}

function outputAt(path: string): Diagnostic | null {
  if (isStream(path) || !files.outputs.some((other) => followLinks(other) === followLinks(path))) {
    return null;
  }
  const found = "another output of this command";
  return outputProblem(path, found, "Choose another file.", "a file for each output");
}

/** The problem if something is there that must not be replaced. */
function foreignAt(path: string, kind: OutputKind, overwrite = files.overwrite): Diagnostic | null {
  const status = statusOf(path);
  if (status === null || isStream(path)) return null;
  if (status.isDirectory()) return outputProblem(path, "a folder", "Add the name of a file.");
  if (status.isSocket()) return outputProblem(path, "a socket", "Choose another file.");
  const beginning = BEGINNINGS[kind];
  const isOurs = status.isFile() && (status.size === 0n || beginning?.test(startOfFile(path)));
  if (overwrite || isOurs === true || files.earlier.includes(path)) return null;
  const expected = `a new file${beginning === null ? "" : `, or an earlier ${kind} that Orrery wrote`}`;
  const advice = "Choose another name, or replace it with --overwrite.";
  return outputProblem(path, "an existing file", advice, expected);
}

function end(problem: Diagnostic): never {
  console.error(diagnosticText(problem));
  process.exit(EXIT.badInput);
}

function outputProblem(
  file: string,
  found: string,
  advice: string,
  expected = "a file that can be written",
): Diagnostic {
  return errorIn(file, found, expected, advice, "E_LOG_WRITE");
}
