import type { Micros } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import {
  type CauseTests,
  earlierSentences,
  type Problem,
  problemsIn,
  type Story,
  storyOf,
} from "../../analysis/incident/index.js";
import { causeIn, lanesOf, viewOf } from "../../analysis/lanes/index.js";
import type { Timeline } from "../../analysis/timeline/index.js";
import { startOf } from "../clock.js";
import type { Incident, ToldProblem } from "./incident.js";
import { chooseRecords } from "./records.js";

/** Problems that are told. The others are only counted. */
export const PROBLEMS_MAX = 12;

/** Size of the lanes and records, in bytes. The rest of a page takes less than 300 kB. */
const BYTES_MAX = 660_000;

export interface TimelineIncident {
  readonly incident: Incident;
  readonly stories: readonly Story[];
  /** Complaints of real logs that have stopped, a sentence each. */
  readonly earlier: readonly string[];
  /** Problems that are not told. */
  readonly others: number;
  /** Records that the page lacks. */
  readonly leftOut: number;
  /** Hosts and units that the picture lacks. */
  readonly lanesLeftOut: number;
}

/** Returns what the page of a log shows. */
export function incidentOf(timeline: Timeline, tests?: CauseTests): TimelineIncident {
  const { duration, header, length } = timeline;
  const problems = problemsIn(timeline);
  const told = problems.slice(0, PROBLEMS_MAX);
  const stories =
    told.length === 0 ? [storyOf(timeline)] : told.map((one) => storyOf(timeline, one, tests));
  const { lanes, leftOut: lanesLeftOut, versions } = lanesOf(timeline, stories);
  const centres = stories.flatMap(({ steps }) => steps.map(({ index }) => index));
  const { leftOut, names, records } = chooseRecords(
    timeline,
    centres.filter((index) => index >= 0 && index < length),
    BYTES_MAX - Buffer.byteLength(JSON.stringify(lanes)),
  );
  const incident: Incident = {
    start: startOf(header),
    end: Math.max(duration, 1),
    lanes,
    versions,
    problems: told.map((problem, i) => toldProblem(problem, stories[i] as Story, duration)),
    records,
    names,
  };
  const earlier = earlierSentences(timeline);
  return {
    incident,
    stories,
    earlier,
    others: problems.length - told.length,
    leftOut,
    lanesLeftOut,
  };
}

function toldProblem(problem: Problem, story: Story, end: Micros): ToldProblem {
  const { steps } = story;
  const text = printable(problem.text);
  const marks = steps.map((step) => ({ at: step.at, seq: step.seq, text: printable(step.text) }));
  const view = viewOf({ ...story, problem }, end);
  const loss = marks[steps.findIndex(({ role }) => role === "loss")];
  return {
    text,
    spans: problem.spans.slice(0, 200).map(({ from, to }) => [from, to ?? end]),
    view,
    marks,
    loss: (loss && loss.at > view[1] ? marks[causeIn(story)] : loss) ?? {
      at: problem.from,
      seq: 0,
      text,
    },
  };
}
