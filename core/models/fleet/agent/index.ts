/**
 * fleet's agent, which runs the units of its own machine. It compares the schedule in the registry with
 * systemd's units every five seconds and after events of the watch, then loads, starts, stops and unloads
 * units.
 *
 * A pass consists of calls to etcd and systemd. `runAgent` starts one, and `agentReplied` continues it:
 *
 * ```ts
 * runAgent(step);
 * agentReplied(step, reply);
 * ```
 *
 * The generator (`generate`) reads the states of the units from systemd and publishes them in the registry.
 * `beginWatching` follows changes of the registry for agent and engine.
 */

export { agentReplied, runAgent } from "./agent.js";
export { noteStatus } from "./endings.js";
export {
  generate,
  generateReplied,
  hasStopped,
  publishReplied,
  republish,
  startGenerator,
  stopPublishing,
  templateBlocksStates,
  unitChanged,
} from "./unit-states.js";
export { beginWatching, watchPauseOver, watchReplied } from "./watch.js";
