#!/usr/bin/env node
import { runProgram } from "./commands/program.js";
import { endWithOutput } from "./terminal/standard-output.js";

endWithOutput();
await runProgram(process.argv.slice(2));
