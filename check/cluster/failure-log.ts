import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { LogWriter } from "../../adapters/files/orlog/index.js";
import { formatDiagnostic } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { evidenceOf, headerOf, recordFailure, saveDisks, saveTrace } from "../report/index.js";
import type { PropertyFailure } from "./check.js";

/** Writes the log of a failure into a folder, and returns lines for its message. It never throws, which would hide the failure. */
export function saveLog(out: string | URL, checked: Scenario, failure: PropertyFailure): string[] {
  const { scenario = checked } = failure;
  try {
    const folder = typeof out === "string" ? out : fileURLToPath(out);
    const path = join(folder, "failure.orlog");
    mkdirSync(folder, { recursive: true });
    writeLog(path, scenario, failure);
    const { seed, plan, broken } = failure;
    const origin = { scenario, seed, plan };
    const evidence = evidenceOf(origin, broken);
    const files =
      evidence === null
        ? []
        : [...saveTrace(folder, origin, evidence), ...saveDisks(folder, scenario, evidence.disks)];
    return ["Replay it:", `  npx orrery replay ${quoteWord(path)}`, ...files];
  } catch (error) {
    return [
      `The log could not be written to ${out}: ${error instanceof Error ? error.message : error}`,
    ];
  }
}

function writeLog(path: string, scenario: Scenario, failure: PropertyFailure): void {
  const { seed, plan, broken } = failure;
  const origin = { scenario, seed, plan };
  // A test runs again and again, so its latest log replaces the one before.
  const log = LogWriter.create(path, headerOf(origin, broken), { overwrite: true, sync: "close" });
  if (!log.ok) throw new Error(log.diagnostics.map(formatDiagnostic).join("\n"));
  try {
    recordFailure(origin, broken, (record) => void log.value.write(record));
    const problem = log.value.sync();
    if (problem !== null) throw new Error(formatDiagnostic(problem));
  } finally {
    log.value.close();
  }
}
