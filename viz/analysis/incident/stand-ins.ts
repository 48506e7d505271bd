import { type StandInWords, standInWords } from "../../../core/view/index.js";
import { facts, type Timeline } from "../timeline/index.js";
import { doubtedLoops } from "./problems/reboot-loops.js";

/** The services that matter and did nothing in a run, and the reboot loops in doubt, once for all hosts. */
export function standInsOf(timeline: Timeline): StandInWords[] {
  const all = [...facts(timeline, ["host.not-modelled"])].flatMap(
    ({ fields }) => standInWords(fields) ?? [],
  );
  all.push(...doubtedLoops(timeline));
  return [...new Map(all.map((words) => [words.text, words])).values()];
}
