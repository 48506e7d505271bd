import type { Diagnostic } from "../../core/kernel/index.js";
import { withPlainPwd } from "../../sim/scenario/index.js";

/** What is wrong with a line, in the parts of a diagnostic. */
export class LineError extends Error {
  constructor(
    readonly found: string,
    readonly expected: string,
    readonly advice: string,
  ) {
    super(found);
  }

  at(file: string, line: number, severity: Diagnostic["severity"]): Diagnostic {
    const { expected, advice } = this;
    const found = withPlainPwd(this.found);
    const position = { file, line, column: 1 };
    return { code: "E_PROGRAM", severity, position, found, expected, advice };
  }
}

/** Reports a problem that does not keep a line from running. */
export type Warn = (problem: LineError) => void;

export type Variables = Readonly<Record<string, string>>;

const VARIABLE = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?::?-([^}$`'"]*))?\})/.source;
const TOKEN = new RegExp(`${VARIABLE}|\\\\.|\\$[({]|&&|\\|\\||.`, "gs");

/** What only a shell can do, outside of quotes. */
const SYNTAX = /^(?:&&|\|\||[;|<>&()*])$/;

/** A command has syntax that is left to a real shell. */
export class NeedsShell extends Error {}

/**
 * Splits a command into words and expands its variables, as sh does.
 *
 * @param expanded - gets the names of those variables
 * @throws NeedsShell at any other syntax
 */
export function wordsOf(command: string, variables: Variables, expanded?: Set<string>): string[] {
  const words: string[] = [];
  let word: string | null = null;
  let quote = "";
  const append = (text: string): void => {
    word = (word ?? "") + text;
  };
  const endWord = (): void => {
    if (word !== null) words.push(word);
    word = null;
  };
  const tokens = new RegExp(TOKEN);
  for (let match = tokens.exec(command); match !== null; match = tokens.exec(command)) {
    const [token, plain, name = plain, fallback] = match;
    if (name !== undefined) {
      const value = valueOfVariable(variables, name, fallback);
      expanded?.add(name);
      const isAssignment = [...words, word ?? ""].every((each) => /^(?:\w+=|export$)/.test(each));
      for (const [i, part] of (quote || isAssignment ? [value] : value.split(/\s+/)).entries()) {
        if (i > 0) endWord();
        if (part !== "") append(part);
      }
    } else if (/^(?:`|\$[({])$/.test(token)) throw new NeedsShell();
    else if (token === "\\")
      throw new LineError(
        "a backslash at the end",
        "a whole command",
        "Write the command on one line.",
      );
    else if (token.startsWith("\\"))
      append(quote && !/.["$`\\]/.test(token) ? token : token.slice(1));
    else if (token === '"') {
      quote = quote ? "" : token;
      append("");
    } else if (quote) append(token);
    else if (token === "'") {
      const end = command.indexOf("'", tokens.lastIndex);
      if (end < 0) throw unclosed(token);
      append(command.slice(tokens.lastIndex, end));
      tokens.lastIndex = end + 1;
    } else if (/\s/.test(token)) endWord();
    else if (word === null && token === "#") break;
    else if (word === null && token === "~") append(valueOfVariable(variables, "HOME"));
    else append(plainCharacter(token));
  }
  if (quote) throw unclosed(quote);
  endWord();
  return words;
}

const unclosed = (quote: string): LineError =>
  new LineError(
    `a quote (${quote}) that is not closed`,
    "a closing quote on the same line",
    "Add it.",
  );

function plainCharacter(token: string): string {
  if (SYNTAX.test(token)) throw new NeedsShell();
  return token;
}

function valueOfVariable(variables: Variables, name: string, fallback?: string): string {
  const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
  const chosen = value || (fallback ?? value);
  if (chosen !== undefined) return chosen;
  throw new LineError(
    `$${name}, which is not set`,
    "a known variable, because programs get none of yours",
    `Set it in .env beside the Procfile, or with --env ${name}=VALUE.`,
  );
}
