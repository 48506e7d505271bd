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
    [LASTING, "warning", "last"],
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
  // Every host has programs that complain all day.
  other: [[LASTING, "many", "error", "unlisted", "new"]],
  routine: [[COURSES, "repeated", "cause"]],
  // The rules for its facts know how long it may last, but not that it goes on for ever.
  facts: [
    [LASTING, "repeated", "cause"],
    [LASTING, "repeated", "error"],
  ],
};

/** Whether "no incident" would be wrong to say with this complaint in the log. */
export function isAlarming(complaint: Complaint): boolean {
  const { fact, writer, course, marks, isFatal, isOfCluster } = complaint;
  const { standing } = fact.fields;
  const isListed = isOfCluster && (standing === "routine" || standing === "facts");
  const fits = ([courses, ...needed]: Alarm): boolean =>
    courses.includes(course) && needed.every((mark) => marks[mark]);
  return isFatal || ALARMS[isListed ? standing : writer].some(fits);
}
