/** Texts of which every match of a pattern contains at least one; null if none are known. */
export type Literals = readonly string[] | null;

/** Shorter texts are not worth a search. */
export const LITERAL_MIN = 4;

/** An escape, a class, the opening of a group, a quantifier, or any other character. */
const TOKEN =
  /\\(?:x..|u[\dA-Fa-f]{4}|c.|[pPu]\{[^}]*\}|k<[^>]*>|\d+|.)|\[(?:\\.|[^\]\\])*\]|\((?:\?(?:<?[=!]|<[^>]*>|[\w-]*:))?|(?:[*+?]|\{\d+(?:,\d*)?\})\??|./gs;

/** Finds texts that a message must contain to match. */
export function literalsOf(match: string | RegExp): Literals {
  if (typeof match === "string") return match.length < LITERAL_MIN ? null : [match];
  // Under these flags classes nest, or letters beyond ASCII have cases.
  if (/v|i.*u/.test(match.flags)) return null;
  const literals = alternatives((match.source.match(TOKEN) ?? []).reverse());
  return match.ignoreCase && literals?.some((text) => /[^ -~]/.test(text)) ? null : literals;
}

/** Reads up to the end of a group. `tokens` has the next one last. */
function alternatives(tokens: string[]): Literals {
  const all = [sequence(tokens)];
  while (tokens.pop() === "|") all.push(sequence(tokens));
  return all.includes(null) ? null : all.flatMap((each) => each ?? []);
}

function sequence(tokens: string[]): Literals {
  let best: Literals = null;
  let run = "";
  const offer = (literals: Literals): void => {
    if (shortest(literals) >= Math.max(LITERAL_MIN, shortest(best) + 1)) best = literals;
  };
  for (
    let token = tokens.at(-1);
    token !== undefined && token !== "|" && token !== ")";
    token = tokens.at(-1)
  ) {
    tokens.pop();
    const group = token.startsWith("(") ? alternatives(tokens) : null;
    const quantifier = /^(?:[*+?]|\{\d)/.test(tokens.at(-1) ?? "") ? (tokens.pop() ?? "") : "";
    const isOptional = /^(?:[*?]|\{0)/.test(quantifier);
    const character = /^(?:\\(\W)|([^\\.^$([]))$/.exec(token);
    if (character !== null && !isOptional) run += character[1] ?? character[2];
    if (character !== null && quantifier === "") continue;
    offer([run]);
    run = "";
    if (!isOptional && !token.endsWith("!")) offer(group);
  }
  offer([run]);
  return best;
}

const shortest = (literals: Literals): number =>
  literals === null ? 0 : Math.min(...literals.map(({ length }) => length));
