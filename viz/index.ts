/**
 * `orrery/viz` shows what happened in a log, as a report, a picture or a replay in the terminal:
 *
 * ```ts
 * import { writeFileSync } from "node:fs";
 * import { openLog } from "orrery/adapters";
 * import { formatReport, reportOf, spaceTime, Timeline } from "orrery/viz";
 *
 * const log = openLog("run.orlog");
 * if (!log.ok) throw new Error(log.diagnostics[0]?.found);
 * const timeline = Timeline.of(log.value.header, log.value.records());
 * console.log(formatReport(reportOf(timeline, { path: "run.orlog" }), { colour: false }));
 * writeFileSync("run.svg", spaceTime(timeline));
 * ```
 *
 * A `Timeline` gives the state of the cluster at any time of the log.
 *
 * docs/reference/library.md lists the stable exports. The build marks all others as internal.
 *
 * @module orrery/viz
 */

export {
  type ActiveFault,
  applyRecord,
  type ClusterView,
  compareNames,
  describe,
  describeFault,
  describeFields,
  downtimeAt,
  type EtcdRole,
  type EtcdView,
  type FoldRecord,
  foldRecord,
  formatDuration,
  formatTime,
  HostNames,
  type HostNow,
  type HostView,
  LiveView,
  type LogEnding as Verdict,
  type Now,
  type NowOptions,
  nowOf,
  parseTime,
  printable,
  type RoleLabel,
  roleLabel,
  type SlotView,
  stagedSlot,
  type UnitInstance,
  type UnitView,
} from "../core/view/index.js";
export {
  type Problem,
  type ProblemKind,
  problemsIn,
  type Story,
  type StoryStep,
  storyOf,
} from "./analysis/incident/index.js";
export {
  type Cause,
  CauseIndex,
  CHRONICLE_ITEMS_MAX,
  type Change,
  Chronicle,
  diffViews,
  type FaultSpan,
  type HostHistory,
  Indexes,
  type LockSpan,
  type Marks,
  type Notice,
  type PowerSpan,
  RecordStore,
  type Reign,
  type RoleSpan,
  type Span,
  Timeline,
  type UnitHistory,
  type UnitSpan,
  type VersionSpan,
} from "./analysis/timeline/index.js";
export {
  storyOfViolation,
  type ViolationMoment,
  type ViolationStory,
} from "./analysis/violation/index.js";
export {
  clientsPicture,
  HISTORY_OPERATIONS_MAX,
  type HistoryPictureOptions,
  historyPicture,
} from "./pictures/index.js";
export {
  formatReport,
  HOST_LANES_MAX,
  type Report,
  type ReportContext,
  type ReportEvent,
  type ReportFault,
  type ReportHealth,
  type ReportHost,
  type ReportInterval,
  type ReportLeader,
  type ReportLoss,
  type ReportProblem,
  type ReportReign,
  type ReportService,
  type ReportStretch,
  type ReportUnit,
  reportOf,
  type SpaceTimeOptions,
  spaceTime,
  type TextOptions,
  UNIT_LANES_MAX,
} from "./report/index.js";
export {
  openReplay,
  parseAddress,
  type ReplayLog,
  type ReplayOptions,
  type ReplayResult,
  wantsColour,
} from "./tui/index.js";
