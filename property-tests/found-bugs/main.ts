/** `npm run found-bugs -- [NAME or FOLDER…]` checks that Orrery still finds the bugs of `FOUND_BUGS`. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { postgresFolder } from "../live/postgres-server.js";
import { FOUND_BUGS, type FoundBug } from "./table.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const ORRERY = join(ROOT, "dist/bin/orrery.js");
const work = mkdtempSync(join(tmpdir(), "orrery-found-bugs-"));
process.on("exit", () => rmSync(work, { recursive: true, force: true }));
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));

const prefixOf = ({ folder }: FoundBug): string => join(work, "conda", basename(folder));

function environmentOf(bug: FoundBug): NodeJS.ProcessEnv {
  const folders = [join(prefixOf(bug), "bin"), process.env.PATH, postgresFolder()];
  // The stores ask for a newer Go than most machines have.
  return {
    ...process.env,
    ORRERY,
    GOTOOLCHAIN: "auto",
    PATH: folders.filter(Boolean).join(delimiter),
  };
}

const isInstalled = (name: string): boolean =>
  /^Status: .* installed$/m.test(String(spawnSync("dpkg", ["--status", name]).stdout));

/** Returns a copy of the bug's folder with its packages. It keeps the name, on which the seeds of Go depend. */
function install(bug: FoundBug): string {
  const { folder, module, conda } = bug;
  const cwd = join(work, module ?? "", basename(folder));
  if (existsSync(cwd)) return cwd;
  cpSync(join(ROOT, "scenarios/programs", folder), cwd, { recursive: true });
  const run = (command: string, words: string, ...more: string[]): unknown =>
    execFileSync(command, [...words.split(" "), ...more], {
      cwd,
      env: environmentOf(bug),
      stdio: "pipe",
    });
  if (conda !== undefined) run("micromamba", `create -y -c conda-forge ${conda} -p`, prefixOf(bug));
  if (existsSync(join(cwd, "prepare.sh"))) run("sh", "-e prepare.sh");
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

/** What the check of a bug says, and whether its row expects that. */
function outcomeOf(bug: FoundBug): { readonly isExpected: boolean; readonly said: string } {
  const words = `check ${bug.words} --seeds ${bug.seeds} --no-shrink --workers 1 --json`.split(" ");
  try {
    const { stdout, stderr, status } = spawnSync(process.execPath, [ORRERY, ...words], {
      cwd: install(bug),
      env: environmentOf(bug),
      encoding: "utf8",
    });
    if (stdout === "") throw new Error(stderr);
    const { violated, untested, difference, findings = [] } = JSON.parse(stdout);
    if (status === 0) return { isExpected: bug.shows === null, said: "nothing failed" };
    if (!violated)
      return {
        isExpected: false,
        said: `no verdict: ${JSON.stringify(difference ?? untested)} ${stderr}`,
      };
    const said = `"${violated.name}" in seed ${violated.seed}: ${findings[0]?.sentence}`;
    return { isExpected: bug.shows?.test(said) ?? false, said };
  } catch (error) {
    return { isExpected: false, said: `the check did not run: ${(error as Error).message.trim()}` };
  }
}

const all = Object.entries(FOUND_BUGS);
const named = (word: string): typeof all =>
  all.filter(([name, { folder }]) => name === word || `${folder}/`.startsWith(`${word}/`));

const wanted = process.argv.slice(2);
const unknown = wanted.find((word) => named(word).length === 0);
if (unknown !== undefined) {
  const names = Object.keys(FOUND_BUGS).join(", ");
  console.error(`There is no bug "${unknown}". Name npm, go, servers, or some of these: ${names}`);
  process.exit(2);
}
for (const [name, bug] of wanted.length === 0 ? all : new Set(wanted.flatMap(named))) {
  if (bug.debian !== undefined && !isInstalled(bug.debian)) {
    console.log(`skipped ${name}: Debian's package ${bug.debian} is not installed`);
    continue;
  }
  const { isExpected, said } = outcomeOf(bug);
  // A signal that has ended the check is handled here, before it could count as a miss.
  await setTimeout(10);
  const [good, bad] = bug.shows === null ? ["passed", "FAILED"] : ["found ", "MISSED"];
  console.log(`${isExpected ? good : bad} ${name}: ${said}`);
  if (!isExpected) process.exitCode = 1;
}
