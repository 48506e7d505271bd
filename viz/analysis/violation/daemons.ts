/** What a failure says of users' daemons: their last steps, and their states. A failed check and `explain` both tell this. */
import { printable, valueText } from "../../../core/view/index.js";
import {
  daemonHistoryOf,
  facts,
  factsBack,
  findFact,
  inLogOrder,
  type LoggedFact,
  phraseOf,
  subjectsOf,
  type Timeline,
} from "../timeline/index.js";
import { firstOf, lastSteps, ownFacts } from "./own-facts.js";
import { moment, type ViolationMoment } from "./story.js";

/** So many steps and other facts are told. `orrery replay` has all. */
const STEPS_MAX = 12;
const OF_CLUSTER_MAX = 6;
const LIVES_MAX = 10;

/** A longer state is cut. */
const STATE_LENGTH_MAX = 400;

const ENDS = ["host.down", "host.daemon-ended", "host.daemon-lost-store"];

/** What the rest of a cluster does, which a property may be about too. */
const OF_CLUSTER = [
  "etcd.role",
  "etcd.stopped",
  "fleet.scheduled",
  "fleet.unscheduled",
  "fleet.fenced",
  "fleet.presence-lost",
  "host.rebooting",
  "lock.acquired",
  "lock.released",
];

const isNews = ({ kind, fields }: LoggedFact): boolean =>
  kind !== "etcd.role" || fields.role === "leader";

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
  return inLogOrder([
    ...firstOf(lives, LIVES_MAX),
    ...firstOf(factsBack(timeline, OF_CLUSTER, index), OF_CLUSTER_MAX, isNews),
    ...ownFacts(timeline, index),
    ...lastSteps(timeline, index, STEPS_MAX),
  ]).map((fact) => moment(fact, phraseOf(timeline, fact)));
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
