import { specifierProblem, type ValueEffect, type ValueProblem } from "./check-value.js";
import type { UnitName } from "./names.js";
import { hasUnsafeCharacters } from "./parse.js";
import { expandSpecifiers, type SpecifierContext } from "./specifiers.js";
import { readWord, splitWords } from "./value.js";

/** One command line of ExecStart= or a similar setting. */
export interface Command {
  /** argv[0] is a path, or a name that is searched for in the standard directories. */
  readonly argv: readonly string[];
  /** `-`: a failure is ignored. */
  readonly ignoreFailure: boolean;
  /** `:`: variables are not expanded. */
  readonly literal: boolean;
}

/** The result of parsing a command setting. */
export interface CommandLine {
  readonly commands: readonly Command[];
  readonly problems: readonly ValueProblem[];
  /** An error makes systemd refuse the whole unit. */
  readonly refused: boolean;
}

/**
 * Parses command lines (config_parse_exec in core/load-fragment.c): the prefixes `@ - : + !`,
 * quotes, specifiers, and `;` between commands. With `-`, an error in the command does not affect
 * the unit.
 */
export function parseCommands(
  text: string,
  unit: UnitName,
  context: SpecifierContext,
): CommandLine {
  const commands: Command[] = [];
  const problems: ValueProblem[] = [];
  const expand = (word: string) => expandSpecifiers(word, unit, context);
  for (let at = 0; ;) {
    const first = readWord(text, at);
    if (first === "unbalanced") problems.push(openQuote(text, "ignored"));
    if (first === "unbalanced" || first === null) return { commands, problems, refused: false };
    if (first.oddEscape !== "") problems.push(unknownEscape(first.oddEscape));
    at = first.next;
    // A lone `;` separates commands, even if one of them is empty.
    if (first.text === ";") continue;
    const prefix = readPrefix(first.text);
    const effect = prefix.includes("-") ? "ignored" : "bad-setting";
    const refuse = (problem: ValueProblem): CommandLine => {
      problems.push(problem);
      return { commands, problems, refused: effect === "bad-setting" };
    };
    const program = first.text.slice(prefix.length);
    const path = expand(program);
    if (path === null) return refuse(specifierProblem(program, effect));
    const expected = programProblem(path);
    if (expected !== null) return refuse({ found: path, expected, effect });
    const rest = readArguments(text, at, expand, effect);
    problems.push(...rest.warnings);
    if (rest.problem !== null) return refuse(rest.problem);
    const { words } = rest;
    // With `@` the second word is the process's argv[0]; the first word is the program.
    const argv = prefix.includes("@") ? [path, ...words.slice(1)] : [path, ...words];
    if (prefix.includes("@") && (words[0] ?? "") === "") {
      return refuse({ found: first.text, expected: "the name of the process after it", effect });
    }
    commands.push({ argv, ignoreFailure: prefix.includes("-"), literal: prefix.includes(":") });
    if (!rest.more) return { commands, problems, refused: false };
    at = rest.next;
  }
}

const openQuote = (text: string, effect: ValueEffect): ValueProblem => ({
  found: text,
  expected: "a closing quote",
  effect,
});

const unknownEscape = (found: string): ValueProblem => ({
  found,
  expected: `an escape sequence that exists, or \\${found} for a backslash`,
  effect: "none",
});

/** The prefix characters of a path. Each may occur once, and only one of `+`, `!` and `!!`. */
function readPrefix(word: string): string {
  let prefix = "";
  for (const character of word) {
    const privilege = prefix.replace(/[^+!]/g, "");
    const allowed =
      character === "-" || character === "@" || character === ":"
        ? !prefix.includes(character)
        : character === "+"
          ? privilege === ""
          : character === "!" && (privilege === "" || privilege === "!");
    if (!allowed) break;
    prefix += character;
  }
  return prefix;
}

/** What systemd expects instead of a program's path, or null if it accepts the path. */
function programProblem(path: string): string | null {
  if (path === "") return "a program after the prefix, without a space between";
  if (hasUnsafeCharacters(path)) return "a path without quotes and backslashes";
  if (path.endsWith("/")) return "a program, not a directory";
  if (/^[A-Za-z_]\w*=/.test(path)) return "a program; variables belong in Environment=";
  const name = path !== "." && path !== ".." && !path.includes("/") && path.length <= 255;
  return path.startsWith("/") || name ? null : "the absolute path of a program";
}

/** The words of a command after the program. */
interface Arguments {
  readonly words: readonly string[];
  readonly warnings: readonly ValueProblem[];
  /** The error that ends the command, or null. */
  readonly problem: ValueProblem | null;
  /** Where the next command begins, if there are `more`. */
  readonly next: number;
  readonly more: boolean;
}

/** Reads words up to the end or to a lone `;`. `\\;` is an argument. */
function readArguments(
  text: string,
  from: number,
  expand: (word: string) => string | null,
  effect: ValueEffect,
): Arguments {
  const words: string[] = [];
  const warnings: ValueProblem[] = [];
  const end = (next: number, more: boolean, problem: ValueProblem | null = null): Arguments => ({
    words,
    warnings,
    problem,
    next,
    more,
  });
  for (let at = from; ;) {
    if (/^;(?:\s|$)/.test(text.slice(at, at + 2))) return end(at + 1, true);
    if (/^\\;(?:\s|$)/.test(text.slice(at, at + 3))) {
      words.push(";");
      at += 2;
      while (/\s/.test(text.charAt(at))) at++;
      continue;
    }
    const word = readWord(text, at);
    if (word === "unbalanced") return end(text.length, false, openQuote(text, effect));
    if (word === null) return end(text.length, false);
    if (word.oddEscape !== "") warnings.push(unknownEscape(word.oddEscape));
    const expanded = expand(word.text);
    if (expanded === null) {
      return end(text.length, false, specifierProblem(word.text, effect));
    }
    words.push(expanded);
    at = word.next;
  }
}

/**
 * Expands variables in argv (basic/env-util.c): `${X}` becomes the value, a word that is only `$X`
 * becomes the words of the value, and `$$` becomes `$`. Unset variables are empty.
 */
export function expandVariables(
  command: Command,
  environment: Readonly<Record<string, string>>,
): string[] {
  if (command.literal) return [...command.argv];
  const [path = "", ...words] = command.argv;
  return [path, ...words.flatMap((word) => expandWord(word, environment))];
}

function expandWord(word: string, environment: Readonly<Record<string, string>>): string[] {
  if (!word.includes("$")) return [word];
  if (/^\$[^{$]/.test(word)) return splitWords(environment[word.slice(1)] ?? "") ?? [];
  return [
    word.replace(/\$\$|\$\{([A-Za-z_][A-Za-z0-9_]*)\}/g, (match, name: string | undefined) =>
      match === "$$" ? "$" : (environment[name ?? ""] ?? ""),
    ),
  ];
}
