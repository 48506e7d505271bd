import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { openLog } from "../../adapters/files/orlog/index.js";

/** Each file below a folder that has one of these words, with the word. A log counts with its decoded records. */
export function leaksIn(folder: string, words: readonly string[]): string[] {
  const names = readdirSync(folder, { recursive: true })
    .map(String)
    .filter((name) => statSync(join(folder, name)).isFile());
  expect(names).not.toEqual([]);
  return names.flatMap((name) => {
    const path = join(folder, name);
    const log = name.endsWith(".orlog") ? openLog(path) : null;
    const records = log?.ok ? JSON.stringify([log.value.header, ...log.value.records()]) : "";
    const text = readFileSync(path, "utf8") + records;
    return words.filter((word) => text.includes(word)).map((word) => `${name}: ${word}`);
  });
}
