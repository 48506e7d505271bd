/** Splits SQL into statements, and names each. It reads only tokens, so it needs no grammar. */
import { MASK, withoutSecrets } from "../../secrets/index.js";
import type { Mask, Statement } from "./protocol.js";
import { mayWrite } from "./sql-writes.js";
import { READ_BYTES, shortened, valueText } from "./text.js";

export type Dialect = keyof typeof TOKENS;

export interface Token {
  /** A `name` was quoted, so it is no keyword. */
  readonly kind: (typeof KINDS)[number];
  readonly text: string;
  /** Of a word: its text in capitals. Of a sign: its text. Otherwise empty. */
  readonly keyword: string;
  readonly followsSpace: boolean;
}

/** A statement before its parameters are bound. */
export interface Template {
  /** Texts, and the indexes of the parameters between them. */
  readonly parts: readonly (string | number)[];
  readonly parameterCount: number;
  readonly shape: string;
  readonly mayWrite: boolean;
}

/** In the order of the groups of `TOKENS`. */
const KINDS = ["space", "string", "name", "parameter", "number", "word", "sign"] as const;
const COMMON = String.raw`(0x[\da-f]+|\d+(?:\.\d*)?(?:e[+-]?\d+)?(?!\w))|([\w\u0080-\uffff][\w$\u0080-\uffff]*)|([^])`;
const escaped = (quote: string): string =>
  String.raw`${quote}(?:[^${quote}\\]+|\\[^]?|${quote}${quote})*${quote}?`;
/** An unclosed quote or comment reaches to the end. MySQL executes what is in a comment that begins with "!". */
const TOKENS = {
  postgres: new RegExp(
    String.raw`(\s+|--.*|/\*[^]*?(?:\*/|$))|(e${escaped("'")}|[bnx]?'(?:[^']+|'')*'?|\$(?<tag>(?:[a-z_]\w*)?)\$[^]*?(?:\$\k<tag>\$|$))|("(?:[^"]+|"")*"?)|(\$\d+)|${COMMON}`,
    "giy",
  ),
  mysql: new RegExp(
    String.raw`(\s+|(?:--\s|#).*|/\*M?!\d*|\*/|/\*[^]*?(?:\*/|$))|((?<tag>[bnx]|_\w+)?(?:${escaped("'")}|${escaped('"')}))|(\x60(?:[^\x60]+|\x60\x60)*\x60?)|(\?)|${COMMON}`,
    "giy",
  ),
  sqlite: new RegExp(
    String.raw`(\s+|--.*|/\*[^]*?(?:\*/|$))|((?<tag>x)?'(?:[^']+|'')*'?)|("(?:[^"]+|"")*"?|\x60[^\x60]*\x60?|\[[^\]]*\]?)|(\?\d*|\$\d+)|${COMMON}`,
    "giy",
  ),
} as const;
/** The number of the group of each kind. The third group is `tag`. */
const GROUPS = [1, 2, 4, 5, 6, 7, 8] as const;

/** A longer list of columns is folded. */
const COLUMNS_MAX = 40;
/** More tokens don't fit on a line. */
const SHOWN_TOKENS = 200;
const AFTER_COLUMNS = new Set(["FROM", "INTO"]);
const CONSTANTS = new Set(["NULL", "TRUE", "FALSE"]);
const GENERATED_NAME =
  /^((?:SAVEPOINT|RELEASE(?: SAVEPOINT)?|ROLLBACK(?: \w+)? TO(?: SAVEPOINT)?|(?:DEALLOCATE|DROP) PREPARE|DEALLOCATE|PREPARE|EXECUTE|DECLARE|CLOSE|FETCH .*(?:FROM|IN)) )(?!ALL$|TRANSACTION )\S+/;
/** All values of these statements are hidden. */
const HAS_PASSWORD =
  /^(?:(?:CREATE|ALTER) (?:OR REPLACE )?(?:USER|ROLE|GROUP|SERVER|SUBSCRIPTION)|GRANT|SET PASSWORD|CHANGE (?:MASTER|REPLICATION))\b/;

function tokensOf(sql: string, dialect: Dialect): Token[] {
  const tokens: Token[] = [];
  const pattern = TOKENS[dialect];
  let followsSpace = false;
  pattern.lastIndex = 0;
  for (let match = pattern.exec(sql); match !== null; match = pattern.exec(sql)) {
    let index = 0;
    while (index < GROUPS.length && match[GROUPS[index] ?? 0] === undefined) index++;
    const kind = KINDS[index] ?? "sign";
    const text = kind === "name" ? match[0].slice(1, -1) : match[0];
    const keyword = kind === "word" || kind === "sign" ? text.toUpperCase() : "";
    if (kind !== "space") tokens.push({ kind, text, keyword, followsSpace });
    followsSpace = kind === "space";
  }
  return tokens;
}

const nesting = ({ keyword }: Token): number => (keyword === "(" ? 1 : keyword === ")" ? -1 : 0);

/** The body of a trigger or a procedure has semicolons of its own, so it takes the rest. */
function split(tokens: readonly Token[]): Token[][] {
  let current: Token[] = [];
  const statements = [current];
  let [depth, isBody] = [0, false];
  for (const token of tokens) {
    depth += nesting(token);
    isBody ||= token.keyword === "BEGIN" && current[0]?.keyword === "CREATE";
    if (token.keyword === ";" && depth === 0 && !isBody) {
      current = [];
      statements.push(current);
    } else current.push(token);
  }
  return statements.filter((each) => each.length > 0);
}

/** The index after the list of columns that begins at `from`, and the list's length in characters. */
function columnsAt(tokens: readonly Token[], from: number): { end: number; length: number } {
  let [end, length, depth] = [from, 0, 0];
  for (let token = tokens[end]; token !== undefined; token = tokens[++end]) {
    depth += nesting(token);
    if (depth < 0 || (depth === 0 && AFTER_COLUMNS.has(token.keyword))) break;
    length += token.text.length + Number(token.followsSpace);
  }
  return { end, length };
}

/** @param indexes - of the parameter that each placeholder takes */
function partsOf(
  tokens: readonly Token[],
  indexes: ReadonlyMap<Token, number>,
  hidesValues: boolean,
): Template["parts"] {
  const parts: (string | number)[] = [];
  let text = "";
  for (let at = 0, shown = 0; shown < SHOWN_TOKENS; at++, shown++) {
    const token = tokens[at];
    if (token === undefined) break;
    const index = indexes.get(token);
    const isPassword =
      /pass(?:word|wd)$/i.test(tokens[at - 2]?.text ?? "") && tokens[at - 1]?.text === "=";
    if (token.followsSpace) text += " ";
    if ((hidesValues || isPassword) && (token.kind === "string" || index !== undefined))
      text += `'${MASK}'`;
    else if (index !== undefined) {
      parts.push(text, index);
      text = "";
    } else if (token.kind === "string")
      text += shortened(withoutSecrets(token.text.slice(0, READ_BYTES))).replace(
        /^('.*…)$/s,
        "$1'",
      );
    else text += token.text;
    if (token.keyword !== "SELECT" && token.keyword !== "RETURNING") continue;
    const { end, length } = columnsAt(tokens, at + 1);
    // Without a table, as in a call of a function, the list is all there is to see.
    const isFolded =
      length > COLUMNS_MAX && (token.keyword === "RETURNING" || tokens[end]?.keyword === "FROM");
    if (!isFolded) continue;
    text += " …";
    at = end - 1;
  }
  return [...parts, text];
}

function shapeOf(tokens: readonly Token[]): string {
  const words = tokens.map(({ kind, text, keyword }, at) => {
    if (kind === "string" || kind === "number" || kind === "parameter") return "?";
    if (CONSTANTS.has(keyword) && !/^(?:IS|NOT)$/.test(tokens[at - 1]?.keyword ?? "")) return "?";
    return /\d/.test(text) ? "#" : keyword || text.toUpperCase().replaceAll(" ", "_");
  });
  return words
    .join(" ")
    .replace(/([(,=<>] )- \?/g, "$1?")
    .replace(/\?(?: , \?)+/g, "?")
    .replace(/(\( [^()]{1,200} \))(?: , \1)+/g, "$1")
    .replace(GENERATED_NAME, "$1#");
}

/**
 * The statements of a text, without the empty ones.
 *
 * @param isCut - whether the end of the text was skipped. Anything may be there
 */
export function templatesOf(sql: string, dialect: Dialect, isCut: boolean): Template[] {
  return split(tokensOf(sql, dialect)).map((tokens, at, all) => {
    const placeholders = tokens.filter(({ kind }) => kind === "parameter");
    const indexes = new Map(
      placeholders.map((token, nth) => [
        token,
        token.text === "?" ? nth : Number(token.text.slice(1)) - 1,
      ]),
    );
    const shape = shapeOf(tokens);
    const lacksEnd = isCut && at === all.length - 1;
    return {
      parts: partsOf(tokens, indexes, HAS_PASSWORD.test(shape)),
      parameterCount: placeholders.length,
      // The place of the cut depends on the values.
      shape: lacksEnd ? shape.replace(/\?.*/s, "?") : shape,
      mayWrite: lacksEnd || mayWrite(tokens),
    };
  });
}

/** Stands in for a prepared statement whose text was not seen, or was forgotten. */
export const UNKNOWN_TEMPLATE: Template = {
  parts: ["a prepared statement"],
  parameterCount: 0,
  shape: "EXECUTE #",
  mayWrite: true,
};

/** So many parameters are decoded, which is more than a line shows. */
export const PARAMETERS_MAX = 200;

/** @param values - as literals of SQL */
export function bound(
  { parts, shape, mayWrite }: Template,
  values: readonly string[] = [],
): Statement {
  const texts = parts.map((part) => (typeof part === "string" ? part : (values[part] ?? "?")));
  return { text: texts.join(""), shape, mayWrite };
}

export const literalOf = (value: Buffer, mask: Mask): string => `'${valueText(value, mask)}'`;
