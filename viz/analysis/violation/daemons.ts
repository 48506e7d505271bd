/** What a failure says of users' daemons: their last steps, and their states. A failed check and `explain` both tell this. */
import { daemonStepOf, printable, valueText } from "../../../core/view/index.js";
import {
  daemonHistoryOf,
  factAt,
  facts,
  factsBack,
  findFact,
  inLogOrder,
  type LoggedFact,
  phraseOf,
  subjectsOf,
  type Timeline,
} from "../timeline/index.js";
import { factsAboutItem } from "./named-item.js";
import { firstOf, isTelling, lastSteps, ownFacts } from "./own-facts.js";
import { moment, type ViolationMoment } from "./story.js";

/** So many steps and other facts are told. `orrery replay` has all. */
const STEPS_MAX = 10;
const CAUSES_MAX = 6;
const STRUCK_MAX = 8;
const ODD_MAX = 4;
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
 * store often lies long before the damage, so those are told whenever they were, as are the steps that faults have met.
 *
 * @param violated - its `claims` are the `seq` of the records that show it
 */
export function daemonMoments(
  timeline: Timeline,
  violated: {
    readonly kind: string;
    readonly detail: string;
    readonly claims?: readonly number[];
  } | null,
  index = timeline.length - 1,
): ViolationMoment[] | null {
  if (!subjectsOf(timeline).has("daemons")) return null;
  const until = findFact(facts(timeline, ENDS), () => true)?.index ?? Infinity;
  const lives = factsBack(timeline, [...ENDS, "host.daemon-started"], index, { until });
  const { kind, detail = "", claims = [] } = violated ?? {};
  const ofItem = kind === "eventually" ? factsAboutItem(timeline, detail, index) : [];
  const last = (): LoggedFact[] => [
    ...ownFacts(timeline, index),
    ...causesOfLastStep(timeline, index),
    ...lastSteps(timeline, index, STEPS_MAX),
  ];
  return inLogOrder([
    ...firstOf(lives, LIVES_MAX),
    ...firstOf(factsBack(timeline, OF_CLUSTER, index), OF_CLUSTER_MAX, isNews),
    ...claims
      .map((seq) => timeline.store.indexOfSeq(seq))
      .flatMap((at) => (at < 0 ? [] : factAt(timeline, at))),
    ...struckSteps(timeline, index),
    ...(ofItem.length > 0 ? ofItem : last()),
  ]).map((fact) => moment(fact, phraseOf(timeline, fact)));
}

/** The steps at which faults began, the last ones before a store was lost, and those that acted on a late or repeated message. */
function struckSteps(timeline: Timeline, index: number): LoggedFact[] {
  const stepsBefore = (at: number) => factsBack(timeline, ["host.daemon-stepped"], at);
  const isAimed = ({ data }: LoggedFact): boolean => data.after !== undefined;
  const aimed = firstOf(factsBack(timeline, ["fault.begin"], index), STRUCK_MAX, isAimed);
  const losses = firstOf(factsBack(timeline, ["host.daemon-lost-store"], index), ODD_MAX);
  const isOdd = (step: LoggedFact): boolean =>
    (step.data.isRepeat ?? step.data.age) !== undefined &&
    (isTelling(step) ||
      factAt(timeline, Math.min(step.index + 1, index)).kind === "host.daemon-said");
  return [
    ...aimed.flatMap((fault) => firstOf(stepsBefore(fault.index), 1)),
    ...losses.flatMap((loss) =>
      firstOf(
        stepsBefore(loss.index),
        1,
        (step) => step.host === loss.host && daemonStepOf(step.data).changes.length > 0,
      ),
    ),
    ...firstOf(stepsBefore(index), ODD_MAX, isOdd),
  ];
}

/** The step that sent the message of the last step, or began its store, and so on. A timer ends that chain. */
function causesOfLastStep(timeline: Timeline, index: number): LoggedFact[] {
  const history = daemonHistoryOf(timeline);
  const chain = lastSteps(timeline, index, 1);
  for (let step = chain[0]; step !== undefined && chain.length <= CAUSES_MAX; step = chain.at(-1)) {
    const cause = history.causeOf(step.index);
    if (cause < 0 || daemonStepOf(step.data).stimulus.kind === "timer") break;
    chain.push(factAt(timeline, cause));
  }
  return chain;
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
