import { printable } from "./text.js";

/** Names before the others are only counted. */
const NAMES_MAX = 3;

/** `a`, `a and b`, `a, b and c`, `core-1 to core-5`, or `a, b and 4 more`. */
export function listNames(names: readonly string[]): string {
  if (names.length > 2 && isRow(names))
    return `${printable(names[0] ?? "")} to ${printable(names.at(-1) ?? "")}`;
  const shown = names.length > NAMES_MAX + 1 ? names.slice(0, NAMES_MAX - 1) : names;
  const rest = names.length - shown.length;
  const items = [...shown.map(printable), ...(rest > 0 ? [`${rest} more`] : [])];
  const last = items.pop() ?? "";
  return items.length === 0 ? last : `${items.join(", ")} and ${last}`;
}

/** Whether names differ only in a number, which grows by one. */
function isRow(names: readonly string[]): boolean {
  const parts = names.map((name) => /^(.*?)(\d+)(\D*)$/.exec(name));
  const [first] = parts;
  return parts.every((part, i) => {
    if (part === null || first === null || first === undefined) return false;
    return part[1] === first[1] && part[3] === first[3] && Number(part[2]) === Number(first[2]) + i;
  });
}

const ZERO = 48;
const isDigit = (code: number): boolean => code >= ZERO && code <= ZERO + 9;

/**
 * Compares names with numbers in them: `web@2` comes before `web@10`. Returns 0 only for equal names. It doesn't split the
 * names, because the update service sorts all its hosts for a page.
 */
export function compareNames(left: string, right: string): number {
  const shared = Math.min(left.length, right.length);
  let at = 0;
  while (at < shared && left.charCodeAt(at) === right.charCodeAt(at)) at++;
  if (at === shared) return left.length - right.length;
  const byCode = left.charCodeAt(at) - right.charCodeAt(at);
  const leftEnd = endOfNumber(left, at);
  const rightEnd = endOfNumber(right, at);
  if (leftEnd === at && rightEnd === at) return byCode;
  let start = at;
  while (start > 0 && isDigit(left.charCodeAt(start - 1))) start--;
  // Only one of them has a number here. Its text has ended first.
  if (leftEnd === start || rightEnd === start) return rightEnd - leftEnd;
  if (left.charCodeAt(start) !== ZERO && right.charCodeAt(start) !== ZERO)
    return leftEnd - rightEnd || byCode;
  const [one, other] = [left.slice(start, leftEnd), right.slice(start, rightEnd)];
  return Number(one) - Number(other) || (one < other ? -1 : 1);
}

function endOfNumber(text: string, from: number): number {
  let at = from;
  while (at < text.length && isDigit(text.charCodeAt(at))) at++;
  return at;
}
