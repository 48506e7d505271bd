#!/usr/bin/env node
import { QUICK_SCRIPT, quickCommand } from "./quick/commands.js";
import { startScript } from "./quick/start.js";

const quick = quickCommand(process.argv.slice(2));
if (quick === null || !startScript(new URL(`../${QUICK_SCRIPT}`, import.meta.url), quick)) {
  await (await import("./main.js")).main();
}
