import { type Micros, RECOVERY, SECOND } from "../../../core/kernel/index.js";
import { judge } from "../../../sim/runs/index.js";
import { parseScenario, type Scenario, variantOf } from "../../../sim/scenario/index.js";
import type { Problem } from "../../../viz/analysis/incident/index.js";
import {
  type Incident,
  incidentOf,
  scenarioText,
  slackOf,
} from "../../../viz/analysis/rebuild/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";

/** What became of the outage with one thing changed. */
interface Outcome {
  readonly name: string;
  /** The options of `orrery run` that change it in the written scenario. */
  readonly options: readonly string[];
  readonly about: string;
  /** The median over the seeds of the longest time without a write; 0 if no seed had an outage. */
  readonly lasted: Micros;
  readonly verdict: "prevents it" | "shortens it" | "changes nothing" | "makes it worse";
}

/** A real outage in the simulator. */
export interface Rebuilt {
  readonly cameBack: boolean;
  /** Why nothing was run; "" if the scenario was. */
  readonly refusal: string;
  /** The scenario file; "" if there is none. */
  readonly scenario: string;
  /** How long the real outage lasted, as far as it is rebuilt. */
  readonly real: Micros;
  /** The longest time without a write, for each seed. */
  readonly simulated: readonly Micros[];
  /** In how many of these it was about as long as the real one. */
  readonly alike: number;
  /** The faults that were inferred, in words. */
  readonly faults: readonly string[];
  readonly assumed: readonly string[];
  /** Empty unless the outage came back. */
  readonly outcomes: readonly Outcome[];
  /** Changes for which there was no time. */
  readonly skipped: number;
}

/** Clients hardly notice a shorter time without writes. */
const OUTAGE_MIN = SECOND;

const NOTHING: Rebuilt = {
  cameBack: false,
  refusal: "",
  scenario: "",
  real: 0,
  simulated: [],
  alike: 0,
  faults: [],
  assumed: [],
  outcomes: [],
  skipped: 0,
};

/**
 * Rebuilds the outage of the worst of the problems of real logs that is one. It has come back if most seeds have one of about its length. Only then are
 * the changes tried.
 *
 * @param deadline - `Date.now()` after which no change is tried
 */
export function rebuild(
  timeline: Timeline,
  problems: readonly Problem[],
  deadline: number,
): Rebuilt {
  const problem = problems.find(({ kind }) => kind === "quorum" || kind === "leader");
  const incident =
    problem === undefined
      ? "the logs show no time in which etcd had no quorum or no leader"
      : incidentOf(timeline, problem);
  if (typeof incident === "string") return { ...NOTHING, refusal: incident };
  const text = scenarioText(incident);
  const parsed = parseScenario(text, { file: "rebuilt.yaml" });
  if (!parsed.ok) {
    const [{ found = "", expected = "" } = {}] = parsed.diagnostics;
    return { ...NOTHING, refusal: `the simulator refuses ${found}, and expects ${expected}` };
  }
  const real = incident.lasted;
  const simulated = outages(parsed.value, incident);
  const alike = simulated.filter(
    (one) => one >= OUTAGE_MIN && Math.abs(one - real) <= slackOf(incident),
  ).length;
  const cameBack = 2 * alike > simulated.length;
  const variants = cameBack ? Object.entries(parsed.value.variants) : [];
  const outcomes = variants.flatMap(([name, { about }]): Outcome[] => {
    const variant = variantOf(parsed.value, name);
    if (variant === null || Date.now() > deadline) return [];
    const options = ["--variant", name];
    return [{ name, options, about, ...compare(outages(variant, incident), simulated, incident) }];
  });
  return {
    cameBack,
    refusal: "",
    scenario: text,
    real,
    simulated,
    alike,
    outcomes,
    faults: incident.disturbances.map(({ words }) => words),
    assumed: incident.assumptions,
    skipped: variants.length - outcomes.length,
  };
}

/** The longest time without a write, for each seed. Chance matters less in a long outage, and its runs cost more. */
function outages(scenario: Scenario, { lasted, electionTimeout }: Incident): Micros[] {
  const unjudged = { ...scenario, allowUntested: [RECOVERY] };
  return (lasted > 15 * electionTimeout ? [1, 2, 3] : [1, 2, 3, 4, 5]).map((seed) => {
    const { measured, crash } = judge({ scenario: unjudged, seed }, false);
    if (crash !== null) throw new Error(crash);
    return measured[0]?.value ?? 0;
  });
}

const median = (times: readonly Micros[]): Micros =>
  times.toSorted((a, b) => a - b)[times.length >> 1] ?? 0;

function compare(
  changed: readonly Micros[],
  before: readonly Micros[],
  { electionTimeout }: Incident,
): Pick<Outcome, "lasted" | "verdict"> {
  if (changed.every((one) => one < OUTAGE_MIN)) return { lasted: 0, verdict: "prevents it" };
  const [lasted, was] = [median(changed), median(before)];
  // Elections take a random time.
  if (Math.abs(lasted - was) <= Math.max(electionTimeout, was / 10))
    return { lasted, verdict: "changes nothing" };
  return { lasted, verdict: lasted < was ? "shortens it" : "makes it worse" };
}
