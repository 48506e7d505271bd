import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type BuildOptions, buildSync } from "esbuild";
import { QUICK_COMMANDS, QUICK_SCRIPT } from "./commands.js";

/** Packages that the quick commands load only for work that the script doesn't do. */
const LATE = [
  "@grpc/*",
  "bullmq",
  "dbus-native",
  "ink",
  "pg",
  "react",
  "react/*",
  "ssh2",
  "undici",
];

/**
 * Writes the quick commands as one function of `require` and the script's URL.
 *
 * @returns its sources
 */
export function bundleQuick(root: string, folder: string, common: BuildOptions): string[] {
  const table = readFileSync(join(root, "bin/commands/program.ts"), "utf8");
  const others = [...table.matchAll(/import\("(\.\/([a-z-]+)\/[^"]+)"\)/g)]
    .filter(([, , name = ""]) => !QUICK_COMMANDS.includes(name))
    .map(([, path = ""]) => path);
  const { outputFiles, metafile } = buildSync({
    ...common,
    stdin: { contents: 'import { main } from "./bin/main.js"; main();', resolveDir: root },
    external: [...(common.external ?? []), ...LATE, ...others],
    define: {
      ...common.define,
      "import.meta.url": "scriptUrl",
      "import.meta.resolve": "undefined",
    },
    format: "cjs",
    minifyWhitespace: true,
    legalComments: "none",
    metafile: true,
    write: false,
  });
  const code = `(function (require, scriptUrl) {"use strict";${outputFiles[0]?.text}})\n`;
  // Regular expressions keep their other characters, and Latin-1 is read several times faster than UTF-8.
  const ascii = code.replace(
    /[\u0080-\uffff]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  const hash = createHash("sha256").update(ascii).digest("hex").slice(0, 16);
  writeFileSync(join(folder, QUICK_SCRIPT), `// ${hash}\n${ascii}`);
  return Object.keys(metafile.inputs);
}
