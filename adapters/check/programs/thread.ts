import { workerData } from "node:worker_threads";
import type { ProgramThreadData } from "../../../sim/simulation/index.js";
import { installRuntime, serve } from "./runtime/index.js";

// The thread in which users' programs run. Libraries keep the globals that they find, so these are replaced first.
installRuntime();
const { PARTS } = await import("./parts.js");
serve(workerData as ProgramThreadData, PARTS);
