import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";

/** Says in a line why no small disk can be had, or null. */
export function whyNoSmallDisk(path: string): string | null {
  mkdirSync(path);
  try {
    execFileSync("unshare", ["--mount", "mount", "-t", "tmpfs", "tmpfs", path], { stdio: "pipe" });
    return null;
  } catch {
    return "mounting a small disk is not permitted here";
  }
}
