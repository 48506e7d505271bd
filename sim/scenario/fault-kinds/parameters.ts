import * as z from "zod";
import { chance, type Generator, pick } from "../../../core/kernel/index.js";
import * as yaml from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import { writeDuration } from "../values/quantity.js";
import { drawFrom, type Span } from "../values/span.js";

/** A parameter of a fault: a `Value` in a plan, and in a budget the `Range` from which a seed draws it. */
export interface Parameter<Value, Range> {
  /** Its key in scenarios. */
  readonly key: string;
  /** Its key in a budget, if that differs. */
  readonly budgetKey?: string;
  /** Schemas for scenarios. */
  readonly plan: z.ZodType<Value>;
  readonly budget: z.ZodType<Range>;
  /** Schemas for log headers. */
  readonly json: z.ZodType<Value>;
  readonly rangeJson: z.ZodType<Range>;
  /** Field of `FaultAllowance` in which released logs have the range. New parameters have none. */
  readonly field?: string;
  draw(generator: Generator, range: Range): Value;
  /** Writes it as YAML; null leaves it out. */
  write(value: Value): string | null;
  /** Returns simpler values, the simplest first. */
  simpler?(value: Value): readonly Value[];
}

/** Yes or no; no by default. A budget has its probability. */
export function flag(key: string, about: string, aboutBudget: string): Parameter<boolean, number> {
  return {
    key,
    plan: z.boolean().default(false).describe(about),
    budget: yaml.share.prefault("0%").describe(aboutBudget),
    json: z.boolean(),
    rangeJson: json.ppm,
    draw: chance,
    write: (value) => (value ? "true" : null),
  };
}

/** A flag that makes a fault worse, so that shrinking tries without it. */
export function option(key: string, about: string): Parameter<boolean, number> {
  const aboutBudget = about.replace(/^Whether/, "Probability that");
  return { ...flag(key, about, aboutBudget), simpler: (isOn) => (isOn ? [false] : []) };
}

/** An option that a released kind has gained. It is absent unless it is given, and draws nothing, so that stored plans and seeds stay as they are. */
export function lateOption(
  key: string,
  about: string,
): Parameter<boolean | undefined, boolean | undefined> {
  const given = z.boolean().optional();
  return {
    key,
    plan: given.describe(about),
    budget: given.describe(about),
    json: given,
    rangeJson: given,
    draw: (_, isOn) => isOn,
    write: (isOn) => (isOn ? "true" : null),
  };
}

/** A share in parts per million; 0 by default. */
export function share(key: string, about: string, aboutBudget = about): Parameter<number, Span> {
  return {
    key,
    plan: yaml.share.prefault("0%").describe(about),
    budget: yaml.shareSpan.prefault("0%").describe(aboutBudget),
    json: json.ppm,
    rangeJson: json.positiveSpan,
    draw: drawFrom,
    write: (ppm) => (ppm === 0 ? null : writeShare(ppm)),
    simpler: (ppm) => (ppm > 0 ? [0] : []),
  };
}

/** A share that is absent unless it is given. */
export function optionalShare(
  key: string,
  about: string,
): Parameter<number | undefined, Span | undefined> {
  return {
    key,
    plan: yaml.share.optional().describe(about),
    budget: yaml.shareSpan.optional().describe(about),
    json: json.ppm.optional(),
    rangeJson: json.positiveSpan.optional(),
    draw: (generator, range) => range && drawFrom(generator, range),
    write: (ppm) => (ppm === undefined ? null : writeShare(ppm)),
  };
}

const writeShare = (ppm: number): string => (ppm % 10_000 === 0 ? `${ppm / 10_000}%` : `${ppm}ppm`);

/** An integer with a unit, which shrinks towards 0. */
export function amount(
  key: string,
  plan: z.ZodType<number>,
  budget: z.ZodType<Span>,
  write: (value: number) => string | null,
): Parameter<number, Span> {
  const simpler = (value: number) => (Math.abs(value) > 1 ? [Math.trunc(value / 2)] : []);
  return { key, plan, budget, json: z.int(), rangeJson: json.span, draw: drawFrom, write, simpler };
}

/** A range of durations. A seed draws a part of it, so that delays differ between faults and within one. */
export function delay(key: string, schema: z.ZodType<Span>): Parameter<Span, Span> {
  return {
    key,
    plan: schema,
    budget: schema,
    json: json.positiveSpan,
    rangeJson: json.positiveSpan,
    draw(generator, range) {
      const one = drawFrom(generator, range);
      const other = drawFrom(generator, range);
      return { low: Math.min(one, other), high: Math.max(one, other) };
    },
    write({ low, high }) {
      if (high === 0) return null;
      return low === high ? writeDuration(low) : `${writeDuration(low)}..${writeDuration(high)}`;
    },
    simpler: steadier,
  };
}

/** Returns the longest delay of a range, unless the range has only one. */
export function steadier({ low, high }: Span): Span[] {
  return low < high ? [{ low: high, high }] : [];
}

/** A value of which a budget lists several. The caller adds the schemas for scenarios. */
export function oneOf<Value>(
  key: string,
  schema: z.ZodType<Value>,
  write: (value: Value) => string | null,
): Omit<Parameter<Value, readonly Value[]>, "plan" | "budget"> {
  return { key, json: schema, rangeJson: z.array(schema), draw: pick, write };
}

/** One of some words; the first by default. */
export function choice<const Word extends string>(
  key: string,
  words: readonly [Word, ...Word[]],
  about: string,
): Parameter<Word, readonly Word[]> {
  const word: z.ZodType<Word> = z.literal(words);
  const [usual] = words;
  return {
    ...oneOf(key, word, (value) => (value === usual ? null : value)),
    plan: word.prefault(usual).describe(about),
    budget: yaml.oneOrMore(word).prefault(usual).describe(`${about}; each fault draws one`),
  };
}

/** Writes a unit or a glob as YAML; null for "". */
export function writeUnit(name: string): string | null {
  if (name === "") return null;
  return /^[\w:.@-]+$/.test(name) ? name : `"${name}"`;
}
