/**
 * `orrery/viz` shows what happened in a log, as a report or a picture:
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
 * @module orrery/viz
 */

export {
  type ClusterView,
  type HostNow,
  type Now,
  type NowOptions,
  nowOf,
} from "../core/view/index.js";
export { Timeline } from "./analysis/timeline/index.js";
export {
  formatReport,
  type Report,
  type ReportContext,
  reportOf,
  type SpaceTimeOptions,
  spaceTime,
  type TextOptions,
} from "./report/index.js";
