import { spawnSync } from "node:child_process";

const PROBE =
  "import sys, test.support.os_helper, test.test_fcntl; assert sys.version_info[:2] == (3, 11); print(sys.executable)";

/** The executable behind `python3`, which may be a script. Null unless it is the version of `tests.txt`, and has its tests. */
export function pythonWithTests(): string | null {
  const { status, stdout } = spawnSync("python3", ["-B", "-c", PROBE], { encoding: "utf8" });
  // Some tests print while they are imported.
  return status === 0 ? stdout.trim().replace(/^.*\n/s, "") : null;
}

/** Why CPython's tests cannot run here; null if they can. */
export const whyNoCpythonTests = (): string | null =>
  pythonWithTests() === null
    ? "python3 is not 3.11, or lacks its package `test` (libpython3.11-testsuite)"
    : null;
