import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { claimScript, renewScript } from "./scripts.js";
import { EXTENSIONS, MEASURE_OLD_UPLOADS, UPLOAD } from "./uploads.js";

const CLAIM = claimScript({ driver: "me", beat: 0, expires: 0 }, null);
const boot = (id: string) => `echo ${id} >proc/sys/kernel/random/boot_id`;

function hostWithUploads(): (script: string) => string {
  const cwd = mkdtempSync(join(tmpdir(), "orrery uploads-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const sh = (script: string) =>
    execFileSync("sh", ["-c", `R=$PWD d=$PWD/state; ${script}`], { cwd, encoding: "utf8" }).trim();
  sh(`mkdir -p proc/sys/kernel/random var/tmp; ${boot("a")}
for f in var/tmp/${UPLOAD}x ${EXTENSIONS}; do mkdir "$f"; head -c 65536 /dev/urandom >"$f/image"; done`);
  return sh;
}

test("uploads of an earlier boot count as free, and only they are removed", () => {
  const sh = hostWithUploads();
  expect(sh(MEASURE_OLD_UPLOADS)).toBe("0");
  sh(`${boot("b")}; cd var/tmp; mkdir orrery.backup ${UPLOAD}x; ln -s . orrery.upload.a.link`);
  expect(Number(sh(MEASURE_OLD_UPLOADS))).toBeGreaterThanOrEqual(128);
  sh(CLAIM);
  expect(sh("ls var/tmp")).toBe("orrery.backup\norrery.upload.a.link\norrery.upload.b.x");
});

test("a driver that leaves removes its extensions, unless an installation still runs", () => {
  const sh = hostWithUploads();
  sh(CLAIM);
  sh(`exec 7>run/orrery/change.lock; flock 7; ${renewScript("me", null)}`);
  expect(sh("ls var/tmp")).toContain("extensions");
  sh(CLAIM);
  sh(renewScript("me", null));
  expect(sh("ls var/tmp")).toBe("orrery.upload.a.x");
});
