/** What became of one test. */
export interface Outcome {
  readonly name: string;
  /** "passed", or what else happened. A test that skips itself has not passed. */
  readonly result: string;
  readonly detail: string;
}

/** Reads the output of `each.py`. What Orrery has printed during a test is added to its detail. */
export function outcomesIn(printed: string): Outcome[] {
  const outcomes: Outcome[] = [];
  let warnings: string[] = [];
  for (const line of printed.split("\n")) {
    const [mark, name = "", result = "", ...words] = line.split(" ");
    if (mark === "@@") {
      outcomes.push({ name, result, detail: [...words, ...warnings].join(" ").trim() });
      warnings = [];
    } else warnings.push(line);
  }
  return outcomes;
}

/** Says how an outcome contradicts the list of known differences; null if it does not. */
export function surpriseOf(
  { name, result, detail }: Outcome,
  known: Readonly<Record<string, string>>,
): string | null {
  const isListed = Object.hasOwn(known, name);
  if (result === "passed")
    return isListed ? `${name} passes now, so remove it from known.ts` : null;
  return isListed ? null : `${name} is a new difference (${result}): ${detail}`;
}
