import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { readText } from "../../sim/scenario/index.js";
import { DEFAULT_NAMES } from "../compose/index.js";
import { defaultLineOf, exampleFor, foldersAbove, START_FILES } from "../procfile/index.js";

export const composeFileIn = (folder: string): string | undefined =>
  DEFAULT_NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));

/** A file such as `package.json`, which `--procfile` takes in place of a Procfile. */
export const startFileIn = (folder: string): string | undefined =>
  [...START_FILES, "public/index.php"]
    .map((name) => join(folder, name))
    .find((path) => defaultLineOf(path) !== undefined);

/** Whether the package in a folder has dependencies, but nobody has installed them here. Its image would have them. */
export function lacksPackages(folder: string): boolean {
  const text = readText(join(folder, "package.json"));
  return (
    text.ok &&
    /"dependencies"\s*:\s*\{\s*"/.test(text.value) &&
    !foldersAbove(folder).some((each) => existsSync(join(each, "node_modules")))
  );
}

/** Frameworks read these files by themselves, and the example's values would replace theirs. */
const OWN_SETTINGS = [".env.local", ".env.development", ".env.development.local"];

/** The example that stands for a missing `.env` beside a Procfile. */
export const exampleBeside = (procfile: string): string | undefined =>
  OWN_SETTINGS.some((name) => existsSync(join(dirname(procfile), name)))
    ? undefined
    : exampleFor(join(dirname(procfile), ".env"));
