/**
 * A cluster as its log shows it. It reads only facts, so it works alike on runs, recordings and imported logs.
 *
 * ```ts
 * const live = new LiveView(header);
 * for (const record of records) live.apply(record);
 * ```
 *
 * `fold.ts` has the function from one view and a record to the next, and `facts/` puts records into words.
 */

export {
  blockerHelp,
  blockerText,
  homelessText,
  misfitsText,
  misfitText,
  namesText,
} from "../models/kubernetes/index.js";
export {
  agreeing,
  aligned,
  capitalised,
  columnWidths,
  compareNames,
  counted,
  DOES,
  exactDuration,
  formatCount,
  formatDuration,
  formatTime,
  groupBy,
  HAS,
  IS,
  ITS,
  labelled,
  listNames,
  ofMany,
  ofOne,
  type Predicate,
  parseTime,
  plural,
  printable,
  RUNS,
  roughDuration,
  says,
  shortened,
  WAS,
  wording,
} from "../text/words/index.js";
export {
  Claims,
  copyOf,
  type LivingCopy,
  type ProgramNow,
  type Said,
  valueSaid,
} from "./claims.js";
export {
  changesBetween,
  DAEMON_PROGRAM,
  DaemonStates,
  type DaemonStep,
  daemonStepOf,
  isDaemonLog,
  setField,
  snapshotOf,
} from "./daemon-steps.js";
export { Draft, initialView } from "./draft.js";
export { errorIn, errorNamed, type KnownError } from "./errors.js";
export {
  actionLead,
  actionText,
  activeUnitIn,
  activeUnitText,
  CERTIFICATE_PROBLEMS,
  CUT_LIST,
  changeText,
  clientName,
  describe,
  ETCD_FAILURES,
  ETCD_UNIT,
  FACT_DESCRIPTIONS,
  FACT_KINDS,
  type FactData,
  type FactFields,
  factFields,
  factSentence,
  faultLead,
  faultSentence,
  fileLoss,
  GONE,
  haltRuleText,
  hostsOfFault,
  isBuiltInKind,
  isClockDifference,
  isLockTaken,
  isMachineGone,
  isMasked,
  isMinorFact,
  isUnanswered,
  type LoggedKind,
  lookUp,
  NO_LOG,
  nodeNames,
  packageChangesIn,
  rolloutTitle,
  siteOf,
  type TypedFact,
  typedFact,
  UNNAMED_HOST,
  UNREACHABLE,
  UPDATE_AGENT,
  type UpdateErrorClass,
  USER_JOURNAL,
  updateErrorOf,
  updateErrorText,
  valueText,
  withoutErrorName,
  withoutPurpose,
} from "./facts/index.js";
export { type Fields, fieldsOf, isFields, listOf, numberOf, textOf, textsOf } from "./fields.js";
export { applyRecord } from "./fold.js";
export type { FoldRecord } from "./fold-record.js";
export { downtimeAt } from "./fold-units.js";
export { HostNames, headerHosts } from "./host-names.js";
export { judgementText, propertyRows, verdictHead, verdictLine } from "./judgement.js";
export { LiveView } from "./live-view.js";
export {
  claimsOf,
  type HostNow,
  movingNow,
  type Now,
  type NowOptions,
  noteRelevant,
  nowOf,
  type PropertyInput,
  type StoredKey,
} from "./now.js";
export { factOfRecording } from "./observed.js";
export { PluginFacts } from "./plugins.js";
export {
  FORGET_HOST,
  groupKeyOf,
  holdsGrant,
  isServiceLog,
  openingOf,
  type RolloutPhase,
  SERVED_HOST_FOLDS,
  SERVICE_PROGRAM,
  type ServedHost,
  type ServedRollout,
  type ServiceOpening,
  type Since,
  unknownHost,
} from "./service.js";
export { type StandInWords, standInWords } from "./stand-ins.js";
export { subjectOf } from "./subject.js";
export { type Holding, TRACE_FILE, TRACE_KINDS, type TraceNote } from "./trace.js";
export { type ClaimedTransaction, transactionsIn } from "./transactions.js";
export { type UnitVersions, type VersionChange, Versions } from "./versions.js";
export {
  type ClusterView,
  type HostView,
  isTerminated,
  type MemberView,
  type RoleLabel,
  roleLabel,
  type SlotView,
  stagedSlot,
  type UnitInstance,
  type UnitView,
} from "./view.js";
export { fieldsInWords } from "./words.js";
export { offsetOfZone } from "./zones.js";
