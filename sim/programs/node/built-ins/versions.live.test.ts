import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, inject, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Runs a program, and returns the exit status and the log. */
function run(options: readonly string[], program: string, ...more: string[]) {
  const log = join(mkdtempSync(join(folder, "run-")), "run.orlog");
  const words = [inject("program"), "run", "--program", program, "--seed", "1", "--out", log];
  const { status, stdout } = spawnSync(process.execPath, [...options, ...words, ...more], {
    cwd: folder,
    encoding: "utf8",
  });
  return { status, stdout, log: readFileSync(log, "utf8") };
}

const CALM = ["--no-etcd", "--faults", "none", "--json"];

test.each(["fs.future", "globalThis.future"])("%s of a later Node is refused", (what) => {
  const later = file(
    "later.cjs",
    `for (const owner of [require("fs"), globalThis])
    Object.defineProperty(owner, "future", { value() {}, configurable: true });`,
  );
  const program = file("future.mjs", `import fs from "node:fs"; try { ${what}() } catch {}`);
  const { status, stdout } = run(["--require", later], program, ...CALM);
  expect(stdout).toContain(`used ${what} at future.mjs:1`);
  expect(status).toBe(3);
});

test("Temporal has the host's clock", ({ skip }) => {
  skip(!("Temporal" in globalThis), "this build of Node has no Temporal");
  const program = file(
    "temporal.mjs",
    `const { Now } = Temporal;
    console.log("now", Now.instant().epochMilliseconds - Date.now(), Now.plainDateISO("UTC").year, Now.zonedDateTimeISO("UTC").year);
    setInterval(() => {}, 9000);`,
  );
  expect(run([], program, ...CALM, "--date", "2031-02-03").log).toContain("now 0 2031 2031");
});
