/** With `--rules` and `--date`, a printed command keeps its meaning in later versions and on later days. */
import {
  DEPLOY,
  fieldsOfChoices,
  follows,
  isDeploy,
  NEWEST_RULES,
  nextMidnight,
  RULES_OF_0_6,
  rulesFor,
  type Scenario,
} from "../../sim/scenario/index.js";
import { hasClient, hasOnlyDrills, type Options, onlyReads, wantsRegisters } from "./options.js";

/** No saved command of 0.5.0 has one of these. */
function needsVersion06(options: Options): boolean {
  const { databases, prepare, overrides, maxWrites, steps, trial, limits, manifests } = options;
  const given =
    databases ??
    prepare ??
    overrides ??
    maxWrites ??
    steps ??
    trial ??
    manifests ??
    options.butane ??
    limits?.failures;
  return given !== undefined || onlyReads(options);
}

/** Nor has one of 0.6.0 one of these. */
const needsVersion07 = ({
  namespaces,
  durations,
  filesDir,
  api,
  tests,
  openapi,
}: Options): boolean =>
  (namespaces ?? durations ?? filesDir ?? api ?? tests ?? openapi) !== undefined;

/** Fills in the rules, and the options whose defaults depend on them. */
export function withRuleDefaults<Given extends Options>(options: Given, isSearch: boolean): Given {
  const implied = !isSearch && needsVersion06(options) ? RULES_OF_0_6 : rulesFor(options, isSearch);
  const rules =
    options.rules ??
    (needsVersion07(options) || hasOnlyDrills(options) || isDeploy(options.trial)
      ? NEWEST_RULES
      : implied);
  const isThorough = isSearch || follows({ programRules: rules }, "runs-as-in-a-search");
  return {
    ...(isThorough && wantsRegisters(options) && hasClient(options) && { reads: "everywhere" }),
    ...(isThorough && options.goTest !== undefined && { switches: "all" }),
    ...options,
    rules,
  };
}

/** {@link withRuleDefaults} for `run`, which prints no command that would have to name the corrections. */
export function withRulesOfRun<Given extends Options & { readonly optionsFile?: unknown }>(
  typed: Given,
): Given {
  // `run` has taken an options file since 0.6.0.
  const ofFile = typed.optionsFile === undefined ? {} : { rules: RULES_OF_0_6 };
  const implied = hasOnlyDrills(typed) ? { trial: DEPLOY.drills } : ofFile;
  const flags = withRuleDefaults({ ...implied, ...typed }, false);
  const isCorrected = typed.rules === undefined && flags.rules === RULES_OF_0_6;
  return isCorrected ? { ...flags, corrections: NEWEST_RULES } : flags;
}

/** What a command that names one run says on standard error, if it has got older rules or a day without asking for them. */
export function noteOnRules(typed: Options, scenario: Scenario): string | null {
  const { programs, programRules, date } = scenario;
  if (programs === undefined) return null;
  const notes: string[] = [];
  if (typed.rules === undefined && programRules !== NEWEST_RULES)
    notes.push(
      `note: one seed follows --rules ${programRules}, so that saved commands repeat; a search follows --rules ${NEWEST_RULES}`,
    );
  if (typed.date === undefined && date === nextMidnight())
    notes.push(
      `note: to repeat this run on another day, add --date ${fieldsOfChoices({ date }).date}`,
    );
  return notes.length === 0 ? null : notes.join("\n");
}
