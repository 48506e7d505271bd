/** With `--rules` and `--date`, a printed command keeps its meaning in later versions and on later days. */
import {
  fieldsOfChoices,
  follows,
  NEWEST_RULES,
  nextMidnight,
  rulesFor,
  type Scenario,
  UNNAMED_RULES,
} from "../../sim/scenario/index.js";
import { hasClient, type Options, onlyReads, wantsRegisters } from "./options.js";

/** No saved command of 0.5.0 has one of these. */
function hasNewOption(options: Options): boolean {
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

/** Fills in the rules, and the options whose defaults depend on them. */
export function withRuleDefaults<Given extends Options>(options: Given, isSearch: boolean): Given {
  const rules = rulesFor(options, isSearch || hasNewOption(options));
  const isThorough = isSearch || follows({ programRules: rules }, "runs-as-in-a-search");
  return {
    ...(isThorough && wantsRegisters(options) && hasClient(options) && { reads: "everywhere" }),
    ...(isThorough && options.goTest !== undefined && { switches: "all" }),
    ...options,
    rules,
  };
}

/** What a command that names one run says on standard error, if it has got older rules or a day without asking for them. */
export function noteOnRules(typed: Options, scenario: Scenario): string | null {
  if (scenario.programs === undefined || typed.date !== undefined) return null;
  if (typed.rules === undefined && !hasNewOption(typed))
    return `note: one seed follows --rules ${UNNAMED_RULES}, so that saved commands repeat; --rules ${NEWEST_RULES} is closer to Linux`;
  return scenario.date === nextMidnight()
    ? `note: to repeat this run on another day, add --date ${fieldsOfChoices({ date: scenario.date }).date}`
    : null;
}
