/** What a check may choose by itself. Each way to repeat a run names these, so a new one is a field and a row here. */

import * as z from "zod";
import { DAY, type Micros } from "../../core/kernel/index.js";
import { FILE_SYSTEM_CHOICES, type FileSystemChoice } from "./file-systems.js";
import { OLDEST_RULES, RULES, type RulesChoice, takesAnyDate } from "./program-rules.js";
import type { Scenario } from "./scenario.js";
import { SPIN_PLACE, SPINS_MAX } from "./spins.js";
import { TRIAL, TRIAL_EXPECTED } from "./trial-choice.js";
import { readDate } from "./values/date.js";
import { readDuration, writeDuration } from "./values/quantity.js";

/** The fields have the names of the options of `run` and of `cluster().check()`. */
export interface Choices extends RulesChoice {
  readonly fileSystem?: FileSystemChoice | undefined;
  /** When the built-in client stops writing. */
  readonly auditAt?: Micros | undefined;
  readonly spinAt?: readonly string[] | undefined;
  readonly maxWrites?: number | undefined;
  /** The run has these trials of requests, in place of faults. */
  readonly trial?: string | undefined;
}

interface Kind {
  /** Of the value in `Choices`, which is also how files store it. */
  readonly schema: z.ZodType;
  readonly expected: string;
  /** Present if people write it as a text. `read` returns null for a wrong one. */
  readonly text?: { read(text: string): Micros | null; write(value: Micros): string };
}

const micros = z.int().min(0);

const KINDS: Readonly<Record<keyof Choices, Kind>> = {
  rules: { schema: z.int().min(OLDEST_RULES).max(RULES), expected: `${OLDEST_RULES} to ${RULES}` },
  date: {
    schema: micros,
    expected: 'a day such as "2027-01-15"',
    text: { read: readDate, write: dateText },
  },
  fileSystem: { schema: z.enum(FILE_SYSTEM_CHOICES), expected: FILE_SYSTEM_CHOICES.join(", ") },
  maxWrites: { schema: z.int().min(1), expected: "a whole number from 1" },
  trial: { schema: z.coerce.string().regex(TRIAL), expected: TRIAL_EXPECTED },
  auditAt: {
    schema: micros,
    expected: 'a time such as "18s"',
    text: { read: readDuration, write: writeDuration },
  },
  spinAt: {
    schema: z.array(z.string().regex(SPIN_PLACE)).max(SPINS_MAX),
    expected: `up to ${SPINS_MAX} places as a result prints them, such as ["server@0x4a01c3"]`,
  },
};

/** The options of `cluster().check()` that are choices. */
const CHOICE_NAMES = Object.keys(KINDS) as readonly (keyof Choices)[];

type Fields = { readonly [Name in keyof Choices]?: unknown };

/**
 * Takes the choices from an object, and skips its other fields.
 *
 * @param form - a test writes times as texts, and a file as numbers
 * @throws TypeError that names the field
 */
export function readChoices(fields: Fields, form: "written" | "stored"): Choices {
  const entries = CHOICE_NAMES.filter((name) => fields[name] !== undefined).map((name) => {
    const [given, { schema, expected, text }] = [fields[name], KINDS[name]];
    const read = schema.safeParse(text && form === "written" ? text.read(String(given)) : given);
    if (read.success) return [name, read.data];
    const found = typeof given === "object" ? JSON.stringify(given) : given;
    throw new TypeError(`${name}: found ${found}, expected ${expected}`);
  });
  return Object.fromEntries(entries);
}

/** Limits the writes of the built-in client, if the scenario has it. */
export function withMaxWrites(scenario: Scenario, maxWrites: number | undefined): Scenario {
  const { workload } = scenario;
  return workload && maxWrites ? { ...scenario, workload: { ...workload, maxWrites } } : scenario;
}

/** Those that a scenario has. A date that cannot change belongs to the scenario itself. */
export function choicesOf(scenario: Scenario): Choices {
  const { programRules: rules, fileSystem, workload, spins: spinAt } = scenario;
  const date = takesAnyDate(scenario) ? scenario.date : undefined;
  return {
    rules,
    date,
    fileSystem,
    auditAt: workload?.auditAt,
    spinAt,
    maxWrites: workload?.maxWrites,
    trial: workload?.trial,
  };
}

/** The choices as a test writes them. */
export function fieldsOfChoices(choices: Choices): Fields {
  const entries = CHOICE_NAMES.flatMap((name) => {
    const value = choices[name];
    if (value === undefined) return [];
    return [[name, KINDS[name].text?.write(Number(value)) ?? value]];
  });
  return Object.fromEntries(entries);
}

/** The same as options of `orrery run`. */
export function wordsOfChoices(choices: Choices): string[] {
  return Object.entries(fieldsOfChoices(choices)).flatMap(([name, value]) => {
    const option = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return [value].flat().flatMap((each) => [option, String(each)]);
  });
}

/** `2027-01-15`, with a time unless that is midnight. */
function dateText(date: Micros): string {
  const text = new Date(date / 1_000).toISOString();
  return date % DAY === 0 ? text.slice(0, 10) : text.replace(".000Z", "Z");
}
