/**
 * The table of facts: one row for each kind, with its meaning, its line and its sentence. A new kind needs one row in the
 * file of its program, and the compiler reports it until it has one:
 *
 * ```ts
 * "docker.up": plain("The docker daemon serves"),
 * "flannel.leased": {
 *   about: "A host leased a subnet",
 *   sentence: ({ host, text }) => `${host} leased ${text("subnet")}`,
 * },
 * ```
 *
 * `typed.ts` gives the data of a fact its type, by the fields that `shapes.ts` lists for its kind. Its `FactData` makes
 * the runtime of programs write those fields.
 *
 * Functions that tell reasons apart by their words stand beside the rows, so that no reader of logs knows these words.
 */
export { actionLead, actionText, isUnanswered } from "./actions.js";
export { changeText, valueText } from "./daemons.js";
export {
  CERTIFICATE_PROBLEMS,
  ETCD_FAILURES,
  ETCD_UNIT,
  isClockDifference,
} from "./etcd-health.js";
export { describeFault, faultLead, faultSentence, hostsOfFault } from "./faults.js";
export { isAgentExit, isDeliberate, isMachineGone, isStoppedOnRequest } from "./fleet.js";
export {
  GONE,
  isMasked,
  isReboot,
  UNREACHABLE,
  withoutErrorName,
} from "./host.js";
export { fileLoss, siteOf } from "./program-network.js";
export { packageChangesIn, rolloutTitle } from "./rollout.js";
export { lookUp, nodeNames } from "./row.js";
export {
  activeUnitIn,
  activeUnitText,
  CUT_LIST,
  clientName,
  NO_LOG,
  UNNAMED_HOST,
  USER_JOURNAL,
} from "./simulator.js";
export {
  describe,
  FACT_DESCRIPTIONS,
  FACT_KINDS,
  factSentence,
  isBuiltInKind,
  isMinorFact,
  type LoggedKind,
} from "./table.js";
export { UPDATE_AGENT } from "./troubles.js";
export { type FactData, type FactFields, factFields, type TypedFact, typedFact } from "./typed.js";
export { isLockTaken, withoutPurpose } from "./update.js";
export {
  haltRuleText,
  type UpdateErrorClass,
  updateErrorOf,
  updateErrorText,
} from "./update-server.js";
