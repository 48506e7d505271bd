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

/** The reason why no lab can run on this machine; null if one can. */
export function whyNoLab(): string | null {
  if (process.platform !== "linux") return "the lab needs Linux";
  if (process.getuid?.() !== 0)
    return "the lab needs root, because it creates a bridge and boots containers";
  const missing = Object.keys(TOOLS).filter((tool) => !hasProgram(tool));
  if (missing.length === 0) return null;
  const packages = [...new Set(missing.map((tool) => TOOLS[tool]))].join(" ");
  return `the lab needs ${missing.join(", ")}: apt-get install ${packages}`;
}
