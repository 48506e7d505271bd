import type { JudgedProperty } from "../../core/kernel/index.js";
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
import { mainFailureOf, type Tally } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import { daemonZeros } from "./daemon-zeros.js";
import { drillReport } from "./drills.js";
import { unmatchedWords } from "./entries.js";
import { drillWarnings, trialWarnings } from "./listed.js";
import { modelZeros } from "./model-zeros.js";
import { manifestZeros, unlistedZeros } from "./pods.js";
import { propertyZeros, slowProperties } from "./property-zeros.js";
import { releaseZeros } from "./release-zeros.js";
import { rolloutZeros } from "./rollouts.js";
import { titleOf } from "./tested.js";
import { droppedZeros, openTrialZeros, partialTrialZeros, trialZeros } from "./trial-zeros.js";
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

/** What runs that violated nothing have left untested. */
export interface Gaps {
  /** Why they are still no pass, unless each is accepted. A detail may have several lines. */
  readonly open: readonly JudgedProperty[];
  /** What chance or the user's intent can explain, and therefore changes no verdict. */
  readonly warnings: readonly string[];
}

/** @param scenario - whose `accept` may name it. Without one, nothing was tested, so it cannot be accepted */
export const openProperty = (
  name: string,
  detail: string,
  scenario?: Scenario,
): JudgedProperty => ({
  name,
  state: "open",
  detail,
  ...(scenario?.allowUntested?.includes(name) && { isAccepted: true }),
});

/** The reasons for no verdict, in lines. */
export const untestedIn = ({ open }: Pick<Gaps, "open">): string[] =>
  open.flatMap(({ isAccepted, detail }) => (isAccepted ? [] : detail.split("\n")));

/** `one-seed`: the caller chose the seed, as fast-check does, so its other calls may test the rest. */
export type Extent = "complete" | "one-seed" | "interrupted";

/** How a check was called. */
interface Call {
  readonly extent: Extent;
  /** Whether a `publish` of `cluster()` has implied the update. */
  readonly isUpdateImplied?: boolean;
  /** The properties that a test has written, but has not passed to its check. */
  readonly dropped?: readonly Zero[];
  /** False if the check has found the routes by itself, so that nobody has asked for each of them. */
  readonly areRoutesChosen?: boolean;
  /** How this caller adds a name to `accept`. */
  readonly howToAccept: (name: string) => string;
}

/** Judges what the runs of a subject have tested. */
export async function gapsIn(row: CheckRow, call: Call): Promise<Gaps> {
  const { tally, findings, doubts, trials } = row;
  const { programs } = tally.tested;
  const { scenario } = tally.subject;
  const ofMachine = machineWarnings(programs);
  if (doubts !== null) {
    const lines = [...reasonsOfDoubts(row, doubts), ...ofMachine].map(printable);
    return { open: [openProperty("runs", lines.join("\n"))], warnings: [] };
  }
  if (mainFailureOf(row) !== null || call.extent === "interrupted")
    return { open: [], warnings: ofMachine };
  const isOfTrials = hasTrials(scenario);
  const limit = isOfTrials ? trials?.limit : undefined;
  // Like a single seed, a part of the trials need not reach everything.
  const hasAllTrials = isWholeTrial(trialOf(scenario)) && limit === undefined;
  const isComplete = call.extent === "complete" && (!isOfTrials || hasAllTrials);
  const zeros = await zerosIn(row, call, isComplete);
  const open = limit === undefined ? [] : [openProperty("trials", printable(limit))];
  const warnings = slowProperties(tally.tested).map(printable);
  for (const { name, text, isOpen, isProven } of zeros) {
    const isAccepted = scenario.allowUntested?.includes(name) === true;
    const told = printable(
      isAccepted ? text : `${text}. If this is meant, ${call.howToAccept(name)}`,
    );
    if (isOpen && (isComplete || isProven)) open.push(openProperty(name, told, scenario));
    else if (!isAccepted) warnings.push(told);
  }
  // These decide nothing by themselves, but may be why nothing was tested.
  const caveats = [...programs.flatMap(caveatsOf), ...programs.flatMap(loadNotesOf)].map(printable);
  const last = open.findLast(({ isAccepted }) => !isAccepted);
  return {
    open: open.map((each) =>
      each === last ? { ...each, detail: [each.detail, ...caveats].join("\n") } : each,
    ),
    warnings: [
      ...drillWarnings(findings),
      ...trialWarnings(findings, scenario),
      ...(last === undefined ? caveats : []),
      ...warnings,
      ...unmatchedWords(tally, zeros),
      ...ofMachine,
    ],
  };
}

/** Why no run says anything. */
function reasonsOfDoubts(
  { tally, firstRun }: CheckRow,
  doubts: NonNullable<CheckRow["doubts"]>,
): string[] {
  if (doubts.difference !== null) return [NOT_DETERMINISTIC];
  const { programs } = tally.tested;
  const unfit = unfitIn(firstRun?.audit);
  // A server that has replied has started, so what it lacked at its start would only bury its reply.
  const hasReplied = unfit?.hasReplied === true;
  const isOnlyLocked = unfit?.lacks === "login";
  const before = isOnlyLocked ? [] : programs.flatMap(hasReplied ? refusalsOf : caveatsOf);
  // If one of the user's servers fails at its start, its dependencies are not the cause.
  const spared = unfit?.lacks ? dependenciesOf(tally.subject.scenario) : [];
  const suspects = programs.filter((program) => !spared.includes(titleOf(program)));
  const after = hasReplied ? [] : suspects.flatMap(lacksOf);
  // A pod that dials the API gets the real one, but the client does not.
  const ofApi = doubts.untested.some((line) => line.includes("connects to the API of Kubernetes"))
    ? ["Or add --api, which runs the real one in the simulation."]
    : [];
  return [...before, ...doubts.untested, ...ofApi, ...after];
}

async function zerosIn(row: CheckRow, call: Call, isComplete: boolean): Promise<Zero[]> {
  const { isUpdateImplied = false, areRoutesChosen = true, dropped = [] } = call;
  const { tally } = row;
  const { scenario } = tally.subject;
  const ofAssertions = assertionZeros(tally.tested);
  const acceptsAll = scenario.allowUntested?.includes("assertions") === true;
  return [
    ...(isComplete ? await unreachedZeros(tally) : []),
    ...modelZeros(scenario, tally),
    ...drillZeros(row),
    ...trialZeros(row, isComplete),
    ...openTrialZeros(row),
    ...partialTrialZeros(row, areRoutesChosen),
    ...(hasTrials(scenario) ? droppedZeros(row) : zerosOfSeeds(row)),
    ...releaseZeros(tally, isUpdateImplied),
    ...propertyZeros(tally),
    // fast-check may draw no request for one seed.
    ...(isComplete ? daemonZeros(tally.tested) : []),
    ...dropped,
    ...unlistedZeros(scenario),
    ...retiredZeros(scenario),
    ...manifestZeros(scenario),
    ...ofAssertions.map((zero) => (acceptsAll ? { ...zero, name: "assertions" } : zero)),
  ];
}

function drillZeros({ drills = [], tally }: CheckRow): Zero[] {
  return drills.flatMap((drill): Zero | [] => {
    const { name, outcome, text } = drillReport(drill, tally.subject.scenario);
    if (outcome === "passed" || outcome === "failed") return [];
    const why =
      outcome === "unknown"
        ? `has no verdict: ${text}`
        : "was not run, because an earlier one met a rate limit";
    return { name: "drills", text: `the drill "${name}" ${why}`, isOpen: true, isProven: true };
  });
}

const loadNotesOf = ({ name, hasUncalledExport, ioAtLoad = [] }: TestedProgram): string[] => [
  ...(hasUncalledExport ? [`${name}: ${UNCALLED_EXPORT}`] : []),
  ...ioAtLoad.map(
    (call) => `${name}: ${IO_AT_LOAD}${call}. The package may behave differently on a real host`,
  ),
];

/** A pass says nothing about a bug that is no longer planted, or about requests that are no longer made. */
const retiredZeros = (scenario: Scenario): Zero[] =>
  retiredIn(scenario).map((name) => ({
    name,
    text: `${name} is no longer checked; remove it`,
    isOpen: true,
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
    zero.name === "writes" && zero.isOpen && isLate && hasKept
      ? { ...zero, text: `${zero.text}${late}`, isOpen: false }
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
        `${titleOf(program)} printed beyond the limit of ${outputLimit} in a run, so only the last lines of its processes were kept. Lower its log level`,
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

/** What the user's properties wait for, and no run has had. */
async function unreachedZeros(tally: Tally): Promise<Zero[]> {
  const { scenario, properties } = tally.subject;
  if (properties === undefined) return [];
  const loaded = await loadPlugins(scenario);
  const ofPlugins = (loaded.ok ? loaded.warnings : []).map(({ found, advice }) =>
    openZero("plugins", `there is ${found}. ${advice.replace(/\.$/, "")}`),
  );
  return [...ofPlugins, ...unreached(tally)];
}

const openZero = (name: string, text: string): Zero => ({ name, text, isOpen: true });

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

function unreached(tally: Tally): Zero[] {
  const runs = tally.runs === 1 ? "the run" : `any of ${tally.runs} runs`;
  if (!tally.started) {
    const text = `nothing started in ${runs}: neither etcd, nor fleet, nor a unit of the properties`;
    return [openZero("work", text)];
  }
  const missing = [...tally.units].flatMap(([unit, found]) => (found ? [] : [unit]));
  const declared = new Set(tally.subject.scenario.units.map(({ name }) => name));
  return [
    ...missing.map((unit) =>
      openZero(
        unit,
        declared.has(unit) || declared.has(unit.replace(/@[^.]*\./, "@."))
          ? `no host loaded ${unit} in ${runs}; start it, as with .at("10s", "start ${unit}")`
          : `no host had a unit ${unit} in ${runs}; the cluster declares ${[...declared].join(", ") || "no unit"}`,
      ),
    ),
    ...[...sometimesOf(tally)].flatMap(([{ name }, count]) =>
      count === 0
        ? openZero(
            name,
            `"${name}" was never true in ${runs}; run more seeds, or add faults or work that lead there`,
          )
        : [],
    ),
  ];
}
