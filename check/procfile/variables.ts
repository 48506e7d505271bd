/** The file that gives a Procfile its variables: `.env`, or the example that a project has in its place. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Parsed } from "../../core/kernel/index.js";
import { failedIn, readDotenv } from "../../sim/scenario/index.js";
import type { Variables } from "./words.js";

const MARKS = ["example", "sample", "template", "dist"];

/** The example that a README would copy to this path; undefined if the path exists or has none. */
export function exampleFor(path: string): string | undefined {
  if (existsSync(path)) return undefined;
  const name = basename(path);
  return MARKS.flatMap((mark) => [
    ...[".", "-", "_"].map((sign) => name + sign + mark),
    ...(name === ".env" ? [`${mark}.env`, `.${mark}.env`, `env.${mark}`] : []),
  ])
    .map((each) => join(dirname(path), each))
    .find((each) => existsSync(each));
}

export const isExample = (path: string): boolean =>
  basename(path)
    .split(/[._-]/)
    .some((word) => MARKS.includes(word));

/** Such a value only says where the real one belongs. It would replace a default that works, or the URL of a supplied database. */
function isPlaceholder(name: string, value: string): boolean {
  if (/(?:^|_)PORT$/.test(name)) return !/^\d+$/.test(value);
  if (/_UR[LI]$/.test(name)) return !/^(?:[\w+]+:|[./])/.test(value) || /<|:port\b/i.test(value);
  return value === "";
}

export const dotenvPathOf = (procfile: string, named: string | undefined): string =>
  named ?? join(dirname(procfile), ".env");

/** @param named - a file in place of the `.env` beside the Procfile */
export function readVariables(procfile: string, named: string | undefined): Parsed<Variables> {
  if (named !== undefined && !existsSync(named))
    return failedIn(named, "no such file", "a file of variables", "Correct the path.", "E_PROGRAM");
  const path = dotenvPathOf(procfile, named);
  const read = readDotenv(path);
  if (!read.ok || !isExample(path)) return read;
  const filled = Object.entries(read.value).filter((entry) => !isPlaceholder(...entry));
  return { ...read, value: Object.fromEntries(filled) };
}
