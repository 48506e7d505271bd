/** What a command says about its `--rules` and `--date`, with which it is repeated in later versions and on later days. */
import {
  fieldsOfChoices,
  nextMidnight,
  type Scenario,
  whyPassProvesNoFix,
} from "../../sim/scenario/index.js";
import type { Options } from "./options.js";
import type { PlanFlags } from "./scenario.js";

/** Why a command that has passed has no verdict. Null unless it names the rules of another version. */
export function whyCommandProvesNoFix(
  typed: Options & PlanFlags,
  scenario: Scenario,
): string | null {
  const reason = whyPassProvesNoFix(scenario, typed, typed.failure ?? "this command");
  return reason && `${reason}; to search for the failure again, run orrery check without --rules`;
}

/** What a command that names one run says on standard error, if it has got a day without asking for it. */
export function noteOnDate(typed: Options, { programs, date }: Scenario): string | null {
  if (programs === undefined || typed.date !== undefined || date !== nextMidnight()) return null;
  return `note: to repeat this run on another day, add --date ${fieldsOfChoices({ date }).date}`;
}

/**
 * What a run that has passed says if it may be a saved command. Earlier versions printed commands that name their faults but no
 * rules. Such a command can miss its failure in this simulator, which must not look like a fix.
 */
export function noteOnSavedCommand(typed: Options & PlanFlags, scenario: Scenario): string | null {
  if (scenario.programs === undefined || (typed.rules ?? typed.date) !== undefined) return null;
  const namesFaults = typed.faultPlan !== undefined || /\d/.test(typed.faults ?? "");
  if (!namesFaults) return null;
  return "note: if an earlier version of Orrery has printed this command, its pass proves no fix";
}
