#!/usr/bin/env node
import { quickCommand, scriptOf } from "./quick/commands.js";
import { startScript } from "./quick/start.js";

// An older Node would only name the first function that it lacks.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`error: Orrery needs Node 26 or newer, and this is ${process.version}`);
  process.exit(2);
}

const quick = quickCommand(process.argv.slice(2));
if (quick === null || !startScript(new URL(`../${scriptOf(quick)}`, import.meta.url), quick)) {
  await (await import("./main.js")).main();
}
