#!/usr/bin/env node
import { plainWords } from "./kubectl/flags.js";
import { pluginProgram } from "./kubectl/plugin.js";
import { endWithOutput } from "./terminal/standard-output.js";

endWithOutput();
const program = pluginProgram();
await program.parseAsync(plainWords(program, process.argv.slice(2)), { from: "user" });
