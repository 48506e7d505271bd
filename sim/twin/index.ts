/**
 * The model of real hosts: a scenario that begins as they are, and rehearsals of a rollout on it.
 *
 * ```ts
 * const text = scenarioFrom(readings); // YAML, with a section `start`
 * for (const line of rehearse(sights, config).lines) console.log(line);
 * ```
 */

export { bandOf } from "./band.js";
export {
  durationsOfRollout,
  type KnownDurations,
  withAssumptions,
} from "./durations.js";
export { type KnownHost, layOut } from "./layout.js";
export { measureTimes } from "./measured.js";
export { durationsOfLog, hostsIn } from "./recorded.js";
export type { Rehearsal } from "./rehearsal.js";
export { RehearsalModel } from "./rehearsal-run.js";
export { type RehearsalOptions, rehearse } from "./rehearse.js";
export { forLaterStart, rehearsedTimeOf } from "./rehearsed-time.js";
export { type ScenarioFromOptions, scenarioFrom } from "./scenario-from.js";
export { scenarioFromCluster } from "./scenario-from-cluster.js";
export { standIns } from "./stand-ins.js";
