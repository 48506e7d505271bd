import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { buildSync } from "esbuild";
import { build, type OutputChunk } from "rolldown";
import { thisProgram } from "../../adapters/files/orlog/index.js";
import { bundleDashboard } from "../../viz/dashboard/index.js";
import { licencesOf, OPTIONAL_PARTS, SHARED_PACKAGES } from "./bundled-packages.js";
import { pruneDeclarations } from "./declarations.js";
import { Linker } from "./scripts.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Files that are started by their names. */
const STARTED = {
  // The pool of threads expects it beside its own file.
  "chunks/worker": "sim/runs/runners/worker.ts",
  "chunks/programs": "check/thread/thread.ts",
  "chunks/plan-worker": "sim/plan/plan-worker.ts",
  "chunks/vite-thread": "sim/programs/node/process/vite-thread.ts",
  "chunks/service-worker": "sim/plan/service-worker.ts",
  "bench/alone": "bench/alone.ts",
  "bin/main": "bin/main.ts",
};

const TOKEN_RULES = "@secretlint/secretlint-rule-preset-recommend";

const LOADER = "chunks/load.js";

const MANIFEST = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
  readonly bin: Readonly<Record<string, string>>;
  readonly exports: Readonly<
    Record<string, string | { readonly default: string; readonly types: string }>
  >;
};

/**
 * Bundles the program and the modules that others import. Their entries are in `folder` where `package.json` expects them in
 * `dist`. `npm run build` writes their types too.
 *
 * @param more - further files to start, by their names in `folder`
 */
export async function bundle(
  folder: string,
  more: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { "bin/orrery": _, ...entries }: Record<string, string> = {
    ...STARTED,
    ...publicFiles(),
    ...more,
  };
  const chunks = await chunksOf(entries);
  const linker = new Linker(chunks);
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  };
  rmSync(join(folder, "chunks"), { recursive: true, force: true });
  const hash = createHash("sha256");
  for (const [name, text] of linker.scripts()) {
    write(`chunks/${name}`, text);
    hash.update(text);
  }
  const plain = {
    absWorkingDir: ROOT,
    bundle: true,
    format: "esm",
    target: "node26",
    logLevel: "warning",
  } as const;
  buildSync({
    ...plain,
    entryPoints: ["bin/start/load.ts"],
    outfile: join(folder, LOADER),
    platform: "node",
    define: { ORRERY_SCRIPTS: JSON.stringify(hash.digest("hex").slice(0, 16)) },
  });
  buildSync({
    ...plain,
    entryPoints: ["bin/orrery.ts"],
    outdir: join(folder, "bin"),
    bundle: false,
  });
  // The first frame of a replay must not wait for the scripts, so it has its own copy of the little that it needs.
  buildSync({
    ...plain,
    entryPoints: ["bin/opening.ts"],
    outdir: join(folder, "bin"),
    platform: "node",
    // A late import, even an unused one, would keep all that its module imports.
    external: ["./show-screen.js"],
    packages: "external",
    alias: {
      // The ends of a YAML file are no document, and its parser takes as long to load as all the rest.
      yaml: "data:text/javascript,exports.parse = () => null",
      // A path is bundled. Users do not have this package.
      [TOKEN_RULES]: `./node_modules/${TOKEN_RULES}/module/index.js`,
    },
    define: { ORRERY_PROGRAM: JSON.stringify(thisProgram()) },
    minifyWhitespace: true,
  });
  // For browsers and bundlers, which cannot run the loader.
  buildSync({
    ...plain,
    entryPoints: ["core/index.ts"],
    outfile: join(folder, "core/module.js"),
    packages: "external",
  });
  for (const chunk of chunks.filter(({ isEntry }) => isEntry))
    write(`${chunk.name}.js`, entryOf(chunk, linker));
  write("THIRD-PARTY-LICENSES.txt", licencesOf(chunks.flatMap(({ moduleIds }) => moduleIds)));
  for (const name of Object.keys(MANIFEST.bin)) chmodSync(join(folder, "bin", `${name}.js`), 0o755);
}

/** A chunk has the files that the same entries and late imports need. Rolldown, unlike esbuild, looks through an `index.ts`. */
async function chunksOf(input: Readonly<Record<string, string>>): Promise<OutputChunk[]> {
  const { output } = await build({
    cwd: ROOT,
    input,
    external: [...OPTIONAL_PARTS, ...SHARED_PACKAGES],
    platform: "node",
    preserveEntrySignatures: "strict",
    transform: {
      target: "node26",
      define: {
        // The development build of React keeps a measurement of every frame.
        "process.env.NODE_ENV": '"production"',
        ORRERY_PROGRAM: JSON.stringify(thisProgram()),
        ORRERY_INCIDENT_SCRIPT: JSON.stringify(incidentScript()),
        ORRERY_DASHBOARD: JSON.stringify(JSON.stringify(bundleDashboard())),
      },
    },
    write: false,
    output: { format: "esm", entryFileNames: "entry-[hash].js", comments: false },
  });
  return output.filter((each) => each.type === "chunk");
}

/** The module that Node loads for an entry. */
function entryOf({ name, fileName, exports }: OutputChunk, linker: Linker): string {
  const packages = linker.awaitedBy(fileName).filter((each) => each !== `./${fileName}`);
  if (!packages.every((each) => SHARED_PACKAGES.includes(each)))
    throw new Error(`${name} must import ${packages.join(" and ")} late`);
  const given = packages.map((each, i) => `"${each}": package${i}`).join(", ");
  const job = name.endsWith("/index") ? "library" : posix.basename(name);
  const call = `start("${fileName}", "${job}", {${given}});\n`;
  return [
    ...(name.slice("bin/".length) in MANIFEST.bin ? ["#!/usr/bin/env node"] : []),
    ...packages.map((each, i) => `import * as package${i} from "${each}";`),
    `import { start } from "./${posix.relative(posix.dirname(name), LOADER)}";`,
    exports.length > 0 ? `export const { ${exports.join(", ")} } = ${call}` : `await ${call}`,
  ].join("\n");
}

/** Bundles the script of an incident's page for browsers. */
function incidentScript(): string {
  const license = readFileSync(join(ROOT, "node_modules", "d3", "LICENSE"), "utf8").trim();
  const { outputFiles } = buildSync({
    absWorkingDir: ROOT,
    entryPoints: ["viz/report/page/script/main.ts"],
    bundle: true,
    minify: true,
    write: false,
    format: "iife",
    target: "es2024",
    external: ["node:*"],
    banner: { js: `/* Contains parts of d3.\n${license} */` },
    logLevel: "warning",
  });
  return outputFiles[0]?.text ?? "";
}

/** The files that `package.json` names, by where they are in `dist`, and their sources. */
function publicFiles(): Record<string, string> {
  const { bin, exports } = MANIFEST;
  const targets = [...Object.values(bin), ...Object.values(exports)];
  const files = targets.flatMap((target) => {
    const { default: built, types = built } =
      typeof target === "string" ? { default: target } : target;
    // Declarations lie where their sources do, but a script need not.
    const [name, source] = [built, types].map(
      (file) => /dist\/(.*?)\.(?:js|d\.ts)$/.exec(file)?.[1],
    );
    return name === undefined ? [] : [[name, `${source}.ts`]];
  });
  return Object.fromEntries(files);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const dist = join(ROOT, "dist");
  await bundle(dist);
  if (process.argv.includes("--prune-types")) {
    const entries = Object.values(MANIFEST.exports).filter((target) => typeof target !== "string");
    pruneDeclarations(
      dist,
      entries.map(({ types }) => join(ROOT, types)),
    );
  }
}
