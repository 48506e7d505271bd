/**
 * The entry of the thread in which users' programs run. It joins the simulated Linux of `sim/programs` with the client and with
 * etcd's servers, which `sim` cannot import. `sim/simulation/program-thread.ts` starts it by its path, and nothing imports it,
 * because it replaces globals.
 */
import { workerData } from "node:worker_threads";
import { installRuntime } from "../../sim/programs/node/process/index.js";
import { serve } from "../../sim/programs/serve.js";
import type { ProgramThreadData } from "../../sim/simulation/index.js";
import { keepCompiledCode } from "../../sim/threads/index.js";

// Libraries keep the globals that they find, so these are replaced first.
installRuntime();
const { PARTS } = await import("./parts.js");
keepCompiledCode();
serve(workerData as ProgramThreadData, PARTS);
