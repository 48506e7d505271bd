#!/usr/bin/env node
import { quickCommand, scriptOf } from "./quick/commands.js";
import { startScript } from "./quick/start.js";

const quick = quickCommand(process.argv.slice(2));
if (quick === null || !startScript(new URL(`../${scriptOf(quick)}`, import.meta.url), quick)) {
  await (await import("./main.js")).main();
}
