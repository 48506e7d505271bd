import { type InvariantMode, PluginError } from "../../core/cluster/index.js";
import { formatDiagnostic, type Micros, type Parsed, SECOND } from "../../core/kernel/index.js";
import { printable } from "../../core/view/index.js";
import { tryPrograms } from "../../sim/campaign/index.js";
import {
  drawFaultPlan,
  keepFaults,
  readFaultIds,
  type Shrunk,
  shrinkFaultPlan,
} from "../../sim/faults/index.js";
import {
  type FaultPlan,
  NO_FAULTS,
  parseFaultPlan,
  type Scenario,
} from "../../sim/scenario/index.js";
import { loadPlugins, loadTrials } from "../../sim/simulation/index.js";
import type { Broken, PropertyMonitor } from "./monitor.js";
import type { Property } from "./property.js";
import { wordOf } from "./ready-made.js";
import { runWatched, runWatchedUntil } from "./run.js";

/** Most runs that look for fewer faults. */
const SHRINK_RUNS_MAX = 150;
const PROGRAM_RUNS_MAX = 50;

/** How much later than with all faults the violation of a program may come with fewer. */
const LATER_MAX: Micros = 10 * SECOND;
/** The same for an endless loop, which takes seconds in each run. */
const LOOP_RUNS_MAX = 2;

const NOT_DETERMINISTIC = "a program is not deterministic";

/** Which runs to check. */
export interface Seeds {
  /** First seed, 1. */
  readonly from?: number;
  /** Number of seeds, 100. */
  readonly seeds?: number;
  /** Check this seed only. */
  readonly seed?: number;
  /** With `seed`: only these faults of its plan (`1,4` or `none`), or a plan as in a scenario file. */
  readonly faults?: string;
  /** How much is checked, as with `--invariants`. Default: `cluster`, and `events` with a bug. */
  readonly invariants?: InvariantMode | undefined;
}

/** A seed that violates something, with as few faults as possible. */
export interface PropertyFailure {
  readonly seed: number;
  readonly broken: Broken;
  readonly drawn: FaultPlan;
  readonly plan: FaultPlan;
  /** How the plan was found; null if the caller gave it. */
  readonly shrunk: Shrunk | null;
  /** Units that the properties ask for. */
  readonly units: readonly string[];
}

/** The result of checking properties over many seeds. */
export interface PropertyReport {
  readonly runs: number;
  readonly failure: PropertyFailure | null;
  /** In how many runs each property of kind `sometimes` was true. */
  readonly reached: ReadonlyMap<Property, number>;
  /** What was not tested in any run, in sentences. */
  readonly untested: readonly string[];
  /** Where two runs of one seed differ, if a program is not deterministic. No other seed is run then. */
  readonly difference?: string;
}

/**
 * Runs seed after seed until one violates a property, an invariant or an expectation, and looks for the fewest faults
 * that still do. Other work of the process continues between two runs, and `signal` ends the check early.
 */
export async function checkProperties(
  scenario: Scenario,
  properties: readonly Property[],
  options: Seeds & { readonly signal?: AbortSignal } = {},
  onRun: (runs: number) => void = () => undefined,
): Promise<PropertyReport> {
  const reached = new Map(
    properties.flatMap((each) => (each.kind === "sometimes" ? [[each, 0]] : [])),
  );
  const units = new Map<string, boolean>();
  const words = new Set<string>();
  let started = false;
  const { invariants, signal } = options;
  await loadTrials(scenario, invariants);
  const loaded = await loadPlugins(scenario);
  if (!loaded.ok) throw new PluginError(loaded.diagnostics.map(formatDiagnostic).join("\n"));
  const from = options.seed ?? options.from ?? 1;
  const seeds = options.seed === undefined ? (options.seeds ?? 100) : 1;
  const doubts = tryPrograms({ scenario, seed: from, invariants });
  const refused = (runs: number, difference: string | null): PropertyReport =>
    difference === null
      ? { runs, failure: null, reached, untested: doubts.untested }
      : { runs, failure: null, reached, untested: [NOT_DETERMINISTIC], difference };
  if (doubts.difference !== null) return refused(0, doubts.difference);
  for (let seed = from; seed < from + seeds; seed++) {
    const drawn = drawFaultPlan(scenario, seed);
    const plan = options.faults === undefined ? drawn : planOf(options.faults, scenario, drawn);
    const run = (candidate: FaultPlan, until?: Micros) =>
      runWatched({ scenario, seed, plan: candidate, invariants }, properties, until);
    const monitor =
      signal === undefined
        ? run(plan)
        : await runWatchedUntil(signal, { scenario, seed, plan, invariants }, properties);
    if (monitor === null) return { runs: seed - from, failure: null, reached, untested: [] };
    const { broken } = monitor;
    for (const property of monitor.reached) reached.set(property, (reached.get(property) ?? 0) + 1);
    for (const [unit, found] of monitor.units) units.set(unit, found || units.get(unit) === true);
    for (const word of monitor.words) words.add(word);
    started ||= monitor.started;
    const runs = seed - from + 1;
    onRun(runs);
    await othersContinue();
    // What a program does wrong, such as I/O, says more than the crash that follows.
    if (doubts.untested.length > 0 && broken?.kind !== "invariant") return refused(runs, null);
    if (broken === null) continue;
    const { difference } = tryPrograms({ scenario, seed, plan, invariants });
    if (difference !== null) return refused(runs, difference);
    const given = options.faults !== undefined;
    const shrunk = given ? null : await shrink(scenario, drawn, broken, run);
    const smallest = shrunk?.plan ?? plan;
    // A smaller plan may violate it at another time.
    const again = run(smallest).broken ?? broken;
    const failure = {
      seed,
      broken: again,
      drawn,
      plan: smallest,
      shrunk,
      units: [...units.keys()],
    };
    return { runs, failure, reached, untested: [] };
  }
  const isOneRun = options.seed !== undefined;
  const unused = loaded.warnings.map(({ found, advice }) => `there is ${found}. ${advice}`);
  const untested = isOneRun
    ? []
    : [
        ...unused,
        ...untestedIn(scenario, { reached, units, started, seeds }),
        ...unsaid(properties, words),
      ];
  return { runs: seeds, failure: null, reached, untested };
}

/** Looks for the fewest faults that violate the same. */
async function shrink(
  { programs }: Scenario,
  drawn: FaultPlan,
  broken: Broken,
  run: (plan: FaultPlan, until?: Micros) => PropertyMonitor,
): Promise<Shrunk> {
  // Runs with programs are slower, so they skip what comes long after the violation.
  const isSlow = programs !== undefined;
  const runsMax = isSlow ? PROGRAM_RUNS_MAX : SHRINK_RUNS_MAX;
  return shrinkFaultPlan(
    isSlow ? { faults: drawn.faults.filter(({ at }) => at <= broken.at) } : drawn,
    async (plan) => {
      await othersContinue();
      const found = run(plan, isSlow ? broken.at + LATER_MAX : undefined).broken;
      return found !== null && found.kind === broken.kind && found.name === broken.name;
    },
    {
      runsMax: broken.name === "program-loop" ? LOOP_RUNS_MAX : runsMax,
      isTimingSensitive: isSlow,
    },
  );
}

/** Lets timers and messages of the test runner through, since a run blocks the process. */
function othersContinue(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function planOf(faults: string, scenario: Scenario, drawn: FaultPlan): FaultPlan {
  if (faults === "none") return NO_FAULTS;
  if (!/^[\d,\s-]+$/.test(faults)) return accepted(parseFaultPlan(faults, "faults", scenario));
  return accepted(keepFaults(drawn, accepted(readFaultIds(faults))));
}

function accepted<T>(parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  const [problem] = parsed.diagnostics;
  throw new TypeError(`faults: found ${problem?.found}, expected ${problem?.expected}`);
}

/** Ready-made properties whose word no program has said, as after a typing error. */
function unsaid(properties: readonly Property[], words: ReadonlySet<string>): string[] {
  const said = printable([...words].slice(0, 10).join(", ")) || "nothing";
  return properties.flatMap(({ name, holds }) => {
    const word = wordOf(holds);
    return word === null || words.has(word)
      ? []
      : `"${name}" waits for say("${word}"), but the programs said ${said}`;
  });
}

interface Coverage {
  readonly reached: ReadonlyMap<Property, number>;
  readonly units: ReadonlyMap<string, boolean>;
  readonly started: boolean;
  readonly seeds: number;
}

function untestedIn(scenario: Scenario, { reached, units, started, seeds }: Coverage): string[] {
  const runs = seeds === 1 ? "the run" : `any of ${seeds} runs`;
  if (!started) {
    return [`nothing started in ${runs}: neither etcd, nor fleet, nor a unit of the properties`];
  }
  const missing = [...units].flatMap(([unit, found]) => (found ? [] : [unit]));
  const declared = new Set(scenario.units.map(({ name }) => name));
  return [
    ...missing.map((unit) =>
      declared.has(unit) || declared.has(unit.replace(/@[^.]*\./, "@."))
        ? `no host loaded ${unit} in ${runs}; start it, as with .at("10s", "start ${unit}")`
        : `no host had a unit ${unit} in ${runs}; the cluster declares ${[...declared].join(", ") || "no unit"}`,
    ),
    ...[...reached].flatMap(([{ name }, count]) =>
      count === 0 ? [`"${name}" was never true in ${runs}`] : [],
    ),
  ];
}
