import { type Command, Option } from "commander";
import { badValue, InputError, readSafeguard, SEED_MAX } from "../../adapters/files/input/index.js";
import { INVARIANTS, RETIRED_BUGS } from "../../core/checks/cluster/index.js";
import type { Diagnostic, Parsed } from "../../core/kernel/index.js";
import { drawFaultPlan, keepFaults, readFaultIds } from "../../sim/faults/index.js";
import {
  acceptedInRuns,
  BUGS,
  choicesOf,
  counterfactual,
  errorIn,
  type FaultPlan,
  hasNextVersion,
  hasRoutes,
  hasTrials,
  isPhrase,
  loadScenario,
  NO_FAULTS,
  parseFaultPlan,
  parseTrial,
  QUIET_TIMES,
  REAL_ADDONS,
  retiredWarning,
  SAFEGUARDS,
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
import { declareOutputs, keepInput } from "../output/index.js";
import { diagnosticText } from "../terminal/diagnostic.js";
import { EXIT } from "../terminal/exit.js";
import {
  addOptions,
  collect,
  listed,
  oneOf,
  single,
  toggle,
  type Values,
  wholeNumber,
  wordsOf,
} from "./option-table.js";
import type { CHOICES } from "./subject-options.js";

export { collect, EXIT, SEED_MAX, wholeNumber };

/** Prints the diagnostics and ends the program with the exit code for invalid input. */
export function refuse(diagnostics: readonly Diagnostic[]): never {
  for (const diagnostic of diagnostics) console.error(diagnosticText(diagnostic));
  process.exit(EXIT.badInput);
}

/** {@link refuse} with one error about a whole file, or about an option. */
export function refuseIn(...error: Parameters<typeof errorIn>): never {
  refuse([errorIn(...error)]);
}

/** Returns the value and prints its warnings. Without a value, calls {@link refuse}. */
export function accept<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) refuse(parsed.diagnostics);
  for (const warning of parsed.warnings) console.error(diagnosticText(warning));
  return parsed.value;
}

/** Runs a function that reads input, and calls {@link refuse} for its `InputError`. */
export function orRefuse<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return refuse([error.diagnostic]);
  }
}

/** The options that choose among the forms of a scenario. */
export const VARIANTS = {
  counterfactual: toggle("--counterfactual", "run the scenario with its safeguards enabled"),
  variant: single("--variant <name>", "run this variant of the scenario", String),
};

/** The options that change a scenario before it runs. */
export const CHANGES = {
  safeguard: listed("--safeguard <name[=value]>", "enable a safeguard (disable it with name=off)"),
  bug: listed("--bug <name>", "enable a deliberate bug, which 'orrery bugs' lists"),
  accept: {
    ...listed(
      "--accept <name>",
      "a broken or open property that does not change the verdict, by the name that the report gives, such as 'db is killed'. An invariant named here is not checked, and a program may stay down or crash",
    ),
    // The name of a finding may have a comma.
    read: (text: string, before: readonly string[] = []): readonly string[] =>
      isPhrase(text) ? [...before, text] : collect(text, before),
  },
  realAddons: toggle("--real-addons", "let addons of Node use your real files and servers"),
  quietTime: oneOf(
    "--quiet-time <mode>",
    "override the scenario's quiet_time: skip fast-forwards etcd and fleet while they are idle and not served, and audit reports what skip would miss",
    QUIET_TIMES,
  ),
};

/** What changes a scenario. Only `run` and `check` have more than {@link scenarioOptions} adds. */
export type ScenarioFlags = Values<typeof VARIANTS & typeof CHANGES & typeof CHOICES>;

/** The argument of commands that take a scenario. */
export const SCENARIO_ARGUMENT = "scenario file, or the name of one that comes with Orrery";

/** Adds the options of both tables. */
export function scenarioOptions(command: Command): Command {
  addOptions(command, { ...VARIANTS, ...CHANGES });
  command.options.find(({ long }) => long === "--variant")?.conflicts("counterfactual");
  return command.addHelpText(
    "after",
    () => `\n${catalogueHelp(command, "Safeguards:", SAFEGUARDS)}`,
  );
}

/** Formats names and meanings as commander formats options. */
function catalogueHelp(
  command: Command,
  heading: string,
  catalogue: Readonly<Record<string, string>>,
): string {
  const help = command.createHelp();
  help.prepareContext({ helpWidth: command.configureOutput().getOutHelpWidth?.() ?? 80 });
  const width = Math.max(...Object.keys(catalogue).map((name) => name.length));
  const items = Object.entries(catalogue).map(([name, meaning]) => {
    return help.formatItem(name, width, meaning, help);
  });
  return [heading, ...items].join("\n");
}

/** Adds the options for the log of a run. */
export function logOptions(command: Command): Command {
  command.option("-o, --out <file>", "write the log to this file");
  return declareOutputs(command, { out: "log" }, "replace the log file if it exists");
}

/** Adds the options that choose a run's faults. */
export function planOptions(command: Command): Command {
  return command
    .option(
      "--faults <ids>",
      "inject only these faults of the seed's plan, such as 3,7 or 0-4 (or none, or all)",
    )
    .addOption(
      new Option(
        "--fault-plan <yaml>",
        "inject these faults instead, written as in a scenario",
      ).conflicts("faults"),
    );
}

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
  let { safeguards } = scenario;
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
    safeguards,
    bugs: [...new Set([...scenario.bugs, ...bugs])].sort(),
    ...(flags.realAddons && { allowUntested: [...(accepting.allowUntested ?? []), REAL_ADDONS] }),
    ...(flags.quietTime === undefined ? {} : { quietTime: flags.quietTime }),
    ...(flags.fileSystem && { fileSystem: flags.fileSystem }),
    ...(flags.spinAt && { spins: flags.spinAt }),
  };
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

/** Prints that a file or an option names something that is no longer checked. */
export function warnOfRetired(place: string, name: string): void {
  console.error(diagnosticText(retiredWarning(place, name)));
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
