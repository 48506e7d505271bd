/** Unpacks packages of a newer Debian than the machine has, from the machine's own mirror. Nothing is installed. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The first release with a Linux that can trap the counter of arm64, and with a Docker that has containerd's image store. */
export const SUITE = "trixie";
const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";

export const output = (program: string, words: readonly string[], cwd?: string): string =>
  execFileSync(program, words, { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });

/** The server from which this machine gets its own packages of Debian. */
function mirror(): string {
  const words = ["indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"];
  const [found] = output("apt-get", words).split("\n");
  if (!found) throw new Error("apt knows no mirror of Debian. Run apt-get update first.");
  return found;
}

/** Returns the options with which apt works for that release, and only in this folder. */
export function aptIn(folder: string, architecture: string): string[] {
  for (const part of ["lists", "cache/archives"])
    mkdirSync(join(folder, part, "partial"), { recursive: true });
  writeFileSync(join(folder, "status"), "");
  writeFileSync(
    join(folder, "sources.list"),
    `deb [signed-by=${KEYRING}] ${mirror()} ${SUITE} main\n`,
  );
  const settings = {
    "APT::Architecture": architecture,
    "APT::Architectures": architecture,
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

export function unpackAll(folder: string, into: string): void {
  for (const name of readdirSync(folder).filter((each) => each.endsWith(".deb")))
    output("dpkg", ["-x", join(folder, name), into]);
}
