import { runProgram } from "./commands/program.js";
import { endWithOutput } from "./terminal/standard-output.js";

/** Runs the command that the process was started with. */
export function main(): Promise<void> {
  endWithOutput();
  return runProgram(process.argv.slice(2));
}
