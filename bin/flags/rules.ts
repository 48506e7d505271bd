/** With `--rules` and `--date`, a printed command keeps its meaning in later versions and on later days. */
import {
  fieldsOfChoices,
  follows,
  NEWEST_RULES,
  nextMidnight,
  OLDEST_RULES,
  type Scenario,
} from "../../sim/scenario/index.js";
import { hasClient, type Options, wantsRegisters } from "./options.js";
import type { PlanFlags } from "./scenario.js";

/** Fills in the rules, and the options whose defaults depend on them. */
export function withRuleDefaults<Given extends Options>(options: Given, isSearch: boolean): Given {
  const rules = options.rules ?? NEWEST_RULES;
  const isThorough = isSearch || follows({ programRules: rules }, "runs-as-in-a-search");
  return {
    ...(isThorough && wantsRegisters(options) && hasClient(options) && { reads: "everywhere" }),
    ...(isThorough && options.goTest !== undefined && { switches: "all" }),
    ...options,
    rules,
  };
}

/** What a command that names one run says on standard error, if it has got a day without asking for it. */
export function noteOnDate(typed: Options, { programs, date }: Scenario): string | null {
  if (programs === undefined || typed.date !== undefined || date !== nextMidnight()) return null;
  return `note: to repeat this run on another day, add --date ${fieldsOfChoices({ date }).date}`;
}

/**
 * What a run that has passed says if it may be a saved command. Earlier versions printed commands that name their faults but no
 * rules. Such a command can miss its failure under newer rules, which must not look like a fix.
 */
export function noteOnSavedCommand(typed: Options & PlanFlags, scenario: Scenario): string | null {
  if (scenario.programs === undefined || (typed.rules ?? typed.date) !== undefined) return null;
  const namesFaults = typed.faultPlan !== undefined || /\d/.test(typed.faults ?? "");
  if (!namesFaults) return null;
  return `note: if an earlier version of Orrery has printed this command, add --rules ${OLDEST_RULES} to repeat its run exactly`;
}
