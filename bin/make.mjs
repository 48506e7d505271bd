/**
 * Builds `dist`, unless it was built from the same sources. This is JavaScript, so that finding nothing to do takes a
 * tenth of a second.
 *
 * `node bin/make.mjs` builds the program and its type declarations, `--program` only the program, and `--force` builds
 * in any case.
 *
 * npm runs it as `postprepare` in a checkout, also for an install from git, and as `prepack`. With `prepare`, it would warn of an
 * install script whenever the tarball is installed.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const DIST = join(ROOT, "dist");
const SCHEMA = join(ROOT, "scenarios", "schema.json");

const FOLDERS = ["core", "sim", "adapters", "viz", "check", "property-tests", "bench", "bin"];
const FILES = ["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"];

const SOURCE = /(?<!\.test)\.(tsx?|mjs|json|css|go)$/;

/** @param {string} folder @returns {string[]} */
function sourcesIn(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return sourcesIn(path);
    return SOURCE.test(path) ? [path] : [];
  });
}

/** Hashes contents, because git and archives change the times of files. */
function hashOfSources() {
  const hash = createHash("sha256");
  for (const file of [...FILES, ...FOLDERS.flatMap(sourcesIn).sort()]) {
    const path = join(ROOT, file);
    if (existsSync(path)) hash.update(`${file}\0`).update(readFileSync(path));
  }
  return hash.digest("hex");
}

/** The file with the hash of the sources that a part was built from. @param {"program" | "types"} part */
const stampOf = (part) => join(DIST, `.${part}.stamp`);

/** @param {"program" | "types"} part @param {string} hash */
function isCurrent(part, hash) {
  return (
    existsSync(SCHEMA) && existsSync(stampOf(part)) && readFileSync(stampOf(part), "utf8") === hash
  );
}

/** Exits if the command fails, which has then printed why. @param {string[]} words */
function node(...words) {
  const { status } = spawnSync(process.execPath, words, { cwd: ROOT, stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
}

/** @param {string[]} options */
function bundle(...options) {
  node("--import", "tsx", "bin/build/build.ts", ...options);
  node("--import", "tsx", "bin/testing/run-bundled.ts", "sim/scenario/schema/write-schema.ts");
}

/** Builds the program without type declarations, which take most of the time and memory of a build. */
export function makeProgram() {
  const hash = hashOfSources();
  if (isCurrent("program", hash)) return;
  rmSync(stampOf("program"), { force: true });
  bundle();
  writeFileSync(stampOf("program"), hash);
}

/** Builds into an empty folder, so that no package gets the declarations of a deleted file. */
function makePackage() {
  const hash = hashOfSources();
  if (isCurrent("types", hash) && isCurrent("program", hash)) return;
  rmSync(DIST, { recursive: true, force: true });
  // `npm run typecheck` checks the types, which would take as long again here.
  node("node_modules/tsc7/bin/tsc", "-p", "tsconfig.build.json", "--noCheck");
  bundle("--prune-types");
  writeFileSync(stampOf("types"), hash);
  writeFileSync(stampOf("program"), hash);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  if (process.argv.includes("--force")) rmSync(DIST, { recursive: true, force: true });
  if (process.argv.includes("--program")) makeProgram();
  else makePackage();
}
