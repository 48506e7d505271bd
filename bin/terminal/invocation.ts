import { existsSync, realpathSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join, relative, sep } from "node:path";
import { quoteWord } from "../../core/models/shell/index.js";
import { asTyped } from "../input/samples.js";
import { PACKAGE_FOLDER } from "./package.js";

/** The environment that determines the command for starting the program. */
export interface Invocation {
  /** The program's file as it was started, absolute; may be a link. */
  readonly file: string;
  /** Options of Node itself. */
  readonly nodeOptions: readonly string[];
  readonly cwd: string;
  /** The folders of `PATH`. */
  readonly path: readonly string[];
}

/**
 * A command of this program that can be copied into the user's shell: `npx orrery …` where the package is installed in
 * `node_modules`, `orrery …` where it is on the `PATH`, and otherwise `node dist/bin/orrery.js …`. Every command that
 * prints one uses this function.
 */
export function commandLine(...words: readonly string[]): string {
  const { argv, execArgv, env } = process;
  const invocation: Invocation = {
    file: argv[1] ?? "",
    nodeOptions: execArgv,
    cwd: process.cwd(),
    path: (env.PATH ?? "").split(delimiter),
  };
  return shellLine(...programWords(invocation), ...words.map(asTyped));
}

/** A command of another program that can be copied into the user's shell. */
export function shellLine(...words: readonly string[]): string {
  return words.map(quote).join(" ");
}

/** The words that start the program: `orrery`, `npx orrery` or `node FILE`. */
export function programWords({ file, nodeOptions, cwd, path }: Invocation): readonly string[] {
  // npm adds its own folders to the PATH of what it starts. The user's shell doesn't have them.
  const installed = path.filter((folder) => folder !== "" && !folder.endsWith(NPM_LINKS));
  if (installed.some((folder) => isInstalledIn(folder, file))) return ["orrery"];
  const [project, inside] = file.split(`${sep}node_modules${sep}`, 2);
  // npx runs a checkout through a link in its cache.
  const isChecked = dirname(file).endsWith(NPM_LINKS) && isWithin(cwd, PACKAGE_FOLDER);
  if (isChecked || (inside !== undefined && isWithin(cwd, project ?? ""))) return ["npx", "orrery"];
  const short = relative(cwd, file);
  return ["node", ...nodeOptions, short.length < file.length ? short : file];
}

const NPM_LINKS = join("node_modules", ".bin");

/** On Windows npm writes a script beside `node_modules`, elsewhere a link. */
function isInstalledIn(folder: string, file: string): boolean {
  if (existsSync(join(folder, "orrery.cmd"))) {
    return isWithin(file, join(folder, "node_modules", "orrery"));
  }
  try {
    return realpathSync(join(folder, "orrery")) === realpathSync(file);
  } catch {
    return false;
  }
}

function isWithin(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return !way.startsWith("..") && !isAbsolute(way);
}

/** The shells of Windows know only double quotes. */
function quote(word: string): string {
  if (process.platform !== "win32") return quoteWord(word);
  return /^[\w@+=:,./\\-]+$/.test(word) ? word : `"${word.replaceAll('"', '\\"')}"`;
}
