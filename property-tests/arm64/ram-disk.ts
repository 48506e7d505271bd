/** Adds this checkout to the kit: its build, and the test programs, which are compiled outside because the guest is slow. */

import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  copyFileSync,
  cpSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
} from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { COMPARED_PROGRAMS } from "../../sim/programs/native/testing/compared.js";
import { output } from "../testing/debian.js";
import { archive, type Kit } from "./kit.js";

const CHECKOUT = fileURLToPath(new URL("../..", import.meta.url));
const GUEST = join(CHECKOUT, "property-tests/arm64/guest");
const KOFFI = "@koromix/koffi-linux-arm64";
/** As distributions build: with signed return addresses, which Orrery must make repeat. */
const CC = ["-w", "-pthread", "-mbranch-protection=standard"];

function addOrrery(into: string): void {
  const needed = output("npm", ["ls", "--omit=dev", "--all", "--parseable"], CHECKOUT)
    .trim()
    .split("\n");
  const parts = needed.slice(1).map((path) => relative(CHECKOUT, path));
  for (const part of ["package.json", "dist", ...parts])
    cpSync(join(CHECKOUT, part), join(into, part), {
      recursive: true,
      filter: (path) => !/\.(?:map|d\.ts)$/.test(path),
    });
  const { optionalDependencies } = JSON.parse(readFileSync(join(into, "package.json"), "utf8"));
  const packed = output(
    "npm",
    ["pack", "--silent", `${KOFFI}@${optionalDependencies[KOFFI]}`],
    into,
  );
  const folder = join(into, "node_modules", KOFFI);
  mkdirSync(folder, { recursive: true });
  output("tar", ["-xzf", packed.trim(), "--strip-components=1", "-C", folder], into);
}

function addPrograms(into: string): void {
  const compile = (source: string, target: string, options: readonly string[]): string =>
    output("aarch64-linux-gnu-gcc", [...CC, "-o", join(into, target), source, ...options], into);
  cpSync(GUEST, into, { recursive: true });
  mkdirSync(join(into, "compared"));
  for (const words of COMPARED_PROGRAMS) {
    const [name = "", ...options] = words.split(" ");
    const source = join(CHECKOUT, "sim/programs/native/testing", `${name}.c`);
    compile(source, `compared/${words.replaceAll(" ", "")}`, options);
  }
  for (const name of ["addresses", "confine"])
    compile(join(CHECKOUT, "sim/programs/native/testing", `${name}.c`), name, []);
  compile("chance.c", "chance", []);
  compile("spins.c", "spins", ["-no-pie"]);
  compile("stack.c", "stack", ["-g", "-O2"]);
  const env = { ...process.env, GOOS: "linux", GOARCH: "arm64", CGO_ENABLED: "0" };
  execFileSync("go", ["build", "-o", "server", "server.go"], { cwd: into, env });
}

/** Returns the file. Linux unpacks archives that follow each other. */
export function writeRamDisk(kit: Kit, folder: string): string {
  const [root, added, ramDisk] = ["root", "added.cpio", "initrd"].map((name) =>
    join(folder, name),
  ) as [string, string, string];
  addOrrery(join(root, "orrery"));
  addPrograms(join(root, "tests"));
  copyFileSync(join(GUEST, "init"), join(root, "init"));
  for (const name of ["bin", "lib", "sbin"]) symlinkSync(`usr/${name}`, join(root, name));
  // The simulated disk follows ext4, from which the files of a RAM disk differ in their holes.
  output("mkfs.ext4", ["-q", "-b", "4096", join(root, "ext4.img"), "96M"]);
  archive(root, added);
  copyFileSync(kit.system, ramDisk);
  appendFileSync(ramDisk, readFileSync(added));
  return ramDisk;
}
