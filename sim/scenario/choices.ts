import { DAY, type Micros } from "../../core/kernel/index.js";
import type { FileSystemChoice } from "./file-systems.js";
import { type ProgramRules, takesAnyDate, UNNAMED_RULES } from "./program-rules.js";
import type { Scenario } from "./scenario.js";
import { writeDuration } from "./values/quantity.js";

/** What a check may have chosen by itself, as the options of `cluster().check()`. */
interface Choices {
  readonly rules?: ProgramRules;
  readonly date?: string;
  readonly fileSystem?: FileSystemChoice;
  readonly auditAt?: string;
  readonly spinAt?: readonly string[];
}

/** The options that repeat a run of this scenario in a test. */
export function fieldsOfChoices(scenario: Scenario): Choices {
  const { programRules: rules, fileSystem, workload, spins } = scenario;
  const date = takesAnyDate(scenario) ? scenario.date : undefined;
  // A date alone would choose the newest rules.
  const namesRules = rules !== undefined && (rules !== UNNAMED_RULES || date !== undefined);
  return {
    ...(namesRules && { rules }),
    ...(date !== undefined && { date: dateText(date) }),
    ...(fileSystem && { fileSystem }),
    ...(workload?.auditAt !== undefined && { auditAt: writeDuration(workload.auditAt) }),
    ...(spins && { spinAt: spins }),
  };
}

/** The same as options of `orrery run`. */
export function wordsOfChoices(scenario: Scenario): string[] {
  return Object.entries(fieldsOfChoices(scenario)).flatMap(([name, value]) => {
    const option = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return [value].flat().flatMap((each) => [option, String(each)]);
  });
}

/** `2027-01-15`, with a time unless that is midnight. */
function dateText(date: Micros): string {
  const text = new Date(date / 1_000).toISOString();
  return date % DAY === 0 ? text.slice(0, 10) : text.replace(".000Z", "Z");
}
