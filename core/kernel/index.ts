/**
 * The kernel: what every machine is made of, and how one is run.
 *
 * A machine is a pure, deterministic reducer. It takes a stimulus, changes its state, and reports
 * facts (what happened) and effects (what its world should do). It has no clock, randomness or I/O.
 *
 *     const counter: Machine<null, { count: number }, "tick", { kind: "counted"; count: number }, never> = {
 *       name: "counter",
 *       create: () => ({ count: 0 }),
 *       step(state, _stimulus, _now, out) {
 *         state.count++;
 *         out.facts.push({ kind: "counted", count: state.count });
 *       },
 *     };
 *     const state = counter.create(null);
 *     const { facts } = stepInPlace(counter, state, "tick", 0); // [{ kind: "counted", count: 1 }]
 *
 * Read `machine.ts` first, then `run.ts`. The other files are what machines and their worlds share:
 * units of time (`units.ts`), timers (`timer.ts`), seeded randomness (`generator.ts`), hashes of
 * states (`hash.ts`), the log's text format (`log.ts`) and messages about bad input (`diagnostic.ts`).
 */
export { alwaysByReference, byReference } from "./by-reference.js";
export {
  DIAGNOSTIC_CODES,
  type Diagnostic,
  type DiagnosticCode,
  formatDiagnostic,
  type Parsed,
  type Position,
} from "./diagnostic.js";
export {
  chance,
  createGenerator,
  type Generator,
  mix32,
  nextBelow,
  nextBetween,
  nextUint32,
  permutation,
  pick,
} from "./generator.js";
export { globMatches, nameMatches } from "./glob.js";
export {
  createHash,
  type Hash,
  hashHex,
  hashNumber,
  hashState,
  hashText,
  hashWord,
} from "./hash.js";
export { parseJson } from "./json.js";
export {
  isTornLine,
  LOG_VERSION,
  type LogCause,
  type LogCreator,
  LogDecoder,
  LogEncoder,
  type LogHeader,
  type LogPlace,
  type LogRecord,
  type RecordType,
  sumOfLine,
} from "./log.js";
export type { Machine, Out, Outcome, Sink } from "./machine.js";
export { ascending, countWhile } from "./order.js";
export { interned, remembered } from "./remembered.js";
export { stepImmutable, stepInPlace } from "./run.js";
export { sha1Hex } from "./sha1.js";
export { without } from "./table.js";
export { TimeHeap } from "./time-heap.js";
export type { ArmTimer, CancelTimer, TimerEffect, TimerFired } from "./timer.js";
export {
  type Bytes,
  DAY,
  type Flavored,
  HOUR,
  MILLISECOND,
  MINUTE,
  type Micros,
  type NodeIndex,
  SECOND,
  unreachable,
} from "./units.js";
export {
  type JudgedProperty,
  type Judgement,
  judgeProperties,
  type LoggedJudgement,
  RECOVERY,
  VERDICT_WORDS,
  type Verdict,
  verdictOfProperty,
} from "./verdict.js";
