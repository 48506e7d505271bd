import { printable, textOf } from "../../../core/view/index.js";
import { facts, type LoggedFact, type Timeline } from "../timeline/index.js";
import type { Story } from "./problems/problem.js";
import { stepOf } from "./step.js";

/** The last facts that are shown. */
const STEPS_MAX = 9;

const KINDS = [
  "host.daemon-started",
  "host.daemon-ended",
  "host.daemon-said",
  "host.daemon-dropped",
] as const;

/** What the log of `runDaemon` shows if no step has failed. It has one copy and no properties, so it never shows that all is well. */
export function aboutRealDaemon(
  timeline: Timeline,
): Pick<Story, "sentence" | "steps" | "next" | "notKnown"> {
  const { origin } = timeline.header;
  const copy = printable(`${textOf(origin, "daemon")} on ${textOf(origin, "host")}`);
  const last: LoggedFact[] = [];
  let [isRunning, kills] = [false, 0];
  for (const fact of facts(timeline, KINDS)) {
    if (last.push(fact) > STEPS_MAX) last.shift();
    if (fact.kind === "host.daemon-ended") isRunning = false;
    if (fact.kind !== "host.daemon-started") continue;
    if (isRunning) kills++;
    isRunning = true;
  }
  const processes = kills === 1 ? "an earlier process" : `${kills} earlier processes`;
  return {
    sentence: `No step of ${copy} failed, but the log of one copy cannot tell whether the protocol worked`,
    steps: last.map((fact) => stepOf(timeline, fact)),
    next: "`orrery replay` shows each step",
    notKnown: [
      "what the other copies did, and whether your properties held",
      ...(kills === 0
        ? []
        : [`when and why ${processes} ended; a kill or a power loss leaves no record`]),
    ],
  };
}
