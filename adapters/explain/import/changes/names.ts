/** The words of a line that may stand for a node, and those that say what became of it. */

/** An address, an ID, a number or the name of a host. */
export interface Name {
  readonly kind: "address" | "id" | "number" | "host";
  /** In lower case. Of an ID only its beginning, of a host no domain, and a number as `node 3`. */
  readonly text: string;
  /** Where its line has it. */
  readonly from: number;
  readonly to: number;
}

const ROLE = "(?:host|node|server|peer|member|broker|replica)";
const LABEL = String.raw`[a-z][a-z\d]*(?:-[a-z\d]+)*`;

const NAME = new RegExp(
  String.raw`\b(?:${[
    String.raw`(?<address>\d{1,3}(?:\.\d{1,3}){3})\b`,
    String.raw`(?=[a-f]*\d)(?=\d*[a-f]|\d{8}-[\da-f]{4}\b)(?<id>[\da-f]{8})[\da-f]*(?:-[\da-f]{4,12})*\b`,
    String.raw`(?=\d)(?<=\b(?:${ROLE}(?:[ _-]?id)?|(?:my|s)[ _]?id)[ :=#"]{1,3})(?<number>\d{1,3})(?![\w-]|[.:]\d)`,
    // A host follows `@` or a scheme, or has a port. Elsewhere it must differ from a word.
    String.raw`(?<![.-])(?<host>(?<=\w@|://)(?!v\d+\b)${LABEL}|${LABEL}(?=(?:\.[a-z][\w-]+\.[a-z.]+)?:\d{4,5}\b)|(?<=\b(?:${ROLE}|name)[ :='"]{1,4})(?=[a-z]+[\d-])${LABEL}(?![\w=@-]))`,
  ].join("|")})`,
  "gi",
);

/** Every node has these. */
const OF_NOBODY = /^(?:127\.0\.0\.1|0\.0\.0\.0|localhost|0{8})$/;

export function namesIn(text: string): Name[] {
  const names: Name[] = [];
  // `matchAll` would copy the pattern for each line.
  for (let match = NAME.exec(text); match !== null; match = NAME.exec(text)) {
    const { 0: whole, groups = {}, index: from } = match;
    const { address, id, number } = groups;
    const kind = address ? "address" : id ? "id" : number ? "number" : "host";
    const own = number ? `node ${number}` : (id ?? whole).toLowerCase();
    if (!OF_NOBODY.test(own)) names.push({ kind, text: own, from, to: from + whole.length });
  }
  return names;
}

/** The other side does not answer. Peers report that at any level, so only the words tell. */
export const LOST =
  /refused|timed out|time-?out(?!\w|\W{1,3}\d)|deadline exceeded|unreachable|not reachable|unavailable|no route|(?<!shut|shut |ting |step|ping |ped |cool|count)down\b|\b(?:lost|dead|offline)\b(?![:=] ?\d)|suspect|inactive|non-?live|not respond|unresponsive|no (?:response|answer|heartbeat)|\b(?:has|as) failed|(?:failed to|unable to|cannot|can't|could not|couldn't) (?:re)?(?:connect|contact|reach|ping|dial|heartbeat)/i;

/** Healthy nodes write these too, whenever a connection ends. */
export const TROUBLED =
  /reset by|broken|\bEOF\b|\bfail(?:ed|ure|ing)?\b|disconnect|connection.closed|\bleft\b|forgetting|\bremov(?:ed|ing)\b|evict|expel/i;

export const isLoss = (text: string): boolean => LOST.test(text) || TROUBLED.test(text);

export const BACK =
  /\b(?:up|(?:re)?join(?:ed)?|established|(?:re)?connected|alive|online|reachable|recovered|restored)\b(?<!(?:not|ing|ed|set|give|gave) \w+)|connection (?:created|accepted)/i;

/** What a line says of the nodes that it names. */
export type Tone = "lost" | "troubled" | "back" | "plain";

export function toneOf(text: string, level: string): Tone {
  if (LOST.test(text)) return "lost";
  if (level === "error" || TROUBLED.test(text)) return "troubled";
  return BACK.test(text) ? "back" : "plain";
}
