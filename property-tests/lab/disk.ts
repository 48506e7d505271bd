import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { BOOT_ATTEMPTS } from "./firmware.js";
import { type LabCluster, writeMember } from "./member.js";
import type { LabHost, LabSettings } from "./settings.js";
import { link, place } from "./shell.js";

/** Writes the disk of a new container: an image in slot A, an empty slot B, and the boot state. */
export function writeSlots(disk: string, image: string): void {
  place(disk, "B.img", "");
  copyFileSync(image, join(disk, "A.img"));
  place(disk, "primary", "A\n");
  // The first boot uses one attempt, and counts as good.
  place(disk, "A.left", `${BOOT_ATTEMPTS + 1}\n`);
  place(disk, "B.left", "0\n");
}

/** Writes what a host keeps across releases: `/var` with the journal, RAUC's data, and its etcd member. */
export function writeData(
  settings: LabSettings,
  disk: string,
  host: LabHost,
  cluster: LabCluster,
): void {
  for (const folder of ["rauc", "var/log/journal", "var/lib"]) {
    mkdirSync(join(disk, folder), { recursive: true });
  }
  link(disk, "var/run", "../run");
  writeMember(settings, disk, host, cluster);
}
