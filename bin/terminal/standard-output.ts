import { closeSync } from "node:fs";
import { isatty } from "node:tty";
import { type Diagnostic, formatDiagnostic } from "../../core/kernel/index.js";
import { releaseSignals } from "../../sim/cache/index.js";
import { EXIT } from "./exit.js";
import { Interruption, type OutputLoss } from "./interruption.js";

function lossOf({ code }: NodeJS.ErrnoException): OutputLoss {
  if (code === "EPIPE") return "closed-pipe";
  return code === "EIO" && process.stdout.isTTY ? "closed-terminal" : "unwritable";
}

/** Reports the error, and fails the program whenever it ends. */
function failFor({ message }: Error): void {
  const problem: Diagnostic = {
    code: "E_LOG_WRITE",
    severity: "error",
    position: { file: "standard output", line: 1, column: 1 },
    found: message,
    expected: "a file that can be written",
    advice: "Redirect it elsewhere.",
  };
  console.error(formatDiagnostic(problem));
  process.once("exit", () => {
    process.exitCode = EXIT.badInput;
  });
}

/** At its exit, Node restores the modes of its terminal, and aborts if that has hung up. It skips closed descriptors. */
function closeLostTerminalAtExit(): void {
  const descriptors = [0, 1, 2].filter((fd) => isatty(fd));
  process.once("exit", () => {
    for (const fd of descriptors) if (!isatty(fd)) closeSync(fd);
  });
}

async function endQuietly(): Promise<void> {
  await releaseSignals();
  // Servers listen for the signal themselves.
  if (process.listenerCount("SIGTERM") > 0) process.kill(process.pid, "SIGTERM");
  else process.exit();
}

/**
 * Decides how the program ends when its standard output fails. If the reader has gone (`head`, `less`), a command that
 * can be interrupted is asked to stop, and any other command exits with its usual code. If the output cannot be
 * written, as on a full disk, the program fails, but a driver finishes its hosts first.
 */
export function endWithOutput(): void {
  closeLostTerminalAtExit();
  let isStopping = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    // Each further write fails too.
    if (isStopping) return;
    const loss = lossOf(error);
    if (loss === "unwritable") failFor(error);
    isStopping = Interruption.loseOutput(loss);
    if (isStopping) return;
    if (loss !== "closed-pipe") process.exit(EXIT.badInput);
    void endQuietly();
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
