import { accessSync, constants, existsSync, readdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readText } from "../../sim/scenario/index.js";
import { LineError } from "./words.js";

/** "" if the file cannot be read. */
export function textAt(path: string): string {
  const text = readText(path);
  return text.ok ? text.value : "";
}

/** Where `cd` leads. @throws LineError if it would fail */
export function folderAt(directory: string, path: string): string {
  const folder = resolve(directory, path);
  if (existsSync(`${folder}/`)) return folder;
  throw new LineError(`no folder ${path}`, `a path from ${directory}`, "Correct it.");
}

/** A folder and those that contain it, nearest first. */
export function foldersAbove(folder: string): string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersAbove(dirname(folder))];
}

/** A folder and those in it that may hold the user's own sources, in the order of their names. */
export function* foldersBelow(folder: string): Generator<string> {
  if (!isReadable(folder)) return;
  yield folder;
  const names = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .filter((name) => !/^(?:[._].*|vendor|testdata|node_modules)$/.test(name));
  for (const name of names.sort()) yield* foldersBelow(join(folder, name));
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
