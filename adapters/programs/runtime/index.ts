/**
 * Runs users' JavaScript programs as processes of simulated hosts. It replaces globals, so it is only loaded in the
 * programs' thread. During a turn of a process, time, chance, output and `process` are those of that process:
 *
 * ```ts
 * swap(os, "hostname", (process) => process.host);
 * ```
 *
 * A `Part` adds more, such as the network.
 */

export { NO_SITE, type Site, tellingFrames } from "./frames.js";
export { installRuntime } from "./install.js";
export type { Extension, Part, Process, ProgramRun } from "./interfaces.js";
export { print } from "./output.js";
export type { SimulatedProcess } from "./process.js";
export { serve } from "./serve.js";
export { guard, outside, swap, turn } from "./turn.js";
