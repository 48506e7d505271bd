/**
 * Log files: writing them so that they survive crashes, and reading them. docs/reference/log-format.md describes the format.
 *
 *     const created = LogWriter.create("run.orlog", runHeader(origin));
 *     if (!created.ok) throw new Error(created.diagnostics.map(formatDiagnostic).join("\n"));
 *     created.value.write(record); // null, or what is wrong
 *     created.value.close();
 *
 *     const opened = openLog("run.orlog");
 *     if (opened.ok) for (const record of opened.value.records()) console.log(record.kind);
 *
 * `writeIndex` and `IndexedPart` keep what was computed from a large log in a file beside it.
 * `LogReader.verify` says whether a log is complete, cut short or damaged.
 */
export { LogChanged } from "./block-reader.js";
export { describeProgram, isSameBuild, thisProgram } from "./build.js";
export { removeIndex } from "./index-file.js";
export { IndexedPart, writeIndex } from "./indexed-log.js";
export { LOCKED, lockFile } from "./lock.js";
export { followLinks, startOfFile } from "./paths.js";
export {
  type FilePlace,
  LogReader,
  type LogStatus,
  logProblem,
  openLog,
  openLogBytes,
} from "./reader.js";
export { type LogSink, syncFolder } from "./sink.js";
export { checkNoWriter, writeProblem } from "./write-problem.js";
export { LogWriter } from "./writer.js";
