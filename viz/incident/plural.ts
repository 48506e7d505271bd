/** Makes a predicate about one host one about several: `was down` becomes `were down`. */
export function pluralOf(predicate: string): string {
  return predicate
    .replace(/^(?:after it |it )?(was|has|runs)\b/, (all, verb: string) => {
      return `${all.startsWith("after") ? "after they " : ""}${VERBS[verb] ?? verb}`;
    })
    .replace(/\bafter it /, "after they ")
    .replace(/\bhas not\b/g, "have not")
    .replace(/^still runs\b/, "still run")
    .replace(/\bits\b/g, "their");
}

const VERBS: Readonly<Record<string, string>> = { was: "were", has: "have", runs: "run" };
