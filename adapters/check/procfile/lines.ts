import { dirname, join, resolve } from "node:path";
import type { Diagnostic, Parsed } from "../../../core/kernel/index.js";
import { RESERVED_NAMES, readText } from "../../../sim/scenario/index.js";
import { type Checkout, type Command, commandOf } from "./commands.js";
import { readDotenv } from "./dotenv.js";
import { LineError, type Variables, type Warn } from "./words.js";

/** One server of a Procfile. */
export interface ProcfileLine extends Command {
  /** The line's name, as far as a host can have it. */
  readonly host: string;
}

interface ReadOptions extends Partial<Checkout> {
  /** For all lines, in addition to those of `.env`. */
  readonly environment?: Variables | undefined;
}

/** foreman's numbers for `$PORT`. */
const PORTS = { first: 5000, step: 100 } as const;
const LINES_MAX = 50;
const LINE_END = /\r\n?|\n/;
const EXAMPLE = "For example: web: node server.js";

/** It is writable on every machine, and has none of the user's settings. */
const HOME = "/tmp";

/** Reads a Procfile. Its commands are looked up in its own folder, unless the options name another. */
export function readProcfile(path: string, options: ReadOptions = {}): Parsed<ProcfileLine[]> {
  const text = readText(path, "a Procfile");
  if (!text.ok) return text;
  const dotenv = readDotenv(join(dirname(path), ".env"));
  if (!dotenv.ok) return dotenv;
  const common: Variables = { HOME, ...dotenv.value, ...options.environment };
  const checkout = { folder: resolve(options.folder ?? dirname(path)), program: options.program };
  const lines: ProcfileLine[] = [];
  const warnings: Diagnostic[] = [...dotenv.warnings];
  const refusal = (line: number, error: LineError): Parsed<never> => ({
    ok: false,
    diagnostics: [error.at(path, line, "error")],
  });
  for (const [index, line] of text.value.split(LINE_END).entries()) {
    if (/^\s*(?:#|$)/.test(line)) continue;
    const warn: Warn = (problem) => warnings.push(problem.at(path, index + 1, "warning"));
    try {
      lines.push(lineOf(line, lines, common, checkout, warn));
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      return refusal(index + 1, error);
    }
  }
  if (lines.length === 0)
    return refusal(1, new LineError("no server", "a line NAME: COMMAND", EXAMPLE));
  return { ok: true, value: lines, warnings };
}

function lineOf(
  text: string,
  earlier: readonly ProcfileLine[],
  common: Variables,
  checkout: Checkout,
  warn: Warn,
): ProcfileLine {
  const [, name, command = ""] = /^\s*([\w.-]{1,50})\s*:(.*)$/.exec(text) ?? [];
  if (name === undefined) throw new LineError("a line without a name", "NAME: COMMAND", EXAMPLE);
  const stem =
    name
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join("-") ?? "app";
  const host = RESERVED_NAMES.has(stem) ? `${stem}-app` : stem;
  if (earlier.some((each) => each.host === host))
    throw new LineError(`a second ${name}`, "each name once", "Rename it.");
  if (earlier.length === LINES_MAX)
    throw new LineError("too many servers", `at most ${LINES_MAX}`, "Check fewer.");
  const port = (Number(common.PORT) || PORTS.first) + PORTS.step * earlier.length;
  const environment = { ...common, PORT: String(port), PS: `${name}.1` };
  const shell = { checkout, directory: checkout.folder, environment, depth: 0, warn };
  return { host, ...commandOf(command, shell) };
}
