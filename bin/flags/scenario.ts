import { badValue, readSafeguard } from "../../adapters/files/input/index.js";
import { INVARIANTS, RETIRED_BUGS } from "../../core/checks/cluster/index.js";
import { drawFaultPlan, keepFaults, readFaultIds } from "../../sim/faults/index.js";
import {
  acceptedInRuns,
  BUGS,
  choicesOf,
  counterfactual,
  electionDefaults,
  type FaultPlan,
  hasNextVersion,
  hasRoutes,
  hasTrials,
  loadScenario,
  NO_FAULTS,
  parseFaultPlan,
  parseTrial,
  REAL_ADDONS,
  type Scenario,
  SPINS_MAX,
  trialOf,
  variantOf,
  withAccepted,
  withMaxWrites,
  withRulesAndDate,
  withTrial,
  wordsOfChoices,
} from "../../sim/scenario/index.js";
import { loadPlugins } from "../../sim/simulation/index.js";
import { wrongKind } from "../input/file-kind.js";
import { findScenario } from "../input/scenarios.js";
import { keepInput } from "../output/index.js";
import { accept, refuse, refuseIn, warnOfRetired } from "../terminal/refuse.js";
import { wordsOf } from "./option-table.js";
import { CHANGES, type ScenarioFlags } from "./scenario-options.js";

/**
 * Reads a scenario, found as {@link findScenario} does, and applies the options. Ends the program if the scenario or
 * an option is invalid. {@link loadCode} must follow before it runs.
 */
export function readScenario(argument: string, flags: ScenarioFlags): Scenario {
  const path = accept(findScenario(argument));
  keepInput(path);
  const loaded = loadScenario(path, { invariants: Object.keys(INVARIANTS), onInclude: keepInput });
  const other = loaded.ok ? null : wrongKind(path, "scenario");
  return withFlags(other === null ? accept(loaded) : refuse([other]), flags);
}

/** The safeguards that need neither etcd nor fleet. */
const OF_UPDATES: readonly string[] = ["updateProfile", "maxReboots"];

/** Applies the options to a scenario. Ends the program if one is invalid. */
export function withFlags(given: Scenario, flags: ScenarioFlags): Scenario {
  const scenario = withTrial(
    withMaxWrites(withRulesAndDate(variantFor(given, flags), flags.date), flags.maxWrites),
    flags.trial,
  );
  const trial = parseTrial(flags.trial);
  if (trial?.kind === "upgrade" && !hasNextVersion(scenario))
    refuseIn(
      "--trial",
      "no next version",
      "--upgrade-to",
      "Copy the whole command from the report.",
    );
  const hasModule = scenario.workload?.client && trial?.kind !== "upgrade";
  if (trial !== undefined && (!hasTrials(scenario) || hasModule))
    refuseIn(
      "--trial",
      "no steps",
      "--step and --view, or --write and --read",
      "Copy the whole command from the report.",
    );
  const lacksRoutes = trial?.kind === "routes" && !hasRoutes(scenario);
  const needsSteps = trial?.kind === "steps" || trial?.kind === "start";
  if (lacksRoutes || (needsSteps && trialOf(given)?.kind === "routes"))
    refuseIn(
      "--trial",
      `the trial ${flags.trial}`,
      "a number beside --step, or a route beside --tests or --openapi",
      "Copy the whole command from the report.",
    );
  if (flags.date !== undefined && flags.date !== scenario.date) {
    const found = `the scenario ${scenario.name}`;
    const expected = "one with programs, and without updates or time zones";
    const advice = "Give the scenario the key date instead.";
    refuseIn("--date", found, expected, advice);
  }
  const { bug: bugs = [] } = flags;
  for (const name of bugs) {
    if (RETIRED_BUGS.has(name)) warnOfRetired("--bug", name);
    else requireKnown(BUGS, "--bug", name);
  }
  if (flags.etcdVersion !== undefined && scenario.withoutEtcd)
    refuseIn("--etcd", "hosts without the simulated etcd", "a cluster with it", "Leave it out.");
  const { etcdVersion: version = scenario.etcd.version } = flags;
  let safeguards = safeguardsWithEtcd(scenario, version);
  for (const text of flags.safeguard ?? []) {
    const safeguard = accept(readSafeguard(text));
    if (scenario.withoutEtcd && !Object.keys(safeguard).some((key) => OF_UPDATES.includes(key)))
      refuseIn(
        "--safeguard",
        `${text}, which changes nothing, because these hosts run neither etcd nor fleet`,
        "only options that this run uses",
        "Leave it out.",
      );
    safeguards = { ...safeguards, ...safeguard };
  }
  const { spinAt = [] } = flags;
  if (spinAt.length > SPINS_MAX)
    badFlag("--spin-at", `${spinAt.length} places`, `up to ${SPINS_MAX}`, []);
  const accepting = withAccepted(scenario, flags.accept ?? []);
  return {
    ...accepting,
    etcd: { ...scenario.etcd, version },
    safeguards,
    bugs: [...new Set([...scenario.bugs, ...bugs])].sort(),
    ...(flags.realAddons && { allowUntested: [...(accepting.allowUntested ?? []), REAL_ADDONS] }),
    ...(flags.quietTime === undefined ? {} : { quietTime: flags.quietTime }),
    ...(flags.fileSystem && { fileSystem: flags.fileSystem }),
    ...(flags.spinAt && { spins: flags.spinAt }),
  };
}

/** The settings of elections follow the defaults of another version, unless the scenario differs from those of its own. */
function safeguardsWithEtcd(
  { etcd, safeguards }: Scenario,
  version: string,
): Scenario["safeguards"] {
  const [before, after] = [electionDefaults(etcd.version), electionDefaults(version)];
  const follow = (key: keyof typeof before): boolean =>
    (safeguards[key] === before[key] ? after : safeguards)[key];
  return { ...safeguards, preVote: follow("preVote"), checkQuorum: follow("checkQuorum") };
}

/** The words of `orrery run` that change its scenario as these flags have. */
export const changeWords = (scenario: Scenario, flags: ScenarioFlags): string[] =>
  wordsOf(CHANGES, { ...flags, accept: acceptedInRuns(scenario, flags.accept) });

/** Loads the plugins of a scenario. Ends the program if it can't. */
export async function loadCode(scenario: Scenario): Promise<Scenario> {
  return accept(await loadPlugins(scenario));
}

/** {@link readScenario}, and then {@link loadCode}. */
export function openScenario(argument: string, flags: ScenarioFlags): Promise<Scenario> {
  return loadCode(readScenario(argument, flags));
}

/** The scenario itself, its counterfactual, or one of its variants. */
function variantFor(
  scenario: Scenario,
  { counterfactual: other, variant }: ScenarioFlags,
): Scenario {
  if (variant !== undefined) {
    const names = Object.keys(scenario.variants);
    const expected =
      names.length === 0 ? "a scenario that has variants" : "a variant of this scenario";
    return variantOf(scenario, variant) ?? badFlag("--variant", variant, expected, names);
  }
  if (other !== true) return scenario;
  const expected = "a scenario that has a counterfactual";
  return counterfactual(scenario) ?? badFlag("--counterfactual", scenario.name, expected, []);
}

function requireKnown(catalogue: object, flag: string, name: string): void {
  const names = Object.keys(catalogue);
  if (!names.includes(name)) badFlag(flag, name, "a known name", names);
}

function badFlag(flag: string, found: string, expected: string, names: readonly string[]): never {
  refuse([badValue(flag, found, expected, names)]);
}

/** Values of the options that {@link planOptions} adds. */
export interface PlanFlags {
  readonly faults?: string;
  readonly faultPlan?: string;
  /** The kept failure from which that plan comes. */
  readonly failure?: string;
}

/** The fault plan of a run: the one drawn from the seed, a part of it, or the one in `--fault-plan`. */
export function choosePlan(scenario: Scenario, seed: number, flags: PlanFlags): FaultPlan {
  if (flags.faultPlan !== undefined) {
    return accept(parseFaultPlan(flags.faultPlan, flags.failure ?? "--fault-plan", scenario));
  }
  const drawn = drawFaultPlan(scenario, seed);
  if (flags.faults === undefined || flags.faults === "all") return drawn;
  if (flags.faults === "none") return NO_FAULTS;
  return accept(keepFaults(drawn, accept(readFaultIds(flags.faults))));
}

/** The words that make `orrery run` run a scenario with what a check has chosen for it. */
export function choiceWords(scenario: Scenario): readonly string[] {
  return wordsOfChoices(choicesOf(scenario));
}
