import { basename } from "node:path";
import { BUILT } from "../../go/index.js";
import { runsGoTests } from "../../scenario/index.js";
import type { Part, Process, SimulatedProcess } from "../runtime/index.js";
import { startGo } from "./process.js";
import { loadProgram } from "./program.js";
import { TestSuite } from "./tests.js";

/** For each process of the thread's run, the function that frees its memory. */
const running = new Map<Process, () => void>();

let suite: TestSuite | null = null;

function release(process: Process): void {
  running.get(process)?.();
  running.delete(process);
}

export const go: Part = {
  begin(run) {
    suite = runsGoTests(run.simulation.scenario) ? new TestSuite(run) : null;
    for (const process of running.keys()) release(process);
    // This part follows that of files, which still reads the mappings of an ended process.
    return { ended: release, fact: (record) => suite?.fact(record) };
  },
  engine: {
    runs: (path) => basename(path) === BUILT.manifest,
    start(process: SimulatedProcess) {
      const program = loadProgram(process.path);
      if (suite?.isOver) process.end({ reason: "exit", code: 0 });
      process.enter(() => running.set(process, startGo(process, program, suite)));
    },
    isJavaScript: false,
    // WebAssembly is slower than native code, and is compiled within the turns.
    patience: 5,
  },
};
