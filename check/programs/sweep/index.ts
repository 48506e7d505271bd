export { sweepRunsMax, sweepsToEnd } from "./extent.js";
export { mayBatch } from "./group.js";
export { faultsFor, kindsFor, SWEPT_KINDS, type Sweep, type SweptKind } from "./points.js";
export { needsSweep, runSweep, type SweepFailure, type SweepResult } from "./sweep.js";
export { whyNoSweep } from "./targets.js";
