/**
 * Whether a scenario expects a problem. It does if an expectation that only a harmed cluster can meet was met while the problem
 * lasted, and is about the same thing. "A leader exists" or "at most one host is down" expects no harm.
 */
import { type Micros, nameMatches } from "../../../core/kernel/index.js";
import { textOf } from "../../../core/view/index.js";
import {
  hostsOfUnit,
  hostsWith,
  lossesIn,
  type Problem,
  type Story,
  storyOf,
} from "../../../viz/analysis/incident/index.js";
import {
  factAt,
  facts,
  type LoggedFact,
  type Timeline,
} from "../../../viz/analysis/timeline/index.js";
import type { Expectation, Scenario, Span } from "../../scenario/index.js";
import { COUNT_MAX, describeExpectation } from "../../verdict/index.js";

const OF_ETCD: readonly Problem["kind"][] = ["quorum", "leader", "member", "elections", "writes"];
const OF_HOSTS: readonly Problem["kind"][] = ["host", "hosts"];
const OF_UPDATES: readonly Problem["kind"][] = ["update", "release", "rollout"];

/** The kinds of facts that no healthy run has. */
const OF_TROUBLE = /[.-](?:failed|hung|lost|refused)$/;

/** A count without an upper end is met by a healthy cluster too. */
const isBounded = (count: Span | "all"): boolean => count !== "all" && count.high < COUNT_MAX;

/** Returns the problems that a scenario does not expect. Those with the cause of an expected one, or that led to it, are expected too. */
export function unexpectedAmong(
  problems: readonly Problem[],
  scenario: Scenario,
  timeline: Timeline,
): readonly Problem[] {
  const times = new Map(
    [...facts(timeline, ["expectation.met"])].map(({ data, at }) => [data.expectation, at]),
  );
  const sightings = scenario.expect.flatMap((expectation) => {
    // The shrinker does not end a run, so the expectations of its end have no record.
    const at = times.get(describeExpectation(expectation, scenario)) ?? scenario.duration;
    return lossesIn(timeline)
      .filter(
        (problem) => at >= problem.from && shows(expectation, { problem, at, scenario, timeline }),
      )
      .map((problem) => ({ at, story: storyOf(timeline, problem) }));
  });
  return problems.filter((problem) => {
    const since = sightings.filter(
      ({ at, story }) => at >= problem.from || story.problem?.to === null,
    );
    if (since.length === 0) return true;
    const { rootCause } = storyOf(timeline, problem);
    const isNamed = scenario.expect.some(
      (each) => "unit" in each && problem.names.some((name) => nameMatches(each.unit, name)),
    );
    return !since.some(
      ({ story }) =>
        story.problem === problem ||
        isSameCause(story.rootCause, rootCause, isNamed) ||
        story.steps.some(({ index }) => problem.names.includes(subjectOf(factAt(timeline, index)))),
    );
  });
}

/**
 * Two services may fail in the same way for different reasons, but a release shows its defect on each host with other records.
 *
 * @param isNamed - whether an expectation is about the unit of the other problem, so that its author has looked at that too
 */
const isSameCause = (
  one: Story["rootCause"],
  other: Story["rootCause"],
  isNamed: boolean,
): boolean =>
  one.kind === other.kind &&
  (one.kind === "bad-release" ||
    (isNamed && one.kind !== "unknown") ||
    one.evidence.some(({ seq }) => other.evidence.some((each) => each.seq === seq)));

/** The unit that acts or changes in a step of a story, or the host that it takes down; "" for other steps. */
const subjectOf = ({ kind, host, data }: LoggedFact): string =>
  kind === "host.down" || kind === "host.rebooting"
    ? host
    : textOf(data, "by") || textOf(data, "unit");

/** A problem, and the time at which an expectation was met. */
interface Sighting {
  readonly problem: Problem;
  readonly at: Micros;
  readonly scenario: Scenario;
  readonly timeline: Timeline;
}

function shows(expectation: Expectation, sighting: Sighting): boolean {
  const { kind } = sighting.problem;
  switch (expectation.kind) {
    case "invariant":
      // Nothing limits what follows from a broken invariant.
      return expectation.is === "violated";
    case "quorum":
      return expectation.is === "lost" && OF_ETCD.includes(kind);
    case "leaders":
      return expectation.count.high === 0 && OF_ETCD.includes(kind);
    case "members":
      return (
        expectation.count.high < sighting.scenario.hosts.filter(({ member }) => member).length &&
        kind === "member"
      );
    case "outage":
      return expectation.value.low > 0 && OF_ETCD.includes(kind);
    case "errors":
      return expectation.value.low > 0 && kind === "requests";
    case "hosts-down":
      return expectation.count.low > 0 && OF_HOSTS.includes(kind);
    case "lock-holders":
      return expectation.count.low > 0 && OF_UPDATES.includes(kind);
    case "hosts-on":
      return leavesHostsBehind(expectation, sighting.scenario) && OF_UPDATES.includes(kind);
    case "unit-steps":
      return isAboutUnit(expectation, sighting);
    case "unit-active":
      return lacksCopies(expectation.count, sighting) && isAboutUnit(expectation, sighting);
    case "facts":
      return countsTrouble(expectation, sighting) || countsEveryStep(expectation, sighting);
    default:
      return false;
  }
}

/** Whether some hosts must stay on the release with which they began, or not all may get a new one. */
function leavesHostsBehind(
  { version, count }: Expectation & { readonly kind: "hosts-on" },
  { hosts }: Scenario,
): boolean {
  const isOld = hosts.every(({ osVersion }) => osVersion === version);
  if (count === "all") return isOld;
  return isOld ? count.low > 0 : count.high < hosts.length;
}

/** A unit that hangs is active, and one that keeps failing is so now and then. Both meet the count of a healthy cluster. */
function lacksCopies(count: Span | "all", { problem, at }: Sighting): boolean {
  if (count === "all" || !isBounded(count)) return false;
  if (count.high === 0) return true;
  const isDown = problem.spans.some(({ from, to }) => from <= at && (to === null || at < to));
  return isDown && problem.isHang !== true;
}

type FactCount = Expectation & { readonly kind: "facts" };

const countsTrouble = ({ fact, value }: FactCount, { problem, timeline }: Sighting): boolean =>
  value.low > 0 &&
  OF_TROUBLE.test(fact) &&
  storyOf(timeline, problem).steps.some(({ index }) => timeline.store.kind(index) === fact);

/** The exact number of all changes of units, in the time in which one went down, includes that change. */
function countsEveryStep({ fact, of, value, when }: FactCount, { problem }: Sighting): boolean {
  const isExact = fact === "systemd.unit" && of === null && value.low === value.high;
  const isOfUnit = problem.asks?.some(({ why }) => why === "unit") === true;
  return isExact && isOfUnit && when.kind === "throughout" && when.from <= problem.from;
}

/** Whether the units of an expectation have the problem, or belong to a host that has it. */
function isAboutUnit(
  { unit, on }: Expectation & { readonly kind: "unit-active" | "unit-steps" },
  { problem, scenario, timeline }: Sighting,
): boolean {
  const harmed = hostsWith(problem);
  const counted = on?.map((node) => scenario.hosts[node]?.name);
  const hosts = harmed.filter((host) => counted?.includes(host) ?? true);
  if (harmed.length > 0 && hosts.length === 0) return false;
  if (problem.names.some((name) => nameMatches(unit, name))) return true;
  // fleet moves its units away from a harmed host, and one that waits for an update runs them.
  if (timeline.latest.units.has(unit) || OF_UPDATES.includes(problem.kind)) return false;
  // A host that never came up does not show which units it has.
  const owners = [
    ...hostsOfUnit(timeline, unit),
    ...timeline.latest.hosts.filter(({ units }) => units.size === 0).map(({ name }) => name),
  ];
  return hosts.some((host) => problem.names.includes(host) && owners.includes(host));
}
