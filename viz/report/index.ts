/**
 * The report of a run or a recording: what happened to leaders, units and hosts, which faults there were,
 * and the verdict. `reportOf` returns plain data, which is also the output of `--json`; `formatReport`
 * formats it for terminals.
 *
 * ```ts
 * const timeline = Timeline.of(log.header, log.records);
 * process.stdout.write(formatReport(reportOf(timeline, { path: "run.orlog" }), { colour: false }));
 * ```
 */

export { asciicast } from "./asciicast.js";
export type {
  Report,
  ReportContext,
} from "./data.js";
export { formatFirstScreen } from "./first-screen.js";
export type { TextOptions } from "./layout.js";
export { formatMarkdown } from "./markdown.js";
export {
  type IncidentPageContext,
  incidentPage,
  type SpaceTimeOptions,
  spaceTime,
  startOf,
  timeTicks,
  type WhatIfRun,
  type WhatIfRuns,
} from "./page/index.js";
export { reportOf } from "./report.js";
export { countsText, serviceLines, serviceReport } from "./service.js";
export { formatReport, reportTail } from "./text.js";
