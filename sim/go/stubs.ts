import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Package } from "./toolchain.js";

/** The calls on which data depends, in groups that can stand in for each other. */
const VITAL = [
  /\.(?:Sync|Fsync|Fdatasync|Msync)\(|\b(?:O_D?SYNC|SYS_(?:F|FDATA|M)SYNC)\b/,
  /\.(?:Flock|FcntlFlock)\(/,
  /\.Mmap\(/,
];

/**
 * Whether a dependency would be built from files that exist only to compile: those for a browser, or those for other systems that
 * lack a sync, a lock or a mapping.
 *
 * @param portable - the same package for WebAssembly
 */
export function hasStub(
  { Module, Dir = "", GoFiles = [] }: Package,
  portable: Package | undefined,
): boolean {
  if (Module === undefined || portable?.GoFiles === undefined) return false;
  const stubs = portable.GoFiles.filter((name) => !GoFiles.includes(name));
  const real = GoFiles.filter((name) => !portable.GoFiles?.includes(name));
  const textOf = (names: readonly string[]): string =>
    names.map((name) => readFileSync(join(Dir, name), "utf8")).join("\n");
  const [ofStubs, ofLinux] = [textOf(stubs), textOf(real)];
  return (
    stubs.some((name) => /_(?:js|wasm)\.go$/.test(name)) ||
    /^\/\/(?:go:| \+)build .*(?<!!)\b(?:js|wasm)\b/m.test(ofStubs) ||
    VITAL.some((call) => call.test(ofLinux) && !call.test(ofStubs))
  );
}
