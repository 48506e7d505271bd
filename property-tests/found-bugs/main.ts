/** `npm run found-bugs -- [NAME or FOLDER…]` checks that Orrery still finds the bugs of `FOUND_BUGS`. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { FOUND_BUGS, type FoundBug } from "./table.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const work = mkdtempSync(join(tmpdir(), "orrery-found-bugs-"));
process.on("exit", () => rmSync(work, { recursive: true, force: true }));
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));

/** Returns a copy of the bug's folder with its packages. It keeps the name, on which the seeds of Go depend. */
function install({ folder, module }: FoundBug): string {
  const cwd = join(work, module ?? "", basename(folder));
  if (existsSync(cwd)) return cwd;
  cpSync(join(ROOT, "scenarios/programs", folder), cwd, { recursive: true });
  const run = (command: string, words: string): unknown =>
    execFileSync(command, words.split(" "), { cwd, stdio: "pipe" });
  if (folder === "npm") run("npm", "install --ignore-scripts --no-audit --no-fund");
  if (module === undefined) return cwd;
  // An old etcd needs its old dependencies.
  if (folder === "go/etcd") {
    rmSync(join(cwd, "go.mod"));
    run("go", "mod init example.com/etcd");
  }
  run("go", `mod edit -require ${module}`);
  run("go", "mod tidy");
  return cwd;
}

/** What the check of a bug says, and whether that is the bug. */
function outcomeOf(bug: FoundBug): { readonly isFound: boolean; readonly said: string } {
  const words = `check ${bug.words} --seeds ${bug.seeds} --no-shrink --workers 1 --json`.split(" ");
  try {
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [join(ROOT, "dist/bin/orrery.js"), ...words],
      { cwd: install(bug), encoding: "utf8" },
    );
    if (stdout === "") throw new Error(stderr);
    const { violated, findings = [] } = JSON.parse(stdout);
    if (!violated) return { isFound: false, said: `nothing failed ${stderr}` };
    const said = `"${violated.name}" in seed ${violated.seed}: ${findings[0]?.sentence}`;
    return { isFound: bug.shows.test(said), said };
  } catch (error) {
    return { isFound: false, said: `the check did not run: ${(error as Error).message.trim()}` };
  }
}

const all = Object.entries(FOUND_BUGS);
const named = (word: string): typeof all =>
  all.filter(([name, { folder }]) => name === word || `${folder}/`.startsWith(`${word}/`));

const wanted = process.argv.slice(2);
const unknown = wanted.find((word) => named(word).length === 0);
if (unknown !== undefined) {
  const names = Object.keys(FOUND_BUGS).join(", ");
  console.error(`There is no bug "${unknown}". Name npm, go, or some of these: ${names}`);
  process.exit(2);
}
for (const [name, bug] of wanted.length === 0 ? all : new Set(wanted.flatMap(named))) {
  const { isFound, said } = outcomeOf(bug);
  // A signal that has ended the check is handled here, before it could count as a miss.
  await setTimeout(10);
  console.log(`${isFound ? "found " : "MISSED"} ${name}: ${said}`);
  if (!isFound) process.exitCode = 1;
}
