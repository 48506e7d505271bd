/**
 * The runtime of users' programs, and the entry of its thread. It runs unchanged JavaScript and Go as processes of simulated hosts:
 * `runtime` gives them turns, time and chance, and `parts.ts` lists the rest. No other folder imports it, because it replaces globals.
 */
import { workerData } from "node:worker_threads";
import type { ProgramThreadData } from "../../sim/simulation/index.js";
import { installRuntime, serve } from "./runtime/index.js";

// Libraries keep the globals that they find, so these are replaced first.
installRuntime();
const { PARTS } = await import("./parts.js");
serve(workerData as ProgramThreadData, PARTS);
