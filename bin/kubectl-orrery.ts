#!/usr/bin/env node
import { pluginProgram } from "./kubectl/plugin.js";
import { endWithOutput } from "./terminal/standard-output.js";

endWithOutput();
await pluginProgram().parseAsync();
