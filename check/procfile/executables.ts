import { statSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import type { Variables } from "./words.js";

/** Servers are often there, and the PATH of an ordinary user lacks them. */
const SYSTEM_FOLDERS = ["/usr/local/sbin", "/usr/sbin"];

function mayExecute(path: string): boolean {
  try {
    const status = statSync(path);
    return status.isFile() && (status.mode & 0o111) !== 0;
  } catch {
    return false;
  }
}

/** Finds a command as a shell does. Links stay, because programs such as redis-server act by the name that they are called. */
export function executableAt(
  word: string,
  directory: string,
  { PATH = process.env.PATH ?? "" }: Variables,
): string | undefined {
  const folders = word.includes("/") ? ["."] : [...PATH.split(delimiter), ...SYSTEM_FOLDERS];
  return folders.map((folder) => resolve(directory, folder, word)).find(mayExecute);
}
