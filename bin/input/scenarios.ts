import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Parsed } from "../../core/kernel/index.js";
import { baseName } from "../../core/text/words/index.js";
import { failedIn, nearest } from "../../sim/scenario/index.js";
import { PACKAGE_FOLDER } from "../terminal/package.js";

const FOLDER = join(PACKAGE_FOLDER, "scenarios");
const SUFFIX = ".yaml";
const SUGGESTIONS_MAX = 5;

/** Names of the scenarios that come with the package, such as `first-light` and `service/classic`, sorted. */
export function scenarioNames(): readonly string[] {
  const names: string[] = [];
  const walk = (prefix: string): void => {
    for (const entry of readdirSync(join(FOLDER, prefix), { withFileTypes: true })) {
      if (entry.isDirectory()) walk(`${prefix}${entry.name}/`);
      else if (entry.name.endsWith(SUFFIX))
        names.push(prefix + entry.name.slice(0, -SUFFIX.length));
    }
  };
  walk("");
  return names.sort();
}

/** One sentence about a scenario of the package: the first line of its file, which is a comment. */
export function scenarioSummary(name: string): string {
  const [line = ""] = readFileSync(join(FOLDER, `${name}${SUFFIX}`), "utf8").split("\n", 1);
  return line.replace(/^# /, "");
}

/** Size of a scenario file of the package, in bytes. */
export function scenarioSize(name: string): number {
  return statSync(join(FOLDER, `${name}${SUFFIX}`)).size;
}

/** The folder of a project, if that is the only argument. The name of a scenario keeps its meaning beside a folder of that name. */
export function projectFolder([path, other]: readonly string[]): string | undefined {
  const isFolder = path !== undefined && other === undefined && kindOf(path) === "folder";
  return isFolder && packagedScenario(path) === null ? path : undefined;
}

/**
 * The scenario file that a command-line argument means: an existing file of that path, else the scenario of that name
 * that comes with the package. Every command that takes a scenario uses it.
 *
 * @param argument - a path, or a name such as `service/classic`; `\` separates folders too
 * @returns the file's path, or a diagnostic that suggests similar names
 */
export function findScenario(
  argument: string,
  expected = "a scenario file, or the name of a scenario that comes with Orrery",
): Parsed<string> {
  const kind = kindOf(argument);
  if (kind === "file") return found(argument);
  const packaged = packagedScenario(argument);
  if (packaged !== null) return found(packaged);
  const similar = similarNames(argument.replaceAll("\\", "/"), scenarioNames());
  return failedIn(
    argument,
    kind === "folder" ? "a folder" : "no such file",
    expected,
    similar.length === 0
      ? "Check the path, or run `orrery run --list` to list the scenarios."
      : `Did you mean ${similar.join(" or ")}?`,
    "E_FILE_UNREADABLE",
  );
}

/** For commands that run a scenario only if they get no logs. */
export const findInPlaceOfLogs = (argument: string): Parsed<string> =>
  findScenario(argument, "logs of real hosts, a log of Orrery, or a scenario");

function found(path: string): Parsed<string> {
  return { ok: true, value: path, warnings: [] };
}

/** Like {@link findScenario}, for commands that also take other files and folders: an unknown name is returned unchanged. */
export function fileOrScenario(argument: string): string {
  return kindOf(argument) === "missing" ? (packagedScenario(argument) ?? argument) : argument;
}

function packagedScenario(argument: string): string | null {
  const name = argument.replaceAll("\\", "/");
  return scenarioNames().includes(name) ? join(FOLDER, `${name}${SUFFIX}`) : null;
}

function kindOf(path: string): "file" | "folder" | "missing" {
  try {
    const status = statSync(path, { throwIfNoEntry: false });
    if (status === undefined) return "missing";
    return status.isDirectory() ? "folder" : "file";
  } catch {
    // Whoever opens it reports why it can't be read.
    return "file";
  }
}

/** Names in the folder `written`, names that contain its last part, or else the ones spelt almost like it. */
function similarNames(written: string, names: readonly string[]): readonly string[] {
  const last = baseName(written.replace(/\/+$/, "").replace(/\.ya?ml$/, "")).toLowerCase();
  if (last === "") return [];
  const same = names.filter((name) => baseName(name) === last);
  const within = names.filter((name) => last.length > 2 && name.includes(last));
  const meant = nearest(last, names.map(baseName));
  const near = names.filter((name) => baseName(name) === meant);
  const best = [same, within, near].find((some) => some.length > 0) ?? [];
  return best.slice(0, SUGGESTIONS_MAX);
}
