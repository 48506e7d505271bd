/** Starts worker threads, and sets V8 up. It loads nothing of the simulator. */

export { limitYoungGeneration, tuneEngine } from "./flags.js";
export { startThread } from "./start.js";
export { keepCompiledCode } from "./warm.js";
