/**
 * Hosts that boot deployments of the real ostree, which Orrery has no backend for. A deployment is a layer above the shared
 * root, so ostree doesn't know which one is booted.
 */
import { appendFileSync, copyFileSync, existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { type LabDefect, labImage } from "./images.js";
import { labKill, labUp } from "./lab.js";
import { type LabHost, type LabSettings, labPaths } from "./settings.js";
import { hasProgram, LabError, place, run } from "./shell.js";

/** Otherwise ostree makes each deployment immutable, and the lab could not remove it. */
const MUTABLE = "OSTREE_SYSROOT_DEBUG=mutable-deployments";

/** As a boot loader and ostree's initramfs do: takes the entry with the highest version, and the tree that it names. */
const LOADER = `sysroot=$(dirname "$0")/sysroot
entry=$(grep -H ^version "$sysroot"/boot/loader/entries/*.conf | sort -k2 -n | tail -n 1 | cut -d: -f1)
cp -a "$sysroot$(sed -n 's/^options.*ostree=\\([^ ]*\\).*/\\1/p' "$entry")/." "$1"
`;

const ostree = (...words: readonly string[]) => run("env", MUTABLE, "ostree", ...words);

const diskOf = (settings: LabSettings, { name }: LabHost) =>
  join(labPaths(settings).host(name), "disk");

/** Commits a release as `os/VERSION` to the remote `updates` of each host. */
export function labOstreeRelease(
  settings: LabSettings,
  hosts: readonly LabHost[],
  version: string,
  defect: LabDefect = "none",
): void {
  const { slot } = labImage(settings, version, defect);
  const tree = `${slot}.tree`;
  run("unsquashfs", "-quiet", "-no-progress", "-dest", tree, slot);
  place(tree, "usr/bin/rauc", "");
  place(tree, "usr/bin/ostree", '#!/bin/sh\nexec /disk/ostree/run "$@"\n', 0o755);
  renameSync(join(tree, "etc"), join(tree, "usr/etc"));
  // ostree deploys no tree without a kernel.
  place(tree, `usr/lib/modules/${version}/vmlinuz`, version);
  for (const host of hosts) {
    const repo = `--repo=${join(diskOf(settings, host), "updates")}`;
    ostree("init", repo, "--mode=archive");
    ostree(
      "commit",
      repo,
      `--branch=os/${version}`,
      `--add-metadata-string=version=${version}`,
      tree,
    );
  }
}

/** Installs the hosts again, with version 1 as their only deployment. Hosts that boot by ostree already are left alone. */
export async function labOstree(settings: LabSettings, hosts: readonly LabHost[]): Promise<void> {
  if (!hasProgram("ostree")) throw new LabError("these hosts need ostree: apt-get install ostree");
  const fresh = hosts.filter((host) => !existsSync(join(diskOf(settings, host), "loader")));
  if (fresh.length === 0) return;
  labOstreeRelease(settings, fresh, "1");
  for (const host of fresh) {
    await labKill(settings, host.name);
    const disk = diskOf(settings, host);
    const sysroot = join(disk, "sysroot");
    rmSync(sysroot, { recursive: true, force: true });
    mkdirSync(sysroot);
    ostree("admin", "init-fs", sysroot);
    ostree("admin", "os-init", `--sysroot=${sysroot}`, "lab");
    appendFileSync(
      join(sysroot, "ostree/repo/config"),
      '[remote "updates"]\nurl=file:///disk/updates\ngpg-verify=false\n',
    );
    ostree(
      "pull-local",
      `--repo=${sysroot}/ostree/repo`,
      "--remote=updates",
      join(disk, "updates"),
      "os/1",
    );
    ostree("admin", "deploy", `--sysroot=${sysroot}`, "--os=lab", "updates:os/1");
    copyProgram(join(disk, "ostree"));
    place(disk, "loader", LOADER);
    // The firmware counts attempts, and ostree marks no boot good.
    for (const slot of ["A", "B"]) place(disk, `${slot}.left`, "1000\n");
  }
  await labUp(settings, hosts.length, () => {});
}

/** Copies this machine's ostree with its libraries, because the shared root has none. */
function copyProgram(folder: string): void {
  const program = run("sh", "-c", "command -v ostree").trim();
  const libraries = run("ldd", program).match(/\/\S+/g) ?? [];
  const loader = basename(libraries.find((path) => /\/ld-/.test(path)) ?? "");
  const start = `exec /disk/ostree/${loader} --library-path /disk/ostree /disk/ostree/ostree "$@"`;
  const paths = "OSTREE_SYSROOT=/disk/sysroot OSTREE_REPO=/disk/sysroot/ostree/repo";
  place(folder, "run", `#!/bin/sh\nexport ${MUTABLE} ${paths}\n${start}\n`, 0o755);
  for (const path of [program, ...libraries]) copyFileSync(path, join(folder, basename(path)));
}
