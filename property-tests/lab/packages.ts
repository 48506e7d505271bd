/** Turns the hosts of the lab into plain Debian hosts, and publishes packages for their real `apt-get`. */
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { labImage } from "./images.js";
import { labKill, labUp } from "./lab.js";
import { type LabHost, type LabSettings, labPaths } from "./settings.js";
import { place, run } from "./shell.js";

/** The options with which `apt-get` finds the repository. */
export const LAB_APT = "-o Dir::Etc::SourceList=/disk/sources.list -o APT::Sandbox::User=root";

/** Boots the hosts again without RAUC. Only `/var` outlasts a boot, so it gets the database of dpkg. */
export async function labPlain(settings: LabSettings, hosts: readonly LabHost[]): Promise<void> {
  const paths = labPaths(settings);
  for (const { name } of hosts) {
    await labKill(settings, name);
    const disk = join(paths.host(name), "disk");
    copyFileSync(labImage(settings, "12", "plain").slot, join(disk, "A.img"));
    place(disk, "A.left", "1000\n");
    run("cp", "-a", join(paths.root, "var/lib/dpkg"), join(disk, "var/lib"));
    for (const folder of ["lib/apt/lists", "cache/apt/archives"])
      mkdirSync(join(disk, "var", folder, "partial"), { recursive: true });
    place(disk, "sources.list", "deb [trusted=yes] file:/disk/repository ./\n");
  }
  await labUp(settings, hosts.length, () => {});
}

/** Publishes a version of the package `shop`, which has a script that runs after its installation, and perhaps a library. */
export function labPackage(
  settings: LabSettings,
  hosts: readonly LabHost[],
  version: string,
  postinst: string,
  hasLibrary = false,
): void {
  const control = `Package: shop\nVersion: ${version}\nArchitecture: all\nMaintainer: lab\nDescription: a test\n`;
  for (const { name } of hosts) {
    const folder = join(labPaths(settings).host(name), "disk/repository");
    place(folder, "source/DEBIAN/control", control);
    place(folder, "source/DEBIAN/postinst", `#!/bin/sh\n${postinst}\n`, 0o755);
    if (hasLibrary) {
      const libraries = join(folder, "source/usr/local/lib");
      mkdirSync(libraries, { recursive: true });
      run("gcc", "-shared", "-x", "c", "/dev/null", "-o", join(libraries, "libshop.so"));
    }
    run("dpkg-deb", "--build", join(folder, "source"), join(folder, "shop.deb"));
    const bytes = readFileSync(join(folder, "shop.deb"));
    const digest = createHash("sha256").update(bytes).digest("hex");
    const file = `Filename: ./shop.deb\nSize: ${bytes.length}\nSHA256: ${digest}\n`;
    place(folder, "Packages", control + file);
  }
}
