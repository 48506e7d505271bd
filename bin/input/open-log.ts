import {
  type LogReader,
  type LogStatus,
  logProblem,
  openLog,
} from "../../adapters/files/orlog/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { accept, refuse } from "../terminal/refuse.js";
import { wrongKind } from "./file-kind.js";

/** Opens a log file given by the user. If it isn't a log, ends the program with a message that names the file's type if known. */
export function openLogFile(path: string): LogReader {
  const opened = openLog(path);
  const other = opened.ok ? null : wrongKind(path, "log");
  return other === null ? accept(opened) : refuse([other]);
}

/** Ends the program if a log is damaged, and warns if it has no end record. To be called before any answer is given. */
export function checkLog(path: string, status: LogStatus | null): void {
  const problem = status === null ? null : logProblem(path, status);
  if (problem?.severity === "error") refuse([problem]);
  if (problem !== null) console.error(diagnosticText(problem));
}
