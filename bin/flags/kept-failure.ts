/** The file in which `check --failures` keeps a failure, and which `run --failure` repeats. */
import { z } from "zod";
import { SEED_MAX } from "../../adapters/files/input/index.js";
import type { Repetition } from "../../check/search/index.js";
import { OLDEST_RULES, readChoices, readText } from "../../sim/scenario/index.js";
import { accept, refuseIn } from "../terminal/refuse.js";

/** A repetition whose plan is a text, because only its scenario knows the hosts. */
export type KeptFailure = Omit<Repetition, "plan"> & { readonly faults: string };

/** The other fields are the choices. */
const schema = z.looseObject({
  orrery: z.literal("failure"),
  version: z.literal(1),
  seed: z.int().min(0).max(SEED_MAX),
  faults: z.string(),
});

export const keptFailureText = (failure: KeptFailure): string =>
  `${JSON.stringify({ orrery: "failure", version: 1, ...failure }, null, 2)}\n`;

/** Ends the program if the file is damaged. */
export function readKeptFailure(file: string): KeptFailure {
  const text = accept(readText(file));
  try {
    const { seed, faults, ...fields } = schema.parse(JSON.parse(text.trim()));
    return { seed, faults, rules: OLDEST_RULES, ...readChoices(Object(fields), "stored") };
  } catch {
    const found = "a damaged file, or one of a later version";
    const expected = "a failure as --failures has written it";
    const advice = "Restore it, or delete it.";
    return refuseIn(file, found, expected, advice);
  }
}
