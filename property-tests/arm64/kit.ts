/** The parts of the guest that are downloaded once: Linux, Node and the servers. Nothing is installed on this machine. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cacheRoot, sha256 } from "../../sim/cache/index.js";

/** The first release of Debian with Node 20, and with Linux 6.12, which can trap the CPU's counter. */
const SUITE = "trixie";
const PACKAGES = "nodejs redis-server python3-minimal busybox-static dash coreutils grep".split(
  " ",
);
const KERNEL_PACKAGE = "linux-image-cloud-arm64";
const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";

export interface Kit {
  readonly kernel: string;
  /** An archive of cpio. */
  readonly system: string;
}

export const output = (program: string, words: readonly string[], cwd?: string): string =>
  execFileSync(program, words, { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });

/** Writes all below a folder in the format of an initial RAM disk. */
export function archive(folder: string, file: string): void {
  output("sh", ["-c", 'find . | cpio --quiet -o -H newc -R 0:0 >"$0"', file], folder);
}

/** The server from which this machine gets its own packages of Debian. */
function mirror(): string {
  const words = ["indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"];
  const [found] = output("apt-get", words).split("\n");
  if (!found) throw new Error("apt knows no mirror of Debian. Run apt-get update first.");
  return found;
}

/** Returns the options with which apt works for arm64, and only in this folder. */
function aptIn(folder: string): string[] {
  for (const part of ["lists", "cache/archives"])
    mkdirSync(join(folder, part, "partial"), { recursive: true });
  writeFileSync(join(folder, "status"), "");
  writeFileSync(
    join(folder, "sources.list"),
    `deb [signed-by=${KEYRING}] ${mirror()} ${SUITE} main\n`,
  );
  const settings = {
    "APT::Architecture": "arm64",
    "APT::Architectures": "arm64",
    "APT::Sandbox::User": "root",
    "Dir::State::lists": join(folder, "lists"),
    "Dir::State::status": join(folder, "status"),
    "Dir::Cache": join(folder, "cache"),
    "Dir::Etc::sourcelist": join(folder, "sources.list"),
    "Dir::Etc::sourceparts": "-",
    quiet: "2",
  };
  return Object.entries(settings).flatMap(([name, value]) => ["-o", `${name}=${value}`]);
}

function unpackAll(folder: string, into: string): void {
  for (const name of readdirSync(folder).filter((each) => each.endsWith(".deb")))
    output("dpkg", ["-x", join(folder, name), into]);
}

function build(work: string, kit: Kit): void {
  const apt = aptIn(join(work, "apt"));
  output("apt-get", [...apt, "update"]);
  output("apt-get", [
    ...apt,
    "install",
    "--download-only",
    "--yes",
    "--no-install-recommends",
    ...PACKAGES,
  ]);
  const [root, ofKernel] = [join(work, "root"), join(work, "kernel")];
  unpackAll(join(work, "apt/cache/archives"), root);
  rmSync(join(root, "usr/share/doc"), { recursive: true });
  rmSync(join(root, "usr/share/locale"), { recursive: true });

  const [, image = ""] =
    /Depends: (\S+)/.exec(output("apt-cache", [...apt, "depends", KERNEL_PACKAGE])) ?? [];
  mkdirSync(ofKernel);
  output("apt-get", [...apt, "download", image], ofKernel);
  unpackAll(ofKernel, ofKernel);
  renameSync(join(ofKernel, "boot", image.replace("linux-image", "vmlinuz")), kit.kernel);
  const modules = join(ofKernel, "usr/lib/modules", image.replace("linux-image-", ""));
  renameSync(join(modules, "kernel/drivers/block/loop.ko.xz"), join(root, "loop.ko.xz"));
  // The archive comes last and whole, because it marks the kit as complete.
  archive(root, join(work, "system.cpio"));
  renameSync(join(work, "system.cpio"), kit.system);
}

export function ensureKit(): Kit {
  const folder = join(cacheRoot(), "arm64", sha256(`${SUITE} ${PACKAGES}`).slice(0, 12));
  const kit = { kernel: join(folder, "vmlinuz"), system: join(folder, "system.cpio") };
  if (existsSync(kit.system)) return kit;
  const work = join(folder, "work");
  rmSync(work, { recursive: true, force: true });
  build(work, kit);
  rmSync(work, { recursive: true });
  return kit;
}
