/**
 * Runs machines on the real world: real timers, real servers and hosts, and a log that stores every input.
 *
 *     const recorder = new Recorder({ write: (record) => records.push(record), flush() {}, close() {} });
 *     const world = new LiveWorld(recorder, realClock(), (error) => console.error(error));
 *     world.started("my program", new Date());
 *     const machine = world.run("host-1", link, { address: "host-1", ...LINK_DEFAULTS }, (effect, cause) => {
 *       // Carry out the effect, then deliver its result:
 *       machine.deliver({ kind: "lost", reason: "no route" }, cause);
 *     });
 *     machine.deliver({ kind: "start" }, null);
 *
 * A `Rederiver` gives the recorded inputs to the same machines again: to check a recording, or to continue it.
 */
export { type LiveClock, realClock } from "./clock.js";
export {
  LINK_DEFAULTS,
  type LinkEffect,
  type LinkFact,
  type LinkStimulus,
  link,
} from "./link.js";
export { chatText, post, reasonOf, splitLogin } from "./post.js";
export { contentOf, Recorder, type RecordSink, type Segments, splitKind } from "./record.js";
export { type Divergence, type Rederived, Rederiver } from "./rederive.js";
export { packRoutine, unpackRoutine, WORLD_ROUTINE } from "./routine.js";
export { stateFromJson, stateToJson } from "./snapshot.js";
export { LiveWorld, type RunningMachine } from "./world.js";
