/** Makes a predicate about one host or unit one about several: `was down` becomes `were down`. */
export function pluralOf(predicate: string): string {
  return predicate
    .replace(/^(after it |still |)(\w+)\b/, (_, before: string, verb: string) => {
      return (
        before.replace("it", "they") +
        (Object.hasOwn(VERBS, verb) ? VERBS[verb] : verb.replace(REGULAR, "$1"))
      );
    })
    .replace(/, but has\b/, ", but have")
    .replace(/\bits\b(?![^(]*\))/g, "their");
}

const VERBS: Readonly<Record<string, string>> = {
  was: "were",
  has: "have",
  is: "are",
  does: "do",
  crashes: "crash",
};

const REGULAR = /^(run|require|wait|exit|reject|conflict|hold|follow)s$/;
