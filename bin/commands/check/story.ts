import { type InvariantMode, isSelfCheck, MEANINGS } from "../../../core/cluster/index.js";
import { type LogRecord, type Micros, SECOND } from "../../../core/kernel/index.js";
import { isEarlyWarning } from "../../../core/selfcheck/checks/index.js";
import {
  createSimulation,
  type RunOrigin,
  type RunVerdict,
  runHeader,
} from "../../../sim/campaign/index.js";
import { writeFault } from "../../../sim/faults/index.js";
import {
  type FaultPlan,
  runsEtcd,
  type Scenario,
  settle,
  writeDuration,
} from "../../../sim/scenario/index.js";
import { pluginsOf } from "../../../sim/simulation/index.js";
import { type Problem, problemsIn, storyOf } from "../../../viz/incident/index.js";
import { Timeline } from "../../../viz/timeline/index.js";
import { storyOfViolation } from "../../../viz/violation/index.js";

/** A failed run, as the report tells it. All times are in µs of the run. */
export interface ToldFailure {
  /** An early warning is a broken rule of which users notice nothing yet. */
  readonly kind: "damage" | "early-warning" | "crash";
  /** What broke, in one sentence. */
  readonly sentence: string;
  readonly moments: readonly {
    readonly seq: number;
    readonly at: Micros;
    readonly host: string;
    readonly text: string;
  }[];
  /** Violated invariants with their meaning, and failed expectations. */
  readonly violated: readonly { readonly name: string; readonly meaning: string }[];
  /** Only self-checks failed, and without a deliberate bug: the mistake is in Orrery. */
  readonly isOrrerysFault: boolean;
  readonly seed: number;
  /** When it broke. */
  readonly at: Micros;
  readonly settings: RunSettings;
  /** The faults that are left, as scenarios write them. */
  readonly faults: readonly string[];
}

/** What a maintainer asks for first. Durations are in µs. */
export interface RunSettings {
  readonly hosts: readonly string[];
  readonly osVersions: readonly string[];
  /** Null without etcd members. */
  readonly etcd: {
    readonly version: string;
    readonly heartbeat: Micros;
    readonly election: Micros;
  } | null;
}

/**
 * Runs a failure again, up to the violation, and tells what happened.
 *
 * @param plan - its smallest fault plan
 */
export function tellFailure(
  scenario: Scenario,
  verdict: RunVerdict,
  plan: FaultPlan,
  invariants: InvariantMode,
): ToldFailure {
  const { seed, broken, crash } = verdict;
  const origin = { scenario, seed, plan, invariants };
  const kind = crash !== null ? "crash" : broken.every(isEarlyWarning) ? "early-warning" : "damage";
  const about = {
    violated: broken.map((name) => ({ name, meaning: meaningOf(name, scenario) })),
    isOrrerysFault: scenario.bugs.length === 0 && broken.length > 0 && broken.every(isSelfCheck),
    seed,
    settings: settingsOf(scenario, seed),
    faults: plan.faults.map((fault) => writeFault(scenario, fault)),
  };
  if (crash !== null) {
    const [reason = ""] = crash.split("\n", 1);
    const sentence = reason.startsWith("PluginError: ")
      ? reason.replace("PluginError", "a plugin failed")
      : `the simulator crashed: ${reason}`;
    return { kind, sentence, moments: [], ...about, at: verdict.at };
  }
  const { timeline, index } = runUpTo(origin, broken);
  return { kind, ...storyAt(origin, timeline, index), ...about, at: timeline.duration };
}

/** Executes a run until one of these invariants or expectations is broken. `index` is that of its record, or -1. */
function runUpTo(
  origin: RunOrigin,
  broken: readonly string[],
): { readonly timeline: Timeline; readonly index: number } {
  const timeline = new Timeline(runHeader(origin));
  let index = -1;
  const simulation = createSimulation(origin, {
    record(record) {
      timeline.append(record);
      if (index >= 0 || !isAbout(record, broken)) return;
      index = timeline.length - 1;
      simulation.stop();
    },
  });
  while (simulation.advance(simulation.at + SECOND));
  if (index < 0) simulation.finish(false);
  return { timeline, index };
}

function isAbout({ kind, data }: LogRecord, broken: readonly string[]): boolean {
  if (typeof data !== "object" || data === null) return false;
  const name =
    kind === "invariant.violated"
      ? Reflect.get(data, "invariant")
      : kind === "expectation.failed"
        ? Reflect.get(data, "expectation")
        : null;
  return typeof name === "string" && broken.includes(name);
}

function storyAt(
  origin: RunOrigin,
  timeline: Timeline,
  index: number,
): Pick<ToldFailure, "sentence" | "moments"> {
  const told = storyOfViolation(timeline, index);
  if (told !== null) return told;
  const { problem, sentence: soFar, steps } = storyOf(timeline);
  const isOpen = problem?.to === null && index >= 0;
  const whole = isOpen ? wholeText(origin, problem) : "";
  const corrected = (text: string) => (isOpen ? text.replace(problem.text, () => whole) : text);
  const sentence = corrected(soFar);
  const failed = index < 0 ? "the run failed" : `not as expected: ${timeline.describe(index)}`;
  return {
    sentence:
      problem === null
        ? failed
        : problem.kind === "expectation"
          ? sentence
          : // The worst problem of a run may be unrelated to the failed expectation.
            `${failed}; the worst problem up to then: ${sentence}`,
    moments: steps.map(({ seq, at, host, text }) => ({ seq, at, host, text: corrected(text) })),
  };
}

/** An outage that lasts when the run is stopped has its length only at the end of the whole run. */
function wholeText(origin: RunOrigin, { kind, from, text }: Problem): string {
  const { timeline } = runUpTo(origin, []);
  return (
    problemsIn(timeline).find((each) => each.kind === kind && each.from === from)?.text ?? text
  );
}

/** What an invariant says; "" for a failed expectation, which says it itself. */
export function meaningOf(name: string, scenario: Scenario): string {
  const own = pluginsOf(scenario).find(({ invariants }) => invariants?.[name] !== undefined);
  return MEANINGS.get(name) ?? own?.invariants?.[name]?.about ?? "";
}

/** The settings that a seed runs with. */
export function settingsOf(scenario: Scenario, seed: number): RunSettings {
  const { hosts: all, etcd } = settle(scenario, seed);
  const hosts = all.filter(({ present }) => present);
  const { version, heartbeat, election } = etcd;
  return {
    hosts: hosts.map(({ name }) => name),
    osVersions: [...new Set(hosts.map(({ osVersion }) => osVersion))].sort(),
    etcd: hosts.some(runsEtcd) ? { version, heartbeat, election } : null,
  };
}

/** `3 hosts on 1000.0.0; etcd 3.4, heartbeat 500ms, election 5s` */
export function settingsText({ hosts, osVersions, etcd }: RunSettings): string {
  const count = `${hosts.length} ${hosts.length === 1 ? "host" : "hosts"} on ${osVersions.join(", ")}`;
  if (etcd === null) return count;
  const { version, heartbeat, election } = etcd;
  const times = `heartbeat ${writeDuration(heartbeat)}, election ${writeDuration(election)}`;
  return `${count}; etcd ${version}, ${times}`;
}
