import type { Timeline } from "../../../timeline/index.js";
import type { Problem } from "../../problems/problem.js";
import { complaintsOf, WITH_ETCD } from "../complaints.js";
import { PROBE_MAX } from "../member-history.js";
import { memberProblems } from "./problems.js";

/** People read logs because of what is wrong now. So what etcd still has leads, if the worst problem was over before that began. */
export function lastingFirst(timeline: Timeline, byHarm: readonly Problem[]): readonly Problem[] {
  const over = byHarm[0]?.to ?? null;
  const isLasting = (one: Problem): boolean => {
    if (memberProblems(timeline).includes(one)) return one.to === null;
    const complaint = complaintsOf(timeline).find(({ fact }) => fact.index === one.index);
    if (one.kind !== "error" || complaint === undefined) return false;
    const { course, marks, program } = complaint;
    return (
      course === "lasting" && marks.repeated && WITH_ETCD.test(program || "etcd") && marks.cause
    );
  };
  const lasting = byHarm.find((one) => {
    const from = one.spans.at(-1)?.from ?? 0;
    return over !== null && from > over && timeline.duration - from > PROBE_MAX && isLasting(one);
  });
  return lasting === undefined ? byHarm : [lasting, ...byHarm.filter((one) => one !== lasting)];
}
