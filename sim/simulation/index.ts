/**
 * The simulator: an event queue with simulated time that steps the hosts and performs their effects.
 *
 * ```ts
 * const simulation = new Simulation({ scenario, seed: 1, plan: drawFaultPlan(scenario, 1) });
 * while (simulation.advance(simulation.at + 1_000_000)) console.log(simulation.hosts[0]?.power);
 * console.log(simulation.finish().verdict);
 * ```
 *
 * A `RunObserver` receives the records of the run. `intervene` adds external requests, faults and actions
 * while it runs, and the log contains them.
 */

export { peersOf } from "./daemons.js";
export { Journal } from "./journal.js";
export { allowsLockstep } from "./lockstep.js";
export { NO_ETCD } from "./no-etcd.js";
export { latestEndOf, prolongationMaxOf } from "./overtime.js";
export { loadPlugins, pluginsOf, withPlugins } from "./plugins.js";
export { EngineError, SharedActs } from "./program-acts.js";
export {
  IO_AT_LOAD,
  isBeyondSimulation,
  type ProgramAct,
  type ProgramInvariant,
  type ProgramReply,
  type ProgramRequest,
  type ProgramSetup,
  type ProgramThreadData,
  REFUSED,
  SHARED,
  type TimedAct,
  UNCALLED_EXPORT,
} from "./program-protocol.js";
export {
  adoptProgramThread,
  type HandedThread,
  handOverProgramThread,
  programThread,
  SHARED_SLOT,
  ThreadSlot,
} from "./program-thread.js";
export { pathsOf, programFilesOf } from "./programs.js";
export { reseed } from "./reseed.js";
export {
  type Intervention,
  interventionFromJson,
  type Run,
  type RunObserver,
  type RunSummary,
  type SimulationOptions,
} from "./run.js";
export { isFaultOfTest, Script } from "./script.js";
export { Simulation } from "./simulation.js";
export { StormWatch } from "./storm.js";
export { strideOf } from "./stride.js";
export { importUserModule } from "./user-module.js";
export {
  type Arrival,
  CONTAINER_VIEW,
  type Reach,
  type Shown,
  type TerminalSize,
  TIME_FILE,
  type VisitProgress,
  type VisitStep,
} from "./visit-protocol.js";
