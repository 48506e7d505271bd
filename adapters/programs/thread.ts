/**
 * The runtime of users' programs, and the entry of its thread. It runs unchanged programs as processes of simulated hosts.
 * `node`, `go` and `native` are the engines. They share `runtime`, `files`, `net`, `linux` and `client`.
 * No other folder imports it, because it replaces globals.
 */
import { workerData } from "node:worker_threads";
import type { ProgramThreadData } from "../../sim/simulation/index.js";
import { installRuntime } from "./node/process/index.js";
import { serve } from "./serve.js";

// Libraries keep the globals that they find, so these are replaced first.
installRuntime();
const { PARTS } = await import("./parts.js");
serve(workerData as ProgramThreadData, PARTS);
