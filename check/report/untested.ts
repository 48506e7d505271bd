import { formatDuration, printable } from "../../core/view/index.js";
import {
  isProperty,
  type Property,
  surveyIn,
  type TestedProgram,
  THIS_THREAD,
  unfitIn,
  wordOf,
} from "../../sim/runs/index.js";
import {
  dependenciesOf,
  hasTrials,
  isWholeTrial,
  retiredIn,
  type Scenario,
  trialOf,
} from "../../sim/scenario/index.js";
import { IO_AT_LOAD, loadPlugins, REFUSED, UNCALLED_EXPORT } from "../../sim/simulation/index.js";
import { type CheckRow, mainFailureOf, type Tally } from "../search/index.js";
import { daemonZeros } from "./daemon-zeros.js";
import { drillReport } from "./drills.js";
import { drillWarnings, trialWarnings } from "./listed.js";
import { manifestZeros, unlistedZeros } from "./pods.js";
import { propertyZeros } from "./property-zeros.js";
import { releaseZeros } from "./release-zeros.js";
import { rolloutZeros } from "./rollouts.js";
import { untestedRoutes } from "./routes.js";
import { titleOf } from "./tested.js";
import { droppedZeros, openTrialZeros, trialZeros } from "./trial-zeros.js";
import {
  addonZeros,
  assertionZeros,
  diskZeros,
  faultZeros,
  historyZeros,
  programZeros,
  serverZeros,
  setupZeros,
  upgradeZeros,
  verdictZeros,
  workloadZeros,
  workZeros,
  type Zero,
} from "./zeros.js";

const NOT_DETERMINISTIC = "a program is not deterministic";

const RANDOM_ADDRESSES =
  "this machine keeps ASLR on, so a program that orders by address may not repeat its runs. In Docker, add --security-opt seccomp=unconfined";

const REAL_COUNTER =
  "this Linux cannot hide the counter of the CPU, so a program that reads it may not repeat its runs. Use Linux 6.12 or later";

/** What the real machine has done to all programs, and so is said once, whatever the verdict is. */
export function machineWarnings(programs: readonly TestedProgram[]): string[] {
  const cpu = programs.find(({ experimentalCpu }) => experimentalCpu)?.experimentalCpu;
  const experimental = `the native engine on ${cpu} is experimental. It was tested under QEMU, and no real ${cpu} machine has run it`;
  return [
    ...(cpu === undefined ? [] : [experimental]),
    ...(programs.some(({ hasRandomAddresses }) => hasRandomAddresses) ? [RANDOM_ADDRESSES] : []),
    ...(programs.some(({ hasRealCounter }) => hasRealCounter) ? [REAL_COUNTER] : []),
  ];
}

/** What runs that violated nothing have left untested, in sentences. */
export interface Gaps {
  /** Why they are still no pass. */
  readonly untested: readonly string[];
  /** What chance or the user's intent can explain, and therefore fails no check. */
  readonly warnings: readonly string[];
}

/** `one-seed`: the caller chose the seed, as fast-check does, so its other calls may test the rest. */
export type Extent = "complete" | "one-seed" | "interrupted";

/** How a check was called. */
interface Call {
  readonly extent: Extent;
  /** Names in addition to the scenario's `allow_untested`. */
  readonly allowed?: readonly string[] | undefined;
  /** Whether a `publish` of `cluster()` has implied the update. */
  readonly isUpdateImplied?: boolean;
  /** The properties that a test has written, but has not passed to its check. */
  readonly dropped?: readonly Zero[];
  /** How this caller adds a name to `allow_untested`. */
  readonly howToAllow: (name: string) => string;
}

/** Judges what the runs of a subject have tested. */
export async function gapsIn(
  row: CheckRow,
  { extent, allowed = [], isUpdateImplied = false, dropped = [], howToAllow }: Call,
): Promise<Gaps> {
  const { tally, findings, doubts, firstRun, drills = [], trials } = row;
  const refusals = tally.tested.programs.flatMap(caveatsOf).map(printable);
  const ofMachine = machineWarnings(tally.tested.programs);
  if (doubts !== null) {
    const { programs } = tally.tested;
    const unfit = unfitIn(firstRun?.audit);
    // A server that has replied has started, so what it lacked at its start would only bury its reply.
    const hasReplied = unfit?.hasReplied === true;
    const isOnlyLocked = unfit?.lacks === "login";
    const before = isOnlyLocked ? [] : hasReplied ? programs.flatMap(refusalsOf) : refusals;
    // If one of the user's servers fails at its start, its dependencies are not the cause.
    const spared = unfit?.lacks ? dependenciesOf(tally.subject.scenario) : [];
    const suspects = programs.filter((program) => !spared.includes(titleOf(program)));
    const after = hasReplied ? [] : suspects.flatMap(lacksOf);
    // A pod that dials the API gets the real one, but the client does not.
    const ofApi = doubts.untested.some((line) => line.includes("connects to the API of Kubernetes"))
      ? ["Or add --api, which runs the real one in the simulation."]
      : [];
    const untested =
      doubts.difference === null
        ? [...before, ...doubts.untested, ...ofApi, ...after].map(printable)
        : [NOT_DETERMINISTIC];
    return { untested: [...untested, ...ofMachine], warnings: [] };
  }
  if (mainFailureOf(row) !== null || extent === "interrupted")
    return { untested: [], warnings: ofMachine };
  const { scenario } = tally.subject;
  const ofTrials = new Set([
    ...(trials?.result
      ? trialWarnings(trials.result, findings, scenario.workload?.steps !== undefined, scenario)
      : []),
    ...(row.routes?.result ? trialWarnings(row.routes.result, findings, true, scenario) : []),
    ...(row.deploy?.result ? trialWarnings(row.deploy.result, findings, true, scenario) : []),
    ...untestedRoutes(row),
  ]);
  const isOfTrials = hasTrials(scenario);
  const limit = isOfTrials ? trials?.limit : undefined;
  // Like a single seed, a part of the trials need not reach everything.
  const hasAllTrials = isWholeTrial(trialOf(scenario)) && limit === undefined;
  const isComplete = extent === "complete" && (!isOfTrials || hasAllTrials);
  const untested = isComplete ? await propertyGaps(tally) : [];
  if (limit !== undefined) untested.push(limit);
  const warnings = tally.unseenUnits.map(
    (unit) => `an expectation is about ${unit}, which no host had in any run`,
  );
  for (const { name, outcome, text } of drills.map((drill) => drillReport(drill, scenario)))
    if (outcome === "unknown") warnings.push(`the drill "${name}" has no verdict: ${text}`);
    else if (outcome === "not-run")
      warnings.push(`the drill "${name}" was not run, because an earlier one met a rate limit`);
  for (const text of tally.standIns)
    warnings.push(`the cluster's health is unknown, because ${text}`);
  const isAllowed = (name: string): boolean =>
    allowed.includes(name) || scenario.allowUntested?.includes(name) === true;
  const zeros = [
    ...trialZeros(row, isComplete),
    ...openTrialZeros(row),
    ...(isOfTrials ? droppedZeros(row) : zerosOfSeeds(row)),
    ...releaseZeros(tally, isUpdateImplied),
    ...propertyZeros(tally),
    // fast-check may draw no request for one seed.
    ...(isComplete ? daemonZeros(tally.tested) : []),
    ...dropped,
    ...unlistedZeros(scenario),
    ...retiredZeros(scenario),
    ...manifestZeros(scenario),
    ...(isAllowed("assertions") ? [] : assertionZeros(tally.tested)),
  ];
  for (const { name, text, fails, isProven } of zeros) {
    if (isAllowed(name)) continue;
    const sentences = `${text}. If this is meant, ${howToAllow(name)}`;
    (fails && (isComplete || isProven) ? untested : warnings).push(sentences);
  }
  // These fail no check by themselves, but may be why nothing was tested.
  const notes = untested.length > 0 ? untested : warnings;
  notes.unshift(...refusals);
  for (const { name, hasUncalledExport, ioAtLoad = [] } of tally.tested.programs) {
    if (hasUncalledExport) notes.push(`${name}: ${UNCALLED_EXPORT}`);
    for (const call of ioAtLoad) {
      notes.push(
        `${name}: ${IO_AT_LOAD}${call}. The package may behave differently on a real host`,
      );
    }
  }
  return {
    untested: untested.map(printable),
    warnings: [...drillWarnings(findings), ...ofTrials, ...warnings.map(printable), ...ofMachine],
  };
}

/** A pass says nothing about a bug that is no longer planted, or about requests that are no longer made. */
const retiredZeros = (scenario: Scenario): Zero[] =>
  retiredIn(scenario).map((name) => ({
    name,
    text: `${name} is no longer checked; remove it`,
    fails: true,
    isProven: true,
  }));

/**
 * The faults of a seed do not wait for a service that starts slowly, and may leave it no time for a write. The drills do wait.
 * If they have read their writes back, such seeds leave a gap, but the check has a verdict.
 */
function zerosOfWrites({
  tally,
  drills = [],
  firstRun,
}: Pick<CheckRow, "tally" | "drills" | "firstRun">): Zero[] {
  const { faults } = tally.subject.scenario;
  const { readyAt = 0 } = surveyIn(firstRun?.audit);
  const isLate = faults.kind === "budget" && readyAt > faults.budget.from;
  const hasKept = drills.some(({ verdict }) => verdict?.audit?.outcome === "kept");
  const late = `. The service took its first write after ${formatDuration(readyAt)}, when the faults of a seed have begun, so only the drills show that writes are kept`;
  return workloadZeros(tally.tested).map((zero) =>
    zero.name === "writes" && zero.fails && isLate && hasKept
      ? { ...zero, text: `${zero.text}${late}`, fails: false }
      : zero,
  );
}

const zerosOfSeeds = ({ tally, drills, firstRun }: CheckRow): Zero[] => [
  ...programZeros(tally.tested),
  ...setupZeros(tally),
  ...zerosOfWrites({ tally, firstRun, ...(drills && { drills }) }),
  ...rolloutZeros(tally),
  ...serverZeros(tally.tested, drills && dependenciesOf(tally.subject.scenario)),
  ...addonZeros(tally),
  ...workZeros(tally.tested),
  ...verdictZeros(tally),
  ...diskZeros(tally),
  ...upgradeZeros(tally),
  ...faultZeros(tally),
  ...historyZeros(tally),
];

/** The calls and the output of a program that the simulation did not take. */
export const refusalsOf = ({ refused, outputLimit, ...program }: TestedProgram): string[] => [
  ...(refused === undefined ? [] : [`${titleOf(program)}: ${REFUSED}${refused.join("; ")}`]),
  ...(outputLimit === undefined
    ? []
    : [
        `${titleOf(program)} printed beyond the limit of ${outputLimit} in a run, so only the last lines of its processes were kept`,
      ]),
];

export const lacksOf = ({ lacked, ...program }: TestedProgram): string[] =>
  lacked === undefined
    ? []
    : [`${titleOf(program)} asked for these, which the simulation lacks: ${lacked.join(", ")}`];

/** Where a program's world has differed from a new, real host. */
function caveatsOf(program: TestedProgram): string[] {
  const [name, { realFiles }] = [titleOf(program), program];
  return [
    ...refusalsOf(program),
    ...(realFiles === undefined
      ? []
      : [
          `${name} changed its copy of the real ${realFiles.join(", ")}. Unless you have prepared that data, remove it, because each host begins with it`,
        ]),
  ];
}

async function propertyGaps(tally: Tally): Promise<string[]> {
  const { scenario, properties } = tally.subject;
  if (properties === undefined) return [];
  const loaded = await loadPlugins(scenario);
  return [
    ...(loaded.ok ? loaded.warnings : []).map(
      ({ found, advice }) => `there is ${found}. ${advice}`,
    ),
    ...unreached(tally),
  ];
}

/**
 * Says so if a violated property holds when its run is repeated. Call it in a thread that has not evaluated the
 * properties yet, because what one keeps from run to run would make it fail again.
 */
export async function unrepeatedIn(row: CheckRow): Promise<string[]> {
  const { subject } = row.tally;
  const failure = mainFailureOf(row);
  if (failure === null || !isProperty(failure.first)) return [];
  const {
    first,
    shrunk,
    verdict: { seed },
  } = failure;
  const violated = subject.properties?.list.find(({ name }) => name === first.name);
  // Ready-made properties are known to repeat.
  if (violated === undefined || wordOf(violated.holds) !== null) return [];
  const again = await THIS_THREAD.run({ ...subject, seed, plan: shrunk.plan, ends: "failure" });
  if (again.failed) return [];
  return [
    `"${first.name}" failed in seed ${seed}, but not when that run was repeated; a property must not keep state between runs`,
  ];
}

/** In how many runs each property of kind `sometimes` was true. */
export function sometimesOf({ subject, reached }: Tally): ReadonlyMap<Property, number> {
  const all = subject.properties?.list ?? [];
  return new Map(
    all.flatMap((each, i) => (each.kind === "sometimes" ? [[each, reached.get(i) ?? 0]] : [])),
  );
}

function unreached(tally: Tally): string[] {
  const runs = tally.runs === 1 ? "the run" : `any of ${tally.runs} runs`;
  if (!tally.started) {
    return [`nothing started in ${runs}: neither etcd, nor fleet, nor a unit of the properties`];
  }
  const missing = [...tally.units].flatMap(([unit, found]) => (found ? [] : [unit]));
  const declared = new Set(tally.subject.scenario.units.map(({ name }) => name));
  return [
    ...missing.map((unit) =>
      declared.has(unit) || declared.has(unit.replace(/@[^.]*\./, "@."))
        ? `no host loaded ${unit} in ${runs}; start it, as with .at("10s", "start ${unit}")`
        : `no host had a unit ${unit} in ${runs}; the cluster declares ${[...declared].join(", ") || "no unit"}`,
    ),
    ...[...sometimesOf(tally)].flatMap(([{ name }, count]) =>
      count === 0 ? [`"${name}" was never true in ${runs}`] : [],
    ),
  ];
}

/** Tells what was not tested. */
export function gapsOf({
  untested,
  difference,
  hasProperties = true,
}: {
  readonly untested: readonly string[];
  readonly difference?: string | undefined;
  readonly hasProperties?: boolean;
}): string {
  if (difference !== undefined)
    return [
      difference,
      ...untested.filter((gap) => gap === RANDOM_ADDRESSES || gap === REAL_COUNTER),
    ].join("\n");
  const heading = hasProperties ? "The properties were not tested:" : "The runs tested too little:";
  return [heading, ...untested.map((gap) => `  ${gap}`)].join("\n");
}
