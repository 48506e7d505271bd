/**
 * Tests the native engine on Linux for arm64, under QEMU: `npm run arm64 -- [CHECK…]`. The checks are in `guest/checks.mjs`.
 * The guest has no network. Its files are an initial RAM disk, with packages of Debian and this checkout's build.
 */

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { ensureKit } from "./kit.js";
import { whyNoArm64 } from "./needs.js";
import { writeRamDisk } from "./ram-disk.js";

/** With `-icount`, the guest's time counts its instructions. Otherwise a busy machine would trip Orrery's limits of real time. */
const QEMU =
  `-M virt -cpu max,pauth-impdef=on,sve=off,sme=off -m 3072 -nic none -icount shift=0,sleep=off
  -display none -monitor none -serial stdio -no-reboot`.split(/\s+/);
/** The guest's last line. */
const SUMMARY = /^(\d+) passed, (\d+) failed$/;

const obstacle = whyNoArm64();
if (obstacle !== null) {
  console.error(`The guest cannot be built, because ${obstacle}.`);
  process.exit(2);
}

const folder = mkdtempSync(join(tmpdir(), "orrery-arm64-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
const kit = ensureKit();
const ramDisk = writeRamDisk(kit, folder);
// Linux passes the words after `--` to the first process.
const line = `console=ttyAMA0 quiet panic=-1 nokaslr -- ${process.argv.slice(2).join(" ")}`;
const qemu = spawn(
  "qemu-system-aarch64",
  [...QEMU, "-kernel", kit.kernel, "-initrd", ramDisk, "-append", line],
  { stdio: ["ignore", "pipe", "inherit"] },
);
for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => qemu.kill("SIGKILL"));

// A guest that ends without its summary has failed.
process.exitCode = 1;
for await (const printed of createInterface(qemu.stdout)) {
  console.log(printed);
  const [, passed, failed] = SUMMARY.exec(printed.trim()) ?? [];
  if (Number(passed) > 0 && failed === "0") process.exitCode = 0;
}
