import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync, readdirSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, relative, resolve } from "node:path";
import { readText } from "../../../sim/scenario/index.js";
import { LineError, type Variables, wordsOf } from "./words.js";

/** What a line starts. */
export interface Command {
  /** The absolute path of a JavaScript file or a Go package. */
  readonly file: string;
  readonly args: readonly string[];
  readonly environment: Variables;
}

/** Where a command is looked up. */
export interface Checkout {
  readonly folder: string;
  /** The program of a binary that cannot be found by its name. */
  readonly program?: string | undefined;
}

const EXPECTED =
  "go run PACKAGE, node FILE, npm start, or a binary that is named after its Go package";

/** These change nothing that a simulated process could notice. */
const HARMLESS =
  /^-(?:race|trimpath|v|-(?:enable-source-maps|no-warnings|no-deprecation|trace-[\w-]+|watch|inspect(?:=.*)?|optimize.for.size|max.old.space.size=\d+))$/;

/** A script of package.json may call another one. */
const SCRIPTS_MAX = 5;

/** @throws LineError if the words start nothing that can be simulated */
export function commandOf(
  words: readonly string[],
  environment: Variables,
  checkout: Checkout,
  depth = 0,
): Command {
  const { folder } = checkout;
  const [first, ...rest] = words;
  if (first === undefined) throw new LineError("no command", EXPECTED, "Add it.");
  const [, variable, value = ""] = /^([A-Za-z_]\w*)=(.*)/s.exec(first) ?? [];
  if (variable !== undefined)
    return commandOf(rest, { ...environment, [variable]: value }, checkout, depth);
  const name = basename(first);
  if (/^(?:exec|env|cross-env|npx)$/.test(name))
    return commandOf(rest, environment, checkout, depth);
  if (/^(?:npm|yarn|pnpm)$/.test(name) && depth < SCRIPTS_MAX) {
    const [script = "", ...args] = rest.slice(rest[0] === "run" ? 1 : 0);
    const inner = [
      ...wordsOf(scriptOf(folder, script), environment),
      ...args.slice(args[0] === "--" ? 1 : 0),
    ];
    return commandOf(inner, environment, checkout, depth + 1);
  }
  if (/^(?:\/usr\/.*\/)?(?:node|nodejs|nodemon|tsx|ts-node)$/.test(first)) {
    const [file = "", ...args] = withoutOptions(name, rest);
    return { file: moduleAt(folder, file), args, environment };
  }
  if (name === "go" && rest[0] === "run")
    return { ...goRun(folder, withoutOptions("go run", rest.slice(1))), environment };
  return { file: binaryAt(checkout, first), args: rest, environment };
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

function textAt(path: string): string {
  const text = readText(path);
  return text.ok ? text.value : "";
}

function scriptOf(folder: string, name: string): string {
  const missing = new LineError(
    `no script "${name}" in package.json`,
    EXPECTED,
    "Write node FILE.",
  );
  let script: unknown;
  try {
    script = JSON.parse(textAt(join(folder, "package.json"))).scripts?.[name];
  } catch {
    throw missing;
  }
  if (typeof script === "string") return script;
  if (name === "start") return "node server.js";
  throw missing;
}

function moduleAt(folder: string, file: string): string {
  try {
    return createRequire(import.meta.url).resolve(resolve(folder, file));
  } catch {
    throw new LineError(
      `no file ${file}`,
      "a path from the Procfile's folder",
      "Correct it, or build the project first.",
    );
  }
}

function goRun(folder: string, words: readonly string[]): Omit<Command, "environment"> {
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

function binaryAt({ folder, program }: Checkout, word: string): string {
  const script = resolve(folder, word.includes("/") ? "." : "node_modules/.bin", word);
  if (/^#!.*\bnode\b/.test(textAt(script))) return realpathSync(script);
  const mains = [...mainPackagesIn(folder)];
  const [named, other] = mains.filter((path) => namesOf(path).includes(basename(word)));
  if (named !== undefined && other === undefined) return named;
  if (program !== undefined) return resolve(program);
  const choices = mains.slice(0, 8).map((path) => relative(".", path) || ".");
  const advice =
    mains.length === 0
      ? "Only Go and Node run in the simulation; --exec runs other programs in real time."
      : `Name its package with --program, such as ${choices.join(" or ")}`;
  throw new LineError(`the command ${word}`, EXPECTED, advice);
}

/** `go build` names a binary after its folder, or at the root after its module. */
function namesOf(folder: string): string[] {
  const module = /^module\s+"?([^\s"]+)/m.exec(textAt(join(folder, "go.mod")))?.[1] ?? "";
  return [basename(folder), basename(module.replace(/\/v\d+$/, ""))];
}

function* mainPackagesIn(folder: string): Generator<string> {
  if (!isReadable(folder)) return;
  const entries = readdirSync(folder, { withFileTypes: true }).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  const isMain = (text: string): boolean =>
    /^package main\b/m.test(text) && !/^\/\/go:build ignore/m.test(text);
  if (
    entries.some(({ name }) => /(?<!_test)\.go$/.test(name) && isMain(textAt(join(folder, name))))
  )
    yield folder;
  for (const entry of entries) {
    if (entry.isDirectory() && !/^(?:[._].*|vendor|testdata|node_modules)$/.test(entry.name))
      yield* mainPackagesIn(join(folder, entry.name));
  }
}

/** A checkout may hold the data of a server that ran as another user. */
function isReadable(folder: string): boolean {
  try {
    accessSync(folder, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
