import { join } from "node:path";
import { statusOf } from "../output/index.js";

/** The log in the folder of `check --out`, if the path is such a folder. Otherwise the path itself. */
export function logInFolder(path: string): string {
  if (statusOf(path)?.isDirectory() !== true) return path;
  const log = join(path, "failure.orlog");
  return statusOf(log)?.isFile() === true ? log : path;
}
