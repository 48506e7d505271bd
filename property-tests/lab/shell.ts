import { spawnSync } from "node:child_process";
import { accessSync, constants, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

/** An error that the user can fix. It is printed without a stack trace. */
export class LabError extends Error {}

/** Runs a program and returns its standard output. @throws LabError with its error output if it fails */
export function run(program: string, ...args: readonly string[]): string {
  const done = spawnSync(program, args, { encoding: "utf8", maxBuffer: 1 << 26 });
  if (done.error !== undefined) throw new LabError(`cannot run ${program}: ${done.error.message}`);
  if (done.status !== 0) {
    const said = (done.stderr || done.stdout).trim().split("\n").slice(-5).join("\n");
    throw new LabError(
      `${program} ${args.join(" ")} failed (${done.status ?? done.signal}): ${said}`,
    );
  }
  return done.stdout;
}

/** Runs a script of `sh`, whose arguments need no quoting. */
export function shell(script: string, ...words: readonly string[]): string {
  return run("sh", "-ec", script, "sh", ...words);
}

/** True if this network namespace has the link. After `unshare -n`, `/sys/class/net` still shows the outer one. */
export function hasLink(name: string): boolean {
  return spawnSync("ip", ["link", "show", "dev", name]).status === 0;
}

/** Writes a file below a root folder, and creates its folders. */
export function place(root: string, path: string, text: string, mode = 0o644): void {
  const target = join(root, path);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, text, { mode });
}

/** Creates or replaces a symbolic link below a root folder. */
export function link(root: string, path: string, to: string): void {
  const target = join(root, path);
  mkdirSync(dirname(target), { recursive: true });
  rmSync(target, { force: true });
  symlinkSync(to, target);
}

/**
 * True if a program is installed. Also looks in the sbin folders, which are missing in the PATH of some
 * users.
 */
export function hasProgram(name: string): boolean {
  const folders = (process.env.PATH ?? "").split(delimiter);
  return [...folders, "/usr/sbin", "/sbin"].some((folder) => {
    try {
      accessSync(join(folder, name), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

const TOOLS: Readonly<Record<string, string>> = {
  debootstrap: "debootstrap",
  "systemd-nspawn": "systemd-container",
  ip: "iproute2",
  ssh: "openssh-client",
  "ssh-keygen": "openssh-client",
  openssl: "openssl",
  rauc: "rauc",
  mksquashfs: "squashfs-tools",
};

const VM_TOOLS: typeof TOOLS = {
  ...TOOLS,
  "qemu-system-x86_64": "qemu-system-x86",
  sfdisk: "fdisk",
  "mkfs.ext4": "e2fsprogs",
};

/** The reason why no lab can run on this machine; null if one can. */
export function whyNoLab(): string | null {
  return whyNotWith(TOOLS);
}

/** The reason why the lab cannot have a virtual machine here; null if it can. */
export function whyNoVm(): string | null {
  if (process.arch !== "x64") return "the lab's virtual machine needs an x86-64 machine";
  return whyNotWith(VM_TOOLS);
}

function whyNotWith(tools: typeof TOOLS): string | null {
  if (process.platform !== "linux") return "the lab needs Linux";
  if (process.getuid?.() !== 0)
    return "the lab needs root, because it creates a bridge and boots containers";
  const missing = Object.keys(tools).filter((tool) => !hasProgram(tool));
  if (missing.length === 0) return null;
  const packages = [...new Set(missing.map((tool) => tools[tool]))].join(" ");
  return `the lab needs ${missing.join(", ")}: apt-get install ${packages}`;
}
