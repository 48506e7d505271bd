import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type BuildOptions, buildSync } from "esbuild";
import { QUICK_COMMANDS, scriptOf } from "./commands.js";

/** Packages that the quick commands load only for work that the script doesn't do. */
const LATE = ["@grpc/*", "bullmq", "dbus-native", "ink", "pg", "react", "react/*", "undici"];

/** Actions that a command loads late, and that its help doesn't need. */
const ACTIONS = ["bin/commands/run/run.ts"];

/**
 * Writes the scripts of the quick commands.
 *
 * @returns their sources
 */
export function bundleQuick(root: string, folder: string, common: BuildOptions): string[] {
  const scripts = new Set(QUICK_COMMANDS.map(scriptOf));
  return [...scripts].flatMap((script) => bundleScript(root, folder, script, common));
}

/** Writes the commands of a script as one function of `require` and the script's URL. */
function bundleScript(
  root: string,
  folder: string,
  script: string,
  common: BuildOptions,
): string[] {
  const commands = QUICK_COMMANDS.filter((name) => scriptOf(name) === script);
  const actions = ACTIONS.map((path) => join(root, path));
  const table = readFileSync(join(root, "bin/commands/program.ts"), "utf8");
  const others = [...table.matchAll(/import\("(\.\/([a-z-]+)\/[^"]+)"\)/g)]
    .filter(([, , name = ""]) => !commands.includes(name))
    .map(([, path = ""]) => path);
  const { outputFiles, metafile } = buildSync({
    ...common,
    stdin: { contents: 'import { main } from "./bin/main.js"; main();', resolveDir: root },
    external: [...(common.external ?? []), ...LATE, ...others, ...actions],
    define: {
      ...common.define,
      "import.meta.url": "scriptUrl",
      "import.meta.resolve": "undefined",
    },
    alias: { "fflate/browser": "./bin/quick/late-fflate.ts" },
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
  writeFileSync(join(folder, script), `// ${hash}\n${ascii}`);
  return Object.keys(metafile.inputs);
}
