/**
 * The packages that `package.json` doesn't list as `dependencies` are part of the bundle. So an install compiles nothing, runs no
 * script, and fetches only the packages whose objects and types users share with Orrery.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Native addons and tools that bundled packages look for, and work without. */
export const OPTIONAL_PARTS: readonly string[] = [
  "*.node",
  "ioredis",
  "msgpackr-extract",
  "pg-native",
  "react-devtools-core",
];

const COMMONJS = `import { createRequire as createRequireOfChunk } from "node:module";
const requireOfChunk = createRequireOfChunk(import.meta.url);
const __dirname = requireOfChunk("node:url").fileURLToPath(new URL(".", import.meta.url));
`;

/** Gives bundled CommonJS what it expects. A banner would also reach the chunks of `orrery/core`, which run in browsers. */
export function withCommonJs(chunk: string): string {
  if (!/\b__require\(|\b__dirname\b/.test(chunk)) return chunk;
  return COMMONJS + chunk.replace(/\b__require\(/g, "requireOfChunk(");
}

/** The folder of the package that a source belongs to; undefined for our own. */
export const packageOf = (source: string): string | undefined =>
  /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(source)?.[0];

/** The licences and notices of the packages that these sources belong to. @throws Error if one names no licence */
export function licencesOf(root: string, sources: readonly string[]): string {
  const folders = [...new Set(sources.flatMap((source) => packageOf(source) ?? []))].sort();
  const sections = folders.map((folder) => {
    const read = (file: string): string => readFileSync(join(root, folder, file), "utf8").trim();
    const { author, license, name, version } = JSON.parse(read("package.json"));
    const files = readdirSync(join(root, folder)).filter((file) =>
      /^(?:licen[cs]e|notice|copying)/i.test(file),
    );
    if (files.length === 0 && license === undefined) throw new Error(`${name} has no licence`);
    const readme = existsSync(join(root, folder, "README.md")) ? read("README.md") : "";
    const text =
      files.sort().map(read).join("\n\n") || /^#+ *licen[cs]e[\s\S]*/im.exec(readme)?.[0] || "";
    const owner = author === undefined ? "" : `, by ${author.name ?? author}`;
    return `======== ${name} ${version}${owner} (${license ?? "see below"})\n\n${text}\n`;
  });
  return ["Orrery contains these packages.\n", ...new Set(sections)].join("\n");
}
