import type { Ending, ShellCommand } from "./interfaces.js";
import type { PrintedLine } from "./output-limit.js";
import { SimulatedProcess } from "./process.js";

/** A command that an operator runs on a host. It belongs to no unit, no fault strikes its calls, and its facts reach only its caller. */
export class ShellProcess extends SimulatedProcess {
  onFact: ShellCommand["onFact"] = () => {};
  isUnlimited = false;
  ignoresPause = false;

  override printLine(line: PrintedLine): void {
    if (this.isUnlimited) this.note("program.printed", { ...line });
    else super.printLine(line);
  }

  override note(kind: string, data: Readonly<Record<string, unknown>>): void {
    if (this.isAlive) this.onFact(kind, data);
  }

  override survives(): boolean {
    return true;
  }

  override end(ending: Ending): void {
    if (!this.isAlive) return;
    this.note("program.ended", ending);
    this.isAlive = false;
    // Its host knows nothing of it, and so must not hear of an exit.
    this.run.ended(this, { reason: "killed" });
  }
}
