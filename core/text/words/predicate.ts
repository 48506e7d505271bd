/** Words with a form for one subject and a form for several. In a plain template, they are about one. */
export class Forms {
  readonly one: string;
  readonly many: string;

  constructor(one: string, many: string) {
    this.one = one;
    this.many = many;
  }

  toString(): string {
    return this.one;
  }
}

/** Words about a subject that may be one or several: `was down`, `were down`. A string fits both. */
export type Predicate = string | Forms;

export const ofOne = (words: Predicate): string => (typeof words === "string" ? words : words.one);

export const ofMany = (words: Predicate): string =>
  typeof words === "string" ? words : words.many;

export const agreeing = (one: string, many: string): Predicate => new Forms(one, many);

export const WAS = agreeing("was", "were");
export const IS = agreeing("is", "are");
export const HAS = agreeing("has", "have");
export const DOES = agreeing("does", "do");
export const RUNS = agreeing("runs", "run");
export const ITS = agreeing("its", "their");

/** Joins words to a predicate in which each keeps its forms: ``says`${WAS} cut off from ${ITS} peers` ``. */
export function says(
  texts: TemplateStringsArray,
  ...parts: readonly (Predicate | number)[]
): Predicate {
  const many = parts.map((part) => (part instanceof Forms ? part.many : part));
  return new Forms(String.raw({ raw: texts }, ...parts), String.raw({ raw: texts }, ...many));
}
