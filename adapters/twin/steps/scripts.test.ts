import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { IS_INHIBITED } from "../status/index.js";
import { lookScript, MARK } from "./scripts.js";

/** Runs a script on a host that has only this folder. */
function runWith(folder: string, script: string): { status: number | null; stdout: string } {
  const root = mkdtempSync(join(tmpdir(), "orrery-host-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, folder), { recursive: true });
  const env = { PATH: process.env.PATH, R: root, d: root };
  return spawnSync("sh", ["-c", script], { env, encoding: "utf8" });
}

test("a note that cannot be read doesn't look like a missing one", () => {
  const { stdout } = runWith("note", lookScript(":"));
  expect(stdout).toContain(`${MARK} note unreadable\n`);
  expect(stdout).toContain(`${MARK} claim \n`);
});

test.each([
  ["cannot be listed", true, "return 1"],
  ["block", true, `echo 'a(ssssuu) 1 "shutdown" "backup" "nightly" "block" 0 9'`],
  ["only delay", false, `echo 'a(ssssuu) 1 "shutdown" "kubelet" "pods" "delay" 0 7'`],
])("locks that %s stop a reboot at the last moment: %s", (_, stops, busctl) => {
  const { status } = runWith("run/systemd/inhibit/1", `busctl() { ${busctl}; }; ${IS_INHIBITED}`);
  expect(status === 0).toBe(stops);
});
