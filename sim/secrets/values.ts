/** Finds where a value ends, without knowing the language that printed it. */
import { matchAt } from "./span.js";

/** What may follow the quote that closes a value. Java's `toString` and PHP's `var_dump` do not escape the quotes within one. */
const AFTER_QUOTE = String.raw`(?:\\{0,15}["'\x60]){0,4}(?:$|[\s,;)\]}>/&|]|[.:](?:\s|$)|\\{1,8}[nrt])`;
const CLOSES = new RegExp(AFTER_QUOTE, "y");

/** Whether the quote before this place can be the end of a text. */
export const canCloseAt = (text: string, at: number): boolean => matchAt(CLOSES, text, at) !== null;

function endOfLine(text: string, from: number): number {
  const end = text.indexOf("\n", from);
  if (end < 0) return text.length;
  return text[end - 1] === "\r" ? end - 1 : end;
}

/**
 * The end of a quoted value; that of the line if it was cut.
 *
 * @param opening - the quote with its backslashes. Each level of JSON within JSON doubles them and adds one
 */
export function endOfQuoted(text: string, from: number, opening: string): number {
  const quote = opening.slice(-1);
  const escapes = opening.length - 1;
  const end = endOfLine(text, from);
  let escaped: number | undefined;
  for (let at = text.indexOf(quote, from); at >= 0 && at < end; at = text.indexOf(quote, at + 1)) {
    if (!canCloseAt(text, at + 1)) continue;
    let slashes = 0;
    while (at - slashes > from && text[at - slashes - 1] === "\\") slashes++;
    if (slashes % (2 * opening.length) === escapes) return at - escapes;
    // The text around the value ends, so the value was cut.
    if (slashes < escapes) return at - slashes;
    escaped = at;
  }
  // A shell has no escapes within single quotes, so there a value may end in a backslash.
  return quote === "'" && escaped !== undefined && escaped + 1 < end ? escaped : end;
}

/** What surrounds a value without quotes. */
export interface Surroundings {
  /** The line up to the name. */
  readonly before: string;
  /** Whether something other than a space will end it: a bracket, a quote, a semicolon or its line. */
  readonly mayHaveSpaces: boolean;
  readonly isInBrackets: boolean;
  readonly isInQuery: boolean;
  readonly isArgument: boolean;
  /** Cookies are fields themselves, with semicolons between them. */
  readonly isCookie: boolean;
}

const NEXT_FIELD = String.raw`(?:[,;]?\s+|[,;&])(?:\[[\w:-]+\] =>|[\w.%@[\]-]+(?:[=:]| = )|--?[A-Za-z])|%26\w+%3D`;
const CLOSING_BRACKETS = String.raw`\s?[)\]}>]+(?:$|\s|[,;:.](?:\s|$)|,\w|\\{0,15}["']|\\{1,8}n)`;

/** By their source, because only a few combinations occur. */
const endings = new Map<string, RegExp>();

/** The end of a value without quotes. */
export function endOfBare(text: string, from: number, around: Surroundings): number {
  const quotes = ['"', "'", "`"].filter((quote) => around.before.includes(quote)).join("");
  const source = [
    around.isCookie ? `(?![;&])(?<!;)(?:${NEXT_FIELD})` : NEXT_FIELD,
    String.raw`[,;]?(?:$|[\r\n])|</`,
    around.isInBrackets && CLOSING_BRACKETS,
    around.isInQuery && "&",
    around.isArgument && ", ",
    !around.mayHaveSpaces && String.raw`[,;)]?(?:\s|$)`,
    quotes !== "" && String.raw`\\{0,15}[${quotes}](?=${AFTER_QUOTE})|\\{1,8}[nr]`,
  ]
    .filter((part) => typeof part === "string")
    .join("|");
  const ending = endings.getOrInsertComputed(source, () => new RegExp(source, "g"));
  return matchAt(ending, text, from + 1)?.index ?? text.length;
}

/** Whether the end of a text is within an object or a list. A parenthesis counts only after a name, because prose has them too. */
export function endsInBrackets(before: string): boolean {
  let depth = 0;
  for (let at = before.length - 1; at >= 0; at--) {
    const sign = before.charAt(at);
    if (")]}".includes(sign)) depth++;
    else if ("([{".includes(sign) && --depth < 0)
      return sign !== "(" || /\w/.test(before.charAt(at - 1));
  }
  return false;
}
