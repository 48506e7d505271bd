import { existsSync, realpathSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import { fileURLToPath } from "node:url";

/** The package's own folder: the root of a checkout, or `node_modules/orrery`. */
export const PACKAGE_FOLDER = packageFolder();

/** Whether a file is one of the scenarios that come with Orrery. A copy of one is not. */
export function isShipped(path: string): boolean {
  try {
    // A program that bundles Orrery has a `package.json` of its own, and perhaps scenarios, but not this one.
    const folder = dirname(
      realpathSync(join(PACKAGE_FOLDER, "scenarios", "coreos-1838-two-reboots.yaml")),
    );
    return realpathSync(path).startsWith(folder + sep);
  } catch {
    return false;
  }
}

/** Built files are one folder further down than their sources, so this walks up to the first `package.json`. */
function packageFolder(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, "package.json")) && folder !== dirname(folder)) {
    folder = dirname(folder);
  }
  return folder;
}
