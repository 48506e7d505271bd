import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, inject, test } from "vitest";

// These tests start processes or wait for seconds of real time.
const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

function node(files: Readonly<Record<string, string>>, ...words: string[]) {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return spawnSync(process.execPath, words, { cwd: folder, encoding: "utf8" });
}

test.each([
  ["of microtasks", "for (;;) await null;"],
  ["in a timer", "setTimeout(() => { for (;;); });"],
])("an endless loop %s fails a check, with its line", (_, code) => {
  const files = { "spin.mjs": `\n\n${code}` };
  const words = ["run", "--program", "spin.mjs", "--faults", "none", "--json"];
  const { status, stdout } = node(files, inject("program"), ...words);
  expect(stdout).toContain("endless loop at spin.mjs:3");
  expect(status).toBe(1);
});

test.each(["cjs", "mjs"])("a package that loads slowly is in no endless loop (%s)", (kind) => {
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  const files = {
    [`node_modules/slow.${kind}`]: `if (process.env.NAME === "app-1") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3500);`,
    "slow.cjs": `import("./node_modules/slow.${kind}"); setInterval(() => console.log("say up"), 5000);`,
  };
  const words = ["run", "--program", "slow.cjs", "--faults", "none", "--json"];
  expect(node(files, inject("program"), ...words)).toMatchObject({ status: 0 });
});

test("under node --test a program's crash is not the test's, and its globals stay as they are", () => {
  const orrery = pathToFileURL(join(inject("built"), "dist/check/cluster/index.js"));
  const files = {
    // It crashes only once, because a crash after each start fails the check.
    "crash.mjs": `import { existsSync, writeFileSync } from "node:fs";
      export default ({ say }) => {
        say("up");
        setInterval(() => {}, 9000);
        if (!existsSync("crashed")) setTimeout(() => Promise.reject(new Error("x")), 9000);
        writeFileSync("crashed", "");
      }`,
    "crash.test.mjs": `import assert from "node:assert";
      import test from "node:test";
      import { cluster } from "${orrery}";
      const before = [setTimeout, Date, Math.random];
      test("it restarts", async () => {
        await cluster({ faults: "none" }).program("app.service", "crash.mjs")
          .sometimes("restarted", (now) => now.said("up").length > 3).check({ seeds: 1 });
        assert.deepEqual([setTimeout, Date, Math.random], before);
      });`,
  };
  const { status, stdout } = node(files, "--test", "crash.test.mjs");
  expect(stdout).toMatch(/pass 1/);
  expect(status).toBe(0);
});
