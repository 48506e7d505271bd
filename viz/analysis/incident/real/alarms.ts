import type { Complaint, Mark, Writer } from "./complaints.js";
import { COURSES, type Course } from "./course.js";

type Alarm = readonly [courses: readonly Course[], ...marks: Mark[]];

const LASTING: readonly Course[] = ["lasting"];
const AFTER_START: readonly Course[] = ["over", "recurring", "lasting"];

/** A complaint is alarming if it has one of the courses and all marks of a row. */
const ALARMS: Readonly<Record<Writer | "routine" | "facts", readonly Alarm[]>> = {
  cluster: [
    [AFTER_START, "repeated", "cause"],
    [AFTER_START, "repeated", "error"],
    [LASTING, "cause"],
    [LASTING, "error"],
    [LASTING, "warning", "repeated"],
    [LASTING, "warning", "last", "chosen"],
    [LASTING, "many"],
  ],
  // It warns of every probe of its port, every slow request and every peer that restarts. Its start takes only seconds.
  member: [
    [COURSES, "repeated", "cause"],
    [COURSES, "repeated", "error", "level"],
    [LASTING, "cause", "error"],
    [LASTING, "cause", "several"],
    [LASTING, "error", "last", "unlisted"],
    [LASTING, "many"],
  ],
  kernel: [[["recurring", "lasting"], "many", "error", "unlisted"]],
  // A pod that starts fails a probe or two.
  events: [[LASTING, "repeated"]],
  // Every host has programs that complain all day.
  other: [[LASTING, "many", "error", "unlisted", "new"]],
  routine: [[COURSES, "repeated", "cause"]],
  // The rules for its facts know how long it may last, but not that it goes on for ever.
  facts: [
    [LASTING, "repeated", "cause"],
    [LASTING, "repeated", "error"],
  ],
};

const OF_BYSTANDERS: readonly Alarm[] = [
  [LASTING, "excerpt"],
  [AFTER_START, "excerpt", "loud"],
  [LASTING, "final", "new"],
];

/** The logs end too soon after these to show that they did no harm. */
const DOUBTS: Readonly<Record<Writer, readonly Alarm[]>> = {
  cluster: [
    [LASTING, "recent"],
    [AFTER_START, "recent", "loud"],
  ],
  member: [],
  // The kernel reports a lost disk, link or file server only once, so its silence afterwards shows no recovery.
  kernel: [...OF_BYSTANDERS, [AFTER_START, "new", "error", "unlisted"]],
  events: OF_BYSTANDERS,
  other: OF_BYSTANDERS,
};

const fits = ({ course, marks }: Complaint, rows: readonly Alarm[]): boolean =>
  rows.some(
    ([courses, ...needed]) => courses.includes(course) && needed.every((mark) => marks[mark]),
  );

/** A program without rules warned at the beginning of its log, and went on with its work. Some print their banner so. */
const isPreamble = ({ marks, program }: Complaint): boolean =>
  program === "" &&
  marks.outlasted &&
  marks.warning &&
  !(marks.new || marks.several || marks.last || marks.cause);

/** What a complaint means for the answer. `early` would be an alarm, but the logs end during the start that it came with. */
export function concernOf(complaint: Complaint): "alarm" | "early" | "doubt" | "none" {
  const { fact, writer, course, isFatal, isOfCluster, isStarting, isExcused } = complaint;
  const { standing } = fact.fields;
  const isListed = isOfCluster && (standing === "routine" || standing === "facts");
  if (isFatal || fits(complaint, ALARMS[isListed ? standing : writer]))
    return isStarting && course === "lasting" ? "early" : "alarm";
  return !isExcused && !isPreamble(complaint) && fits(complaint, DOUBTS[writer]) ? "doubt" : "none";
}
