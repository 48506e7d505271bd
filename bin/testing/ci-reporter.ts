import { appendFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

/** A file in which no test has run counts as skipped. */
function outcomeOf(file: TestModule): string {
  if (file.state() === "failed") return "failed";
  return [...file.children.allTests("passed")].length > 0 ? "passed" : "skipped";
}

/** Adds a line with the name, outcome and seconds of each test file to the results of `.ci/run`. */
export default class CiReporter implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    const { duration, collectDuration } = file.diagnostic();
    const seconds = ((duration + collectDuration) / 1_000).toFixed(1);
    const line = `${file.relativeModuleId} ${outcomeOf(file)} ${seconds}\n`;
    appendFileSync(process.env.ORRERY_CI_RESULTS ?? "/dev/stdout", line);
  }
}
