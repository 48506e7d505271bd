import { ALONE } from "./simulation.js";

const [name = "", file = ""] = process.argv.slice(2);
// Code that a benchmark doesn't use would count as its memory.
const work =
  ALONE[name] ??
  (await import("./plan.js")).PLANS[name] ??
  (await import("./replay.js")).REPLAYS[name];
if (work === undefined) throw new Error(`no such work: ${name}`);
await work(file);
