/**
 * Logs as states over time. The other folders of `viz` draw what this one computes.
 *
 *     const timeline = Timeline.of(header, records);
 *     timeline.at(timeline.seekTime(60_000_000)).leader; // who led after a minute
 *     timeline.chronicle.faults; // periods: faults, leaders, versions, outages
 *     timeline.causes.of(index).causes; // what led to a record
 *
 * `core/view` has the function from one state and a record to the next.
 */
export { cached } from "./cached.js";
export { monthNamed } from "./calendar-names.js";
export type { Cause } from "./causes.js";
export {
  CHRONICLE_ITEMS_MAX,
  type FaultSpan,
  type HostHistory,
  type Notice,
  type Span,
  type UnitSpan,
} from "./chronicle.js";
export { type Clock, clockOf, dayAndTime } from "./clock.js";
export { cutShort } from "./cut-short.js";
export { type CopyAt, daemonHistoryOf } from "./daemon-history.js";
export { isRebootOfDaemon, recentDaemonFacts } from "./daemons.js";
export { type Change, diffViews } from "./diff.js";
export { drainHistoryOf } from "./drain-history.js";
export { driverHistoryOf } from "./driver-history.js";
export {
  eventSentence,
  hasOnlyDaemons,
  isAboutIdleOs,
  isBookkeeping,
  phraseAt,
  withoutUnits,
} from "./events.js";
export {
  type ByKind,
  byKind,
  factAt,
  factOfKind,
  facts,
  factsBack,
  findFact,
  inLogOrder,
  isFact,
  kindsIn,
  type LoggedFact,
  lastFact,
  phraseOf,
  withNames,
} from "./facts.js";
export { actionsOn, factsAbout, type Whose } from "./facts-about.js";
export { TimelineIndexer } from "./indexer.js";
export { Indexes } from "./indexes.js";
export { programHistoryOf } from "./program-history.js";
export { type ClientRequest, clientOf, requestsOf } from "./requests.js";
export { isFailureOf, phaseAt, ServiceHistory, servedStanding } from "./service-history.js";
export { SEVERITIES, type Severity, type State, type States } from "./states.js";
export { RecordStore } from "./store.js";
export { StoredRecords, type TimelineIndex } from "./stored-records.js";
export { type Subject, subjectsOf } from "./subjects.js";
export { runWithin } from "./time-limit.js";
export { Timeline } from "./timeline.js";
export { dayMeant, type TimesMeant, timesMeant } from "./times-meant.js";
export { isPowerUnknown, witnessedUntil } from "./unrecorded.js";
