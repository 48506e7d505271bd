/** Nearly all packages are part of the bundle. So an install compiles nothing and runs no script, and Node loads few files. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Native addons and tools that bundled packages look for, and work without. */
export const OPTIONAL_PARTS: readonly (string | RegExp)[] = [
  /\.node$/,
  "ioredis",
  "msgpackr-extract",
  "pg-native",
  "react-devtools-core",
];

/** Users must have the same copy, because its settings are global and its arbitraries come from their code. */
export const SHARED_PACKAGES: readonly string[] = ["fast-check"];

/** The folder of the package that a source belongs to; undefined for our own. */
const packageOf = (source: string): string | undefined =>
  /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(source)?.[0];

/** The licences and notices of the packages that these sources belong to. @throws Error if one names no licence */
export function licencesOf(sources: readonly string[]): string {
  const folders = [...new Set(sources.flatMap((source) => packageOf(source) ?? []))].sort();
  const sections = folders.map((folder) => {
    const read = (file: string): string => readFileSync(join(folder, file), "utf8").trim();
    const { author, license, name, version } = JSON.parse(read("package.json"));
    const files = readdirSync(folder).filter((file) =>
      /^(?:licen[cs]e|notice|copying)/i.test(file),
    );
    if (files.length === 0 && license === undefined) throw new Error(`${name} has no licence`);
    const readme = existsSync(join(folder, "README.md")) ? read("README.md") : "";
    const text =
      files.sort().map(read).join("\n\n") || /^#+ *licen[cs]e[\s\S]*/im.exec(readme)?.[0] || "";
    const owner = author === undefined ? "" : `, by ${author.name ?? author}`;
    return `======== ${name} ${version}${owner} (${license ?? "see below"})\n\n${text}\n`;
  });
  return ["Orrery contains these packages.\n", ...new Set(sections)].join("\n");
}
