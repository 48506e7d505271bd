import { isSelfCheck, SELF_CHECK_ADVICE } from "../../core/cluster/index.js";
import { type LogHeader, nameMatches } from "../../core/kernel/index.js";
import {
  Claims,
  type ClusterView,
  type Fields,
  fieldsOf,
  formatTime,
  nowOf,
  printable,
} from "../../core/view/index.js";
import { createSimulation, type RunOrigin, runHeader } from "../../sim/campaign/index.js";
import { faultFlag, writeFaultPlan } from "../../sim/faults/index.js";
import type { Fault, Scenario } from "../../sim/scenario/index.js";
import { storyOf as incidentOf, withVerdict } from "../../viz/incident/index.js";
import { facts, Timeline } from "../../viz/timeline/index.js";
import type { PropertyFailure, PropertyReport } from "./check.js";
import { describePlan } from "./fault-words.js";
import type { Broken } from "./monitor.js";
import { PROPERTY_KINDS } from "./property.js";

/** Events before the violation that a story tells. */
const EVENTS_MAX = 10;

/** Facts that say what a cluster does, in contrast to those of protocols. */
const TELLING =
  /^(host\.(up|down|rebooting)|etcd\.stopped|fleet\.(scheduled|unscheduled|fenced|presence-lost|unloaded-all)|fault\.|operator\.action|lock\.(acquired|released)|cluster\.|program\.(started|said|printed|ended))/;

/** How a run can be repeated, in the words of a test and of `orrery run`. */
export interface Again {
  /** Faults for `check({ seed, faults })`; null for those of the seed. */
  readonly faults: string | null;
  /** Options of `orrery run`: `--seed`, `3`, `--faults`, `1,4`. */
  readonly options: readonly string[];
}

/** Returns how the run of a failure can be repeated. */
export function againOf(scenario: Scenario, { seed, drawn, plan }: PropertyFailure): Again {
  const options = ["--seed", String(seed)];
  const flag = faultFlag(scenario, drawn, plan);
  if (flag === null) return { faults: null, options };
  const ids = /^--faults (.*)$/.exec(flag)?.[1];
  const faults = ids ?? writeFaultPlan(scenario, plan);
  return { faults, options: [...options, ids === undefined ? "--fault-plan" : "--faults", faults] };
}

/** Tells what a failure is, the state of the cluster at that time, the faults behind it and the events before it. */
export function storyOf(scenario: Scenario, failure: PropertyFailure): string {
  const { seed, broken, plan, units } = failure;
  const origin = { scenario, seed, plan };
  const timeline = new Timeline(headerOf(origin, broken));
  const claims = new Claims((node) => timeline.names.ofNode(node));
  const simulation = createSimulation(origin, {
    record(record) {
      timeline.append(record);
      claims.append(record);
    },
  });
  if (broken.kind !== "crash") simulation.advance(broken.at);
  if (isAboutPrograms(scenario, broken)) {
    const { sentence, steps } = incidentOf(timeline);
    return [
      `${sentence}.`,
      "",
      `${sentenceOf(broken)} (seed ${seed})`,
      ...(broken.detail === "" || broken.claims !== undefined ? [] : [`  ${broken.detail}`]),
      "",
      ...faultsOf(scenario, failure, timeline),
      "",
      "What happened, in short:",
      ...steps.flatMap(({ at, text, role }) =>
        role === "loss" ? [] : `  ${formatTime(at)}  ${text}`,
      ),
      "",
      "The cluster at that time:",
      ...latestClaims(claims),
      ...stateOf(timeline.latest, units),
    ].join("\n");
  }
  return [
    `${sentenceOf(broken)} (seed ${seed})`,
    ...(broken.detail === "" ? [] : [`  ${broken.detail}`]),
    "",
    "The cluster at that time:",
    ...stateOf(timeline.latest, units),
    "",
    ...faultsOf(scenario, failure, timeline),
    "",
    "What happened before:",
    ...eventsOf(timeline, units),
    ...(broken.kind === "invariant" && isSelfCheck(broken.name) && scenario.bugs.length === 0
      ? ["", SELF_CHECK_ADVICE]
      : []),
  ].join("\n");
}

function isAboutPrograms({ programs = [] }: Scenario, { kind }: Broken): boolean {
  return programs.length > 0 && PROPERTY_KINDS.some((each) => each === kind);
}

/** The header for the log of a run. It names a violated property of programs, so that `explain` can tell its story. */
export function headerOf(origin: RunOrigin, broken: Broken | null): LogHeader {
  const header = runHeader(origin);
  const isTold = broken !== null && isAboutPrograms(origin.scenario, broken);
  return isTold ? withVerdict(header, broken) : header;
}

/** Longest line with the claims of a copy. */
const CLAIMS_MAX = 160;

function latestClaims({ living }: Claims): string[] {
  return living.map(({ name, latest }) => {
    const claims = [...latest.values()].map(({ what, value, seconds }) => {
      const claim = value === undefined ? what : `${what} ${JSON.stringify(value)}`;
      return `${claim} (${formatTime(Math.round(seconds * 1e6))})`;
    });
    const text = claims.length === 0 ? "has said nothing" : `last said ${claims.join(", ")}`;
    const shown = text.length > CLAIMS_MAX ? `${text.slice(0, CLAIMS_MAX)}…` : text;
    return printable(`  ${name} ${shown}`);
  });
}

/** Says in a sentence what was violated, and when. */
export function sentenceOf({ kind, name, at }: Broken): string {
  const time = formatTime(at);
  switch (kind) {
    case "always":
      return `"${name}" was false at ${time}`;
    case "never":
      return `"${name}" was true at ${time}`;
    case "eventually":
      return `"${name}" was false at the end of the run, ${time}`;
    case "sometimes":
      return `"${name}" was never true`;
    case "invariant":
      return `the ${isSelfCheck(name) ? "self-check" : "invariant"} ${name} was violated at ${time}`;
    case "expectation":
      return `the scenario's expectation failed at ${time}: ${name}`;
    case "crash":
      return `${name} crashed at ${time}`;
  }
}

function stateOf(view: ClusterView, units: readonly string[]): string[] {
  const now = nowOf(view);
  const hosts = now.hosts.map(
    ({ name, up, etcd }) => `${name} ${up ? `up, etcd ${etcd}` : "down"}`,
  );
  const leader = now.leader();
  return [
    ...units.map((unit) => `  ${unit}: ${now.running(unit).join(", ") || "not running"}`),
    `  etcd: ${leader === null ? "no leader" : `${leader} leads`}, quorum ${now.quorum() ? "held" : "lost"}`,
    ...(hosts.length > 10 ? [] : [`  hosts: ${hosts.join("; ")}`]),
  ];
}

function faultsOf(
  scenario: Scenario,
  { plan, drawn, shrunk }: PropertyFailure,
  timeline: Timeline,
): string[] {
  if (plan.faults.length === 0) return ["It needs no fault."];
  // An aimed fault finds its host when it begins.
  const begun = [...facts(timeline, ["fault.begin"])].map(({ data }) => data.fault as Fault);
  const faults = plan.faults.map((fault) => begun.find(({ id }) => id === fault.id) ?? fault);
  const before = drawn.faults.length;
  const necessary = shrunk?.minimal === true && before > plan.faults.length;
  return [
    necessary ? `Faults (${plan.faults.length} of the seed's ${before} are needed):` : "Faults:",
    ...describePlan(scenario, { faults }),
  ];
}

function eventsOf(timeline: Timeline, units: readonly string[]): string[] {
  const lines: string[] = [];
  const { store } = timeline;
  for (let i = timeline.length - 1; i >= 0 && lines.length < EVENTS_MAX; i--) {
    const [kind, host] = [store.kind(i), store.host(i)];
    if (!timeline.plugins.kinds.includes(kind) && !isTelling(kind, fieldsOf(store.data(i)), units))
      continue;
    const who = host === "" ? "" : `${host}  `;
    lines.push(`  ${formatTime(store.at(i))}  ${who}${kind} ${timeline.describe(i)}`.trimEnd());
  }
  return lines.length === 0 ? ["  nothing"] : lines.reverse();
}

function isTelling(kind: string, fields: Fields, units: readonly string[]): boolean {
  if (kind === "etcd.role") return fields.role === "leader";
  if (kind !== "systemd.unit") return TELLING.test(kind);
  const { unit } = fields;
  return typeof unit === "string" && units.some((asked) => nameMatches(asked, unit));
}

/** Tells what was not tested. */
export function gapsOf({ untested, difference }: PropertyReport): string {
  if (difference !== undefined) return difference;
  return ["The properties were not tested:", ...untested.map((gap) => `  ${gap}`)].join("\n");
}
