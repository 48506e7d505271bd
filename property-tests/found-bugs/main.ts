/** `npm run found-bugs -- [NAME or FOLDER…]` checks that Orrery still finds the bugs of `FOUND_BUGS`. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { FOUND_BUGS, type FoundBug } from "./table.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const work = mkdtempSync(join(tmpdir(), "orrery-found-bugs-"));
process.on("exit", () => rmSync(work, { recursive: true, force: true }));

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

function isFound(name: string, bug: FoundBug): boolean {
  const words = `check ${bug.words} --seeds ${bug.seeds} --no-shrink --workers 1 --json`.split(" ");
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, "dist/bin/orrery.js"), ...words],
    { cwd: install(bug), encoding: "utf8" },
  );
  const { violated, findings = [] } = JSON.parse(stdout || "{}");
  const said = violated
    ? `"${violated.name}" in seed ${violated.seed}: ${findings[0]?.sentence}`
    : `nothing failed ${stderr}`;
  const isRight = Boolean(violated) && bug.shows.test(said);
  console.log(`${isRight ? "found " : "MISSED"} ${name}: ${said}`);
  return isRight;
}

const wanted = process.argv.slice(2);
const chosen = Object.entries(FOUND_BUGS).filter(
  ([name, { folder }]) => wanted.length === 0 || wanted.includes(name) || wanted.includes(folder),
);
if (chosen.length === 0)
  console.error(`There is no such bug. These exist: ${Object.keys(FOUND_BUGS).join(", ")}`);
const found = chosen.filter(([name, bug]) => isFound(name, bug));
process.exitCode = found.length > 0 && found.length === chosen.length ? 0 : 1;
