import { basename } from "node:path";
import { BUILT } from "../../../../sim/go/index.js";
import type { Part, SimulatedProcess } from "../runtime/index.js";
import { startGo } from "./process.js";
import { loadProgram } from "./program.js";

export const go: Part = {
  start(process: SimulatedProcess) {
    if (basename(process.path) !== BUILT.manifest) return false;
    const program = loadProgram(process.path);
    // WebAssembly is slower than native code, and is compiled within the turns.
    process.patience = 5;
    process.hasGlobals = false;
    process.enter(() => startGo(process, program));
    return true;
  },
};
