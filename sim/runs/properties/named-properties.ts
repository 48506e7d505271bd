import { existsSync } from "node:fs";

/** The ready-made properties by their names on the command line: the export of `orrery`, its default words, and what it says. */
const READY_MADE: ReadonlyMap<string, readonly [string, readonly string[], string]> = new Map([
  ["unique", ["unique", [""], "no value of $0 is said twice"]],
  ["one-leader", ["oneLeader", ["leads"], "at most one copy says $0"]],
  ["exclusive", ["exclusive", ["enter", "leave"], "at most one copy is between $0 and $1"]],
  ["linearizable", ["linearizable", ["call", "return"], "$0 and $1 are linearizable"]],
  ["isolated", ["isolated", ["serializable"], "the isolation level $0 is kept"]],
] as const);

/** For messages. */
export const PROPERTY_NAMES =
  "unique:WORD, one-leader[:WORD], exclusive[:ENTER,LEAVE], linearizable[:CALL,RETURN] or isolated[:LEVEL]";

/** The text of the module that a name such as `unique:issued` stands for. Null if it is no such name, or that of a file. */
export function namedProperty(name: string): string | null {
  const [, kind = "", list] = /^([a-z-]+)(?::(\S+))?$/.exec(name) ?? [];
  const row = READY_MADE.get(kind);
  if (row === undefined || existsSync(name)) return null;
  const [exported, usual, sentence] = row;
  const words = list?.split(",") ?? usual;
  if (words.length !== usual.length || words.includes("")) return null;
  const title = sentence.replace(/\$(\d)/g, (_, index: string) => words[Number(index)] ?? "");
  return `import { ${exported} } from "orrery";
export const always = { ${JSON.stringify(title)}: ${exported}(...${JSON.stringify(words)}) };`;
}
