#!/usr/bin/env node
import { endWithOutput } from "./commands/output/standard.js";
import { runProgram } from "./commands/program.js";

endWithOutput();
await runProgram(process.argv.slice(2));
