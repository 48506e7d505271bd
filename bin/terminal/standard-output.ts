import { type Diagnostic, formatDiagnostic } from "../../core/kernel/index.js";
import { EXIT } from "./exit.js";

/**
 * Decides how the program ends when its standard output fails. If the reader has gone (`head`, `less`), a command that
 * runs until it is stopped gets SIGTERM, and any other command exits with its usual code. If the output cannot be
 * written, as on a full disk, the program fails.
 */
export function endWithOutput(): void {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") {
      const problem: Diagnostic = {
        code: "E_LOG_WRITE",
        severity: "error",
        position: { file: "standard output", line: 1, column: 1 },
        found: error.message,
        expected: "a file that can be written",
        advice: "Redirect it elsewhere.",
      };
      console.error(formatDiagnostic(problem));
      process.exit(EXIT.badInput);
    }
    if (process.listenerCount("SIGTERM") > 0) process.kill(process.pid, "SIGTERM");
    else process.exit();
  });
  // There is nowhere left to report it.
  process.stderr.on("error", () => {});
}

/**
 * Reports if standard output still works. A command that prints a lot in one go must check it, because the error event
 * only arrives after the command has returned.
 */
export function outputIsTaken(): boolean {
  return process.stdout.errored === null;
}
