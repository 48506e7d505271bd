/** What a failure says of users' daemons: their last steps, and their states. A failed check and `explain` both tell this. */
import { daemonStepOf, printable, valueText } from "../../../core/view/index.js";
import {
  daemonHistoryOf,
  facts,
  factsBack,
  findFact,
  type LoggedFact,
  phraseOf,
  subjectsOf,
  type Timeline,
} from "../timeline/index.js";
import { moment, type ViolationMoment } from "./story.js";

/** So many steps and claims are told. `orrery replay` has all. */
const STEPS_MAX = 12;
const CLAIMS_MAX = 6;
const LIVES_MAX = 10;

/** A longer state is cut. */
const STATE_LENGTH_MAX = 400;

const ENDS = ["host.down", "host.daemon-ended", "host.daemon-lost-store"];

/** Whether a step has done more than to set timers. */
function isTelling({ data }: LoggedFact): boolean {
  const { stimulus, changes, effects } = daemonStepOf(data);
  const hasActed = effects.some(({ kind }) => kind !== "arm-timer" && kind !== "cancel-timer");
  return stimulus.kind === "request" || changes.length > 0 || hasActed;
}

function firstOf(
  among: Iterable<LoggedFact>,
  count: number,
  isWanted: (fact: LoggedFact) => boolean = () => true,
): LoggedFact[] {
  const found: LoggedFact[] = [];
  for (const fact of among) if (isWanted(fact) && found.push(fact) === count) break;
  return found;
}

/** The last steps up to a record that did something, the latest first. */
export function lastSteps(timeline: Timeline, index: number, count: number): LoggedFact[] {
  return firstOf(factsBack(timeline, ["host.daemon-stepped"], index), count, isTelling);
}

/**
 * The moments up to a record at which a property of daemons was violated; null if no daemon has taken a step. A restart or a lost
 * store often lies long before the damage, so those are told whenever they were.
 */
export function daemonMoments(
  timeline: Timeline,
  index = timeline.length - 1,
): ViolationMoment[] | null {
  if (!subjectsOf(timeline).has("daemons")) return null;
  const until = findFact(facts(timeline, ENDS), () => true)?.index ?? Infinity;
  const lives = factsBack(timeline, [...ENDS, "host.daemon-started"], index, { until });
  const claims = factsBack(timeline, ["host.daemon-said", ...timeline.plugins.kinds], index);
  return [
    ...firstOf(lives, LIVES_MAX),
    ...firstOf(claims, CLAIMS_MAX),
    ...lastSteps(timeline, index, STEPS_MAX),
  ]
    .sort((one, other) => one.seq - other.seq)
    .map((fact) => moment(fact, phraseOf(timeline, fact)));
}

/** The state of each copy after a record, in a line. */
export function daemonStateLines(timeline: Timeline, index = timeline.length - 1): string[] {
  if (!subjectsOf(timeline).has("daemons")) return [];
  const copies = daemonHistoryOf(timeline).copiesAt(index);
  const isOneProgram = copies.every(({ program }) => program === copies[0]?.program);
  return copies
    .filter(({ status }) => status !== "not started")
    .map(({ host, program, status, state }) => {
      const name = printable(isOneProgram ? host : `${program} on ${host}`);
      if (state === undefined) return `${name}: ${status}`;
      const note = status === "paused" ? " (paused)" : "";
      return `${name}${note}: ${valueText(state, STATE_LENGTH_MAX)}`;
    });
}
