import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { readHar, visitFileOf } from "../../check/web/client/index.js";
import { commandLine } from "../terminal/invocation.js";
import { refuseIn } from "../terminal/refuse.js";
import type { Options } from "./options.js";

/** Finds the HAR file of `--tests` in the project's folder, or else in this one. Ends the program if it cannot be replayed. */
export function checkVisit(options: Options): Pick<Options, "tests"> {
  const folder = dirname(options.procfile ?? options.compose ?? ".");
  const paths = [folder, "."].flatMap((each) => visitFileOf(options.tests, each) ?? []);
  const path = paths.find((each) => existsSync(each)) ?? paths[0];
  if (path === undefined) return {};
  const har = readHar(path);
  if (typeof har === "string")
    refuseIn(
      relative(".", path),
      `a file that ${har}`,
      "a HAR file of a visit to localhost",
      `Record one with: ${commandLine("record", folder)}`,
    );
  const tests =
    visitFileOf(options.tests, folder) === path ? options.tests : relative(folder, path);
  // The runs of the next version look in its checkout, which lacks a visit that is not committed.
  const isLacking =
    options.upgradeTo !== undefined && !existsSync(resolve(options.upgradeTo, tests ?? ""));
  return { tests: isLacking ? path : tests };
}
