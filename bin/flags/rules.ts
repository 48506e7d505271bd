/** `--rules` and `--date`, with which a printed command keeps its meaning in later versions and on later days. */
import { type Command, InvalidArgumentError } from "commander";
import type { Micros } from "../../core/kernel/index.js";
import {
  fieldsOfChoices,
  follows,
  NEWEST_RULES,
  nextMidnight,
  PROGRAM_RULES,
  type ProgramRules,
  type RulesChoice,
  readDate,
  rulesFor,
  type Scenario,
  UNNAMED_RULES,
} from "../../sim/scenario/index.js";
import { requestsOf, type ServerFlags, wantsRegisters } from "./server-options.js";

function readRules(text: string): ProgramRules {
  const rules = PROGRAM_RULES.find((each) => String(each) === text);
  if (rules !== undefined) return rules;
  const advice = Number(text) > NEWEST_RULES ? " Later rules need a newer Orrery." : "";
  throw new InvalidArgumentError(`Expected ${PROGRAM_RULES.join(" or ")}.${advice}`);
}

function readDay(text: string): Micros {
  const date = readDate(text);
  if (date === null) throw new InvalidArgumentError("Expected a day such as 2027-01-15.");
  return date;
}

export function addRulesOptions(command: Command): Command {
  return command
    .option(
      "--rules <n>",
      `the rules by which programs are simulated and judged. Default: ${NEWEST_RULES}, the newest; for one seed ${UNNAMED_RULES}, so that saved commands repeat`,
      readRules,
    )
    .option(
      "--date <day>",
      `the day on which the hosts of programs live, in UTC. Default: tomorrow; with --rules ${UNNAMED_RULES} 2017-03-01`,
      readDay,
    );
}

interface RuledFlags extends RulesChoice, ServerFlags {
  readonly goTest?: string;
  readonly switches?: "basic" | "all";
}

/** Fills in the rules, and the options whose defaults depend on them. */
export function withRuleDefaults<Flags extends RuledFlags>(flags: Flags, isSearch: boolean): Flags {
  const rules = rulesFor(flags, isSearch);
  const isThorough = isSearch || follows({ programRules: rules }, "runs-as-in-a-search");
  const readsEverywhere = isThorough && wantsRegisters(flags) && requestsOf(flags).length > 0;
  return {
    ...(readsEverywhere && { reads: "everywhere" }),
    ...(isThorough && flags.goTest !== undefined && { switches: "all" }),
    ...flags,
    rules,
  };
}

/** What a command that names one run says on standard error, if it has got older rules or a day without asking for them. */
export function noteOnRules(typed: RulesChoice, scenario: Scenario): string | null {
  if (scenario.programs === undefined || typed.date !== undefined) return null;
  if (typed.rules === undefined)
    return `note: one seed follows --rules ${UNNAMED_RULES}, so that saved commands repeat; --rules ${NEWEST_RULES} is closer to Linux`;
  return scenario.date === nextMidnight()
    ? `note: to repeat this run on another day, add --date ${fieldsOfChoices({ date: scenario.date }).date}`
    : null;
}
