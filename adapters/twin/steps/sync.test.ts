import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { syncScript } from "./sync.js";

const MOUNTS = "/dev/vda1 /my\\040boot ext4 rw 0 0\nfiler:/x /nfs nfs rw 0 0\n";

test.each([
  ["works", 'echo "all$1"', "0 all"],
  ["hangs on a network mount", '[ "$1" ] || exec sleep 9; echo "$2"', "0 ./\n./my boot"],
  ["fails", "echo I/O error; false", "1 cannot sync the boot state: I/O error"],
])("the result is true if sync %s", (_, sync, result) => {
  const cwd = mkdtempSync(join(tmpdir(), "orrery-sync-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const folder of ["proc", "my boot", "nfs"]) mkdirSync(join(cwd, folder));
  writeFileSync(join(cwd, "proc/mounts"), MOUNTS);
  writeFileSync(join(cwd, "sync"), `#!/bin/sh\n${sync}`, { mode: 0o755 });
  const script = `export R=. PATH="$PWD:$PATH"; ${syncScript(1_000)}; printf %s "$code $out"`;
  expect(execFileSync("sh", ["-c", script], { cwd, encoding: "utf8" })).toBe(result);
});
