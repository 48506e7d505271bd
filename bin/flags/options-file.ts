import { existsSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import type { Command, Option } from "commander";
import { isMap, isScalar, isSeq, LineCounter, parseDocument } from "yaml";
import { printable } from "../../core/view/index.js";
import { REAL_ADDONS, readText, withKeptValues } from "../../sim/scenario/index.js";
import { projectFolder } from "../input/scenarios.js";
import { accept, refuse, warnOfRetired } from "../terminal/refuse.js";
import { collect, longOf, type Row } from "./option-table.js";
import type { Options } from "./options.js";
import { RESULT, SEARCH } from "./search-options.js";
import { CLIENT, HOW_TO_RUN, OF_PROGRAM } from "./subject-options.js";

const isTyped = (words: readonly string[], { long, short }: Option): boolean =>
  words.some(
    (word) => word.split("=")[0] === long || (short !== undefined && word.startsWith(short)),
  );

/** These describe a search or its result. */
const OF_SEARCH = [
  // `run` has a `--verbose` of its own.
  ...Object.values({ ...SEARCH, ...RESULT })
    .filter((row) => row !== RESULT.verbose)
    .map(longOf),
  "--first-seed",
  "--overwrite",
];

/** Files of 0.8.0 and before may have these keys. */
const FORMER_KEYS: ReadonlyMap<string, string> = new Map([
  ["from", "first-seed"],
  ["allow-untested", "accept"],
  ["skip-invariant", "accept"],
]);

/** A typed option replaces that of the file, except for these keys. */
const ADD_UP: readonly string[] = ["env", "allow-untested", "skip-invariant"];

/** What `check FOLDER` reads without `--options`. */
export const OPTIONS_FILE = "orrery.yaml";

/** Returns the words that an options file adds before those of a command line, be it named or that of a project's folder. */
export function savedWords(command: Command, words: readonly string[]): string[] {
  const takesValue = (word = ""): boolean =>
    command.options.some(
      ({ long, short, required }) => required && (word === long || word === short),
    );
  const paths = words.filter(
    (word, i) => i > 0 && !word.startsWith("-") && !takesValue(words[i - 1]),
  );
  const folder = command.name() === "record" ? (paths[0] ?? ".") : projectFolder(paths);
  const file = join(folder ?? "", OPTIONS_FILE);
  const isImplied =
    command.name() !== "run" &&
    folder !== undefined &&
    existsSync(file) &&
    !words.some((word) => /^--options\b/.test(word));
  const implied = isImplied ? ["--options", file] : [];
  const saved = wordsOfOptionsFile(command, [...words, ...implied]);
  if (saved.length > 0) command.setOptionValue("wordsOfFile", saved);
  return [...implied, ...saved];
}

/** Returns the words that the file of `--options` adds before those of a command line. Ends the program if it is invalid. */
function wordsOfOptionsFile(command: Command, words: readonly string[]): string[] {
  const place = words.findLastIndex(
    (word, i) => /^--options(?:=|$)/.test(word) && words[i - 1] !== "--arg",
  );
  const file = place < 0 ? undefined : words[place]?.slice("--options=".length) || words[place + 1];
  if (file === undefined) return [];
  const lineCounter = new LineCounter();
  // All values are texts, so that 1.10 and 007 stay as they are.
  const { contents, errors } = parseDocument(
    accept(readText(file)).replace(/\r\n?/g, "\n").replaceAll(":\u00a0", ": "),
    {
      lineCounter,
      schema: "failsafe",
      prettyErrors: false,
    },
  );
  const refuseAt = (offset: number, found: string, expected: string, advice: string): never => {
    const { line, col: column } = lineCounter.linePos(offset);
    return refuse([
      {
        code: "E_FLAG",
        severity: "error",
        position: { file, line: line || 1, column: column || 1 },
        found,
        expected,
        advice,
      },
    ]);
  };
  for (const { pos, message } of errors)
    refuseAt(
      pos[0],
      `invalid YAML (${message})`,
      "an option on each line",
      "Put a value with a colon in single quotes.",
    );
  if (!isMap(contents))
    return refuseAt(
      0,
      "no options",
      "lines such as `procfile: Procfile`",
      "Write each long option as a key.",
    );
  return contents.items.flatMap(({ key, value }) => {
    const written = String(key).replace(/^--/, "").replaceAll("_", "-").toLowerCase();
    const name = FORMER_KEYS.get(written) ?? written;
    const wrong = (found: string, expected: string): never =>
      refuseAt(key.range[0], found, expected, `See orrery ${command.name()} --help.`);
    if (/^scenarios?$/.test(name))
      refuseAt(
        key.range[0],
        `the key ${key}`,
        "only options",
        "Name scenarios on the command line, beside --options.",
      );
    if (name === "strict") {
      console.error(
        printable(
          `${file}: warning: the key ${key} has no effect, because harm that lasts always fails a check. Remove it.`,
        ),
      );
      return [];
    }
    if (name === "invariants") {
      warnOfRetired(file, `the key ${key}`);
      return [];
    }
    if (command.name() === "run" && OF_SEARCH.includes(`--${name}`)) return [];
    // `record` only starts the application.
    const isOfCheck = name === "out" || !command.options.some(({ long }) => long === `--${name}`);
    if (command.name() === "record" && isOfCheck) return [];
    const option =
      command.options.find(({ long }) => long === `--${name}` && name !== "options") ??
      wrong(`the key ${key}`, "the name of a long option");
    const textOf = (node: unknown): string =>
      (isScalar(node) && String(node.value)) ||
      wrong(`no plain value for ${name}`, "a text, or a list of texts");
    // A variable may be empty, but no option.
    const variableOf = (node: unknown): string =>
      name === "env" && (node === null || (isScalar(node) && (node.value ?? "") === ""))
        ? ""
        : textOf(node);
    if (!ADD_UP.includes(written) && isTyped(words, option)) return [];
    if (!option.required) {
      if (/^(?:true|yes)$/i.test(textOf(value))) return `--${name}`;
      return /^(?:false|no)$/i.test(textOf(value))
        ? []
        : wrong(`${name}: ${value}`, "true or false");
    }
    // YAML takes an item such as `- POST /users: race` for a map.
    const itemOf = (node: unknown): string => {
      const [pair, ...others] = isMap(node) && /^(?:accept|header)$/.test(name) ? node.items : [];
      return pair && others.length === 0 ? `${pair.key}: ${textOf(pair.value)}` : textOf(node);
    };
    const row = Object.values<Row<unknown>>({ ...OF_PROGRAM, ...HOW_TO_RUN, ...CLIENT }).find(
      ({ flags }) => flags === option.flags,
    );
    const separator = /<name([=:])/.exec(option.flags)?.[1];
    const texts =
      isMap(value) && separator
        ? value.items.map((pair) => `${pair.key}${separator}${variableOf(pair.value)}`)
        : (isSeq(value) ? value.items : [value]).map(itemOf);
    if (name === "accept" && written !== name)
      return texts
        .flatMap((text) => collect(text.replace(/, +/g, ",")))
        .flatMap((each) => (each === REAL_ADDONS ? "--real-addons" : ["--accept", each]));
    return (option.flags.endsWith("<list>") ? [texts.join()] : texts).flatMap((text) => {
      try {
        // The parser of an option with secrets would end the program without the line of the file.
        if (row?.quote) row.read(text);
        else option.parseArg?.(text, undefined);
      } catch (error) {
        refuseAt(
          key.range[0],
          `${name}: ${row?.quote?.(text) ?? text}`,
          `a value of ${option.flags}`,
          Object(error).message,
        );
      }
      return [`--${name}`, located(text, option, dirname(file))];
    });
  });
}

/** Puts `--options FILE` in place of those options of a printed command that came from the file. */
export function withOptionsFile(
  words: readonly string[],
  { optionsFile, wordsOfFile = [] }: Options,
): readonly string[] {
  const ofFile = byOption(wordsOfFile);
  // With the file, a command would read the cluster again, and not the dump of this run.
  if (optionsFile === undefined || ofFile.some(([name]) => name === "--context")) return words;
  const printed = byOption(words);
  const count = (groups: readonly string[][], name: string): number =>
    groups.filter(([word = ""]) => word.split("=")[0] === name).length;
  // A typed option replaces that of the file, except that variables add up. So a list that the check has extended is printed whole.
  const isOfFile = ([word = "", value = ""]: readonly string[]): boolean =>
    ofFile.some(
      ([name = "", own = ""]) =>
        name === word.split("=")[0] &&
        (name === "--env"
          ? withKeptValues(own) === withKeptValues(value)
          : count(printed, name) <= count(ofFile, name)),
    );
  const left = printed.filter((group) => !isOfFile(group));
  const scenario = words[0]?.startsWith("--") ? [] : left.splice(0, 1).flat();
  return [...scenario, "--options", optionsFile, ...left.flat()];
}

/** Groups each option with its value. */
function byOption(words: readonly string[]): string[][] {
  const groups: string[][] = [];
  for (const word of words) {
    const last = groups.at(-1);
    if (last === undefined || word.startsWith("--")) groups.push([word]);
    else last.push(word);
  }
  return groups;
}

/** Paths count from the file. */
function located(text: string, option: Option, folder: string): string {
  if (folder === "." || !/(?:file|folder|policy|package)>$/.test(option.flags)) return text;
  const name = option.flags.endsWith("=file>") ? text.slice(0, text.indexOf("=") + 1) : "";
  const given = text.slice(name.length);
  const path = join(folder, given);
  const isName =
    given.startsWith("sample:") || (option.name() === "properties" && !existsSync(path));
  if (isName || isAbsolute(given)) return text;
  // Go takes any other relative path for the name of a package.
  return `${name}${/^[./]/.test(path) ? "" : "./"}${path}`;
}
