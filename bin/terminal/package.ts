import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The package's own folder: the root of a checkout, or `node_modules/orrery`. */
export const PACKAGE_FOLDER = packageFolder();

/** The version in `package.json`. */
export function packageVersion(): string {
  const text = readFileSync(join(PACKAGE_FOLDER, "package.json"), "utf8");
  return String((JSON.parse(text) as { version: string }).version);
}

/** Built files are one folder further down than their sources, so this walks up to the first `package.json`. */
function packageFolder(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, "package.json")) && folder !== dirname(folder)) {
    folder = dirname(folder);
  }
  return folder;
}
