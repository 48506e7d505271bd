import { mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { LogWriter } from "../../adapters/files/orlog/index.js";
import { formatDiagnostic } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import {
  earlierFailureIn,
  evidenceOf,
  FAILURE_LOG,
  headerOf,
  recordFailure,
  removeFailure,
  saveDisks,
  saveTrace,
} from "../report/index.js";
import type { PropertyFailure } from "./check.js";

const folderOf = (out: string | URL): string =>
  typeof out === "string" ? out : fileURLToPath(out);

/** Removes a failure that an earlier run of the tests has left. One of this run belongs to another test with the same folder. */
export function removeOldLog(out: string | URL): void {
  const folder = folderOf(out);
  const paths = earlierFailureIn(folder);
  const [log] = paths;
  if (
    log === undefined ||
    (statSync(log, { throwIfNoEntry: false })?.mtimeMs ?? 0) > performance.timeOrigin
  )
    return;
  const problem = removeFailure(folder, paths);
  if (problem !== null) console.warn(`warning: ${problem}`);
}

/** Writes the log of a failure into a folder, and returns lines for its message. It never throws, which would hide the failure. */
export function saveLog(out: string | URL, checked: Scenario, failure: PropertyFailure): string[] {
  const { scenario = checked } = failure;
  try {
    const folder = folderOf(out);
    const path = join(folder, FAILURE_LOG);
    mkdirSync(folder, { recursive: true });
    removeFailure(
      folder,
      earlierFailureIn(folder).filter((old) => old !== path),
    );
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
