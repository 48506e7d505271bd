/** Makes a job of each test file. */
import type { Plugin } from "vitest/config";
import type { Reporter, SerializedError, TestModule } from "vitest/node";
import { isLate, reportResult } from "./results.js";

/** Replaces a file that would begin too late, so that not even its hooks start a server. */
export const skipLateFiles: Plugin = {
  name: "skip-late-files",
  enforce: "pre",
  load: (id) =>
    /\.test\.tsx?$/.test(id) && isLate()
      ? 'import { test } from "vitest"; test.skip("no time was left", () => {});'
      : null,
};

function report(file: TestModule, outcome: "passed" | "failed"): void {
  const { duration, collectDuration } = file.diagnostic();
  reportResult(file.relativeModuleId, outcome, (duration + collectDuration) / 1_000);
}

/** A file in which no test has run gets no result, and so counts as left out. */
export default class JobReporter implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    if (file.state() === "failed") report(file, "failed");
    else if ([...file.children.allTests("passed")].length > 0) report(file, "passed");
  }

  /** An error outside of any test takes back the pass of its file, or of all files if Vitest cannot name one. */
  onTestRunEnd(files: readonly TestModule[], errors: readonly SerializedError[]): void {
    for (const file of files)
      if (errors.some(({ VITEST_TEST_PATH: path = file.moduleId }) => path === file.moduleId))
        report(file, "failed");
  }
}
