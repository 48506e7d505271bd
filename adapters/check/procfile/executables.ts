import { statSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { LineError, type Variables } from "./words.js";

/** Servers are often there, and the PATH of an ordinary user lacks them. */
const SYSTEM_FOLDERS = ["/usr/local/sbin", "/usr/sbin"];

function modeOfFile(path: string): number | null {
  try {
    const status = statSync(path);
    return status.isFile() ? status.mode : null;
  } catch {
    return null;
  }
}

/** Finds a command as a shell does. Links stay, because programs such as redis-server act by the name that they are called. */
export function executableAt(
  word: string,
  directory: string,
  { PATH = process.env.PATH ?? "" }: Variables,
): string | undefined {
  const folders = word.includes("/") ? ["."] : [...PATH.split(delimiter), ...SYSTEM_FOLDERS];
  const files = folders
    .map((folder) => resolve(directory, folder, word))
    .filter((path) => modeOfFile(path) !== null);
  const found = files.find((path) => (modeOfFile(path) ?? 0) & 0o111);
  if (found !== undefined || files.length === 0) return found;
  throw new LineError(
    `${word}, which is not executable`,
    "a program",
    "Give it that right with chmod +x, or put its interpreter before it.",
  );
}
