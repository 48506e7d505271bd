import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import {
  type CauseTests,
  earlierSentences,
  type Problem,
  problemsIn,
  type Story,
  storyOf,
} from "../../analysis/incident/index.js";
import { ServiceHistory, type Timeline } from "../../analysis/timeline/index.js";
import { startOf } from "../clock.js";
import { toldFaults } from "../faults.js";
import { clusterLanes } from "./cluster-lanes.js";
import { hostLanes } from "./host-lanes.js";
import type { Incident, Lane, Range, ToldProblem } from "./incident.js";
import { chooseRecords } from "./records.js";
import { serviceLanes } from "./service-lanes.js";
import { hostUnitLanes, unitLanes } from "./unit-lanes.js";
import { workLanes } from "./work-lanes.js";

/** Problems that are told. The others are only counted. */
export const PROBLEMS_MAX = 12;

/** Hosts and units that a page can show. */
const LANES_MAX = 500;

/** Bars of all lanes together. */
const BARS_MAX = 4_000;

/** Hosts, and units, that are not folded. */
const OPEN_MAX = 24;

/** Hosts, or units, that are never folded, because there are so few. */
const FEW = 12;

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
  const special = new Set([
    ...stories.flatMap(({ steps }) => steps.map(({ host }) => host)),
    ...told.flatMap(({ names }) => names),
    ...toldFaults(timeline).flatMap(({ hosts }) => hosts),
  ]);
  const versions = [
    ...new Set(timeline.chronicle.hosts.flatMap((host) => host.versions.map((one) => one.version))),
  ];
  const count = timeline.chronicle.hosts.length + timeline.latest.units.size;
  const barsMax = Math.max(10, Math.floor(BARS_MAX / (Math.min(count, LANES_MAX) + 6)));
  const openHosts = firstOf(
    special,
    timeline.chronicle.hosts.map(({ name }) => name),
  );
  const openUnits = firstOf(special, timeline.latest.units.keys());
  const hosts = hostLanes(timeline, versions, barsMax, (name) => openHosts.has(name));
  const units = unitLanes(timeline, barsMax, (name) => openUnits.has(name));
  const ofHosts = hostUnitLanes(timeline, barsMax, (name) => special.has(name));
  const work = workLanes(timeline, special);
  const shownHosts = specialFirst(hosts);
  // Beside the units of fleet and other work, those of the hosts are the operating system's, and matter only if they have a problem.
  const shownUnits = [
    ...specialFirst(units),
    ...specialFirst(ofHosts, units.length + work.lanes.length === 0 ? FEW : 0),
  ];
  const history = ServiceHistory.of(timeline);
  const lanes =
    history !== null
      ? serviceLanes(timeline, history, special)
      : [
          ...clusterLanes(timeline, Math.max(barsMax, 200)),
          ...work.lanes,
          ...shownHosts,
          ...shownUnits,
        ];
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
    versions: versions.map(printable),
    problems: told.map((problem, i) => toldProblem(problem, stories[i], duration)),
    records,
    names,
  };
  const lanesLeftOut =
    history !== null
      ? history.hosts().length - lanes.filter(({ group }) => group === "host").length
      : count + work.leftOut + ofHosts.length - shownHosts.length - shownUnits.length;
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

/** Returns the names that are among others, at most as many as are not folded. */
function firstOf(special: ReadonlySet<string>, names: Iterable<string>): ReadonlySet<string> {
  const known = new Set(names);
  return new Set([...special].filter((name) => known.has(name)).slice(0, OPEN_MAX));
}

/** Leaves out plain lanes if there are too many, and folds none if there are few. */
function specialFirst(lanes: readonly Lane[], few = FEW): Lane[] {
  if (lanes.length <= few) return lanes.map((lane) => ({ ...lane, isPlain: false }));
  let room = LANES_MAX / 2 - lanes.filter(({ isPlain }) => !isPlain).length;
  return lanes.filter(({ isPlain }) => !isPlain || room-- > 0).slice(0, LANES_MAX / 2);
}

function toldProblem(problem: Problem, story: Story | undefined, end: Micros): ToldProblem {
  const steps = story?.steps ?? [];
  const text = printable(problem.text);
  const marks = steps.map((step) => ({ at: step.at, seq: step.seq, text: printable(step.text) }));
  const loss = marks[steps.findIndex(({ role }) => role === "loss")];
  return {
    text,
    spans: problem.spans.slice(0, 200).map(({ from, to }) => [from, to ?? end]),
    view: viewOf(
      problem,
      steps.map(({ at }) => at),
      end,
    ),
    marks,
    loss: loss ?? { at: problem.from, seq: 0, text },
  };
}

/** Shows all moments of a story, and the problem as far as they stay apart. */
function viewOf({ from, to }: Problem, moments: readonly Micros[], end: Micros): Range {
  const first = Math.min(from, ...moments);
  const last = Math.max(from, ...moments);
  const story = Math.max(last - first, 20 * SECOND);
  const isSpread = last - first > 2 * SECOND;
  const until = isSpread ? Math.min(to ?? end, last + 3 * story) : (to ?? end);
  const room = Math.max(until - first, story) * 0.08;
  return [Math.max(0, first - room), Math.min(Math.max(end, 1), Math.max(until, last) + room)];
}
