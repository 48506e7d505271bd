/** The qualified name in a symbol of C++, without any arguments. See "External Names" in the Itanium C++ ABI. */

import { Mangled } from "./mangled.js";

const OPERATORS: Readonly<Record<string, string>> = {
  cl: "()",
  ix: "[]",
  ls: "<<",
  rs: ">>",
  aS: "=",
  pL: "+=",
};
/** Substitutions, parameters, sizes of arrays, simple literals and others, whose digits are no lengths and whose letters open nothing. */
const ATOM = /S[a-z]|S[\dA-Z]*_|(?:T|A|Ut|Dv|fp)\d*_|L(?:[a-z]|S[\dA-Z]*_)n?\d+E|C\d|D[^tT]/y;

const identifier = (symbol: Mangled): string => symbol.take(Number(symbol.accept(/\d+/y)));

/** Skips types up to the `E` that closes their list. It only counts brackets, so a rare expression can mislead it. */
function skipList(symbol: Mangled): void {
  while (!symbol.accept(/E/y)) {
    if (symbol.accept(ATOM) || identifier(symbol) || skipsLambda(symbol)) continue;
    if (symbol.accept(/L(?=N|\d)/y)) {
      // A value of an enumeration, or a static name.
      if (!identifier(symbol) && symbol.accept(/N/y)) skipList(symbol);
      symbol.accept(/n?\d+E/y);
    } else if (symbol.accept(/L_Z|D[tT]|[INXJFZL]/y)) skipList(symbol);
    else symbol.take(1);
  }
}

function skipsLambda(symbol: Mangled): boolean {
  if (!symbol.accept(/Ul/y)) return false;
  skipList(symbol);
  symbol.accept(/\d*_/y);
  return true;
}

/** The parts of the name. A lambda has the name of the function around it. */
export function cppName(text: string): string[] {
  const symbol = new Mangled(text);
  symbol.accept(/_Z(?:T[hv](?:n?\d+_)+|GTt)?Z*/y);
  const isNested = symbol.accept(/N[rVK]*[RO]?/y) !== "";
  if (symbol.accept(/S[a-z]/y)) return ["std", identifier(symbol)];
  const parts: string[] = [];
  do {
    symbol.accept(/L/y);
    const name = identifier(symbol);
    if (name) parts.push(name);
    else if (symbol.accept(/I/y)) skipList(symbol);
    else if (symbol.accept(/B/y)) identifier(symbol);
    else if (symbol.accept(/C\d/y)) parts.push(`${parts.at(-1)}`);
    else if (symbol.accept(/D\d/y)) parts.push(`~${parts.at(-1)}`);
    else {
      const operator = symbol.accept(/[a-z]\w/y);
      if (operator) parts.push(`operator${OPERATORS[operator] ?? ""}`);
      break;
    }
  } while (isNested);
  return parts.filter((part) => !part.startsWith("_GLOBAL__N"));
}
