/**
 * Finds a secret by its name. Languages and formats print a field in the same order, and differ only in the signs:
 *
 *     name    link   wrappers   value
 *     token   :      Some(      "abc"
 */
import { classifyName, NAME_HINT, type NameKind } from "./names.js";
import { MASK, matchAt, type Span } from "./span.js";
import { canCloseAt, endOfBare, endOfQuoted, endsInBrackets } from "./values.js";

/** How far before a name its brackets and quotes are looked for. */
const CONTEXT_MAX = 500;

const QUOTE = String.raw`\\{0,15}["'\x60]`;
/** Also as JSON escapes it. */
const SPACE = String.raw`(?:\s|\\{1,8}[nrt]){0,200}`;

/** The `n` of an escaped newline is no part of the name after it. */
const NAME = /\\[nrt]|([\w.-]+)/g;

/** What may stand between a name and its value. The first one that matches counts. */
const LINKS = {
  // `name: DB_PASSWORD, value: x`, in JSON, YAML, Go or XML.
  entry: `(?:${QUOTE})?,?${SPACE}(?:${QUOTE})?[Vv]alue(?:${QUOTE})? ?[:=] ?`,
  // PHP adds the visibility of a property.
  sign: String.raw`(?:${QUOTE})?(?::[\w"\\:]{0,99}(?:private|protected))?(?:\]|%5D)?(?:[ \t]{0,40}(?:=>|:?=(?!=)|->|%3D)| ?:(?!:))[ \t]{0,40}`,
  element: String.raw`(?:${QUOTE})?>(?=[^<]{1,999}</)(?:<!\[CDATA\[)?`,
  part: String.raw`(?<=; name="[^"]{1,99})\]?"\s+`,
  serialized: String.raw`${QUOTE};s:\d+:`,
  pair: `${QUOTE},${SPACE}`,
  call: String.raw`(?=\(${SPACE}${QUOTE})`,
  argument: `(?:${QUOTE})?,? +`,
} as const;

type Link = keyof typeof LINKS;

const LINK = new RegExp(
  Object.entries(LINKS)
    .map(([link, source]) => `(?<${link}>${source})`)
    .join("|"),
  "y",
);

/** Such as `Some(`, `[]string{`, `string(6)` or `{ value:`. */
const WRAPPER = String.raw`string\(\d+\)|(?:new )?[\w.:*&<>[\]]{0,60} ?[([{](?:${SPACE}(?:${QUOTE})?(?:value|inner)(?:${QUOTE})? ?[:=])?`;
const QUOTED = new RegExp(
  `(?<wrappers>(?:${SPACE}(?:${WRAPPER})){0,4}?)${SPACE}[bruEN@]?(?<opening>${QUOTE})`,
  "y",
);
const NEXT_ITEM = new RegExp(`${QUOTE},${SPACE}b?(?<opening>${QUOTE})`, "y");
/** Python and Node print a long text as several, on lines of their own. */
const NEXT_PART = new RegExp(
  String.raw`${QUOTE}(?: \+)?(?:\n|\\+n)[ \t]*b?(?<opening>${QUOTE})(?![\w.-]+${QUOTE} ?(?::|=>))`,
  "y",
);
const ENDS_KEY = new RegExp(String.raw`[\w.-]+${QUOTE} ?(?::|=>)`, "y");
const BARE_WRAPPER = /(?:Optional\[|Some\(|\[(?!secret\]))*/y;
/** The lines of a YAML block are further to the right than its key. */
const BLOCK = /[|>][+-]?\r?\n(?=( *))\1(?=(.+(?:\n\1(?<= ).+)*))/y;
const SCHEME = /(?:Bearer|Basic|Token|Negotiate|ApiKey) +/iy;

/** An object, whose fields have names of their own. */
const OBJECT =
  /^(?:\[(?:Object|Array|Function)\b|[&*]?[\w.:]* ?[{([](?:$|[\s"'\\})\]]|[\w-]+[=:])|[\]}),;&])/;
const NO_VALUE = /^(?:null|nil|<nil>|none|undefined|true|false|yes|no|[?*]+|\$\d+|%[sv])[.)]?$/i;

/** Words with which a message goes on after a colon. */
const PROSE =
  /^(?:a|an|the|via|to|on|in|or|and|for|option|flag|password|denied|not?|is|was|must|cannot|could|unable|failed|error|invalid|incorrect|wrong|bad|missing|empty|expired|required|permission|access|authentication|connection|context|open|read|timeout|too|unexpected|unknown|EOF)[,.:;]?(?: |$)/i;

const looksGenerated = (value: string): boolean =>
  value.length >= 8 &&
  !/\s|^\.{0,2}\/|^\d{4}-\d\d-|:\/\//.test(value) &&
  [/[a-z]/, /[A-Z]/, /\d|[a-z][A-Z]{2}/].every((sort) => sort.test(value));

interface Field {
  readonly name: string;
  readonly kind: NameKind;
  /** The line up to the name. */
  readonly before: string;
  readonly link: Link;
  /** The text of the link. */
  readonly signs: string;
  /** Where the link ends. */
  readonly at: number;
}

/** The values of the fields whose names are those of secrets. */
export function secretFields(text: string): Span[] {
  const spans: Span[] = [];
  let done = 0;
  for (const { 1: name, index } of text.matchAll(NAME)) {
    if (name === undefined || index < done || !NAME_HINT.test(name)) continue;
    const field = readField(text, index, name);
    if (field === null) continue;
    const values = quotedValues(text, field) ?? bareValues(text, field);
    spans.push(...values.filter((span) => isSecret(field, text.slice(...span))));
    done = spans.at(-1)?.[1] ?? 0;
  }
  return spans;
}

/** Whether a line ends with the name of a secret, or with wrappers after one, so that the value may be on the next line. */
export function awaitsValue(text: string): boolean {
  const [probe, at] = [`${text}\n "value"`, text.length + 3];
  return secretFields(probe).some(([from, to]) => from <= at && to > at);
}

const isOption = (name: string): boolean => /^--?[A-Za-z]/.test(name);

function readField(text: string, index: number, name: string): Field | null {
  const kind = classifyName(name);
  const found = kind === null ? null : matchAt(LINK, text, index + name.length);
  const link = (Object.keys(LINKS) as Link[]).find((each) => found?.groups?.[each] !== undefined);
  if (kind === null || found === null || link === undefined) return null;
  const context = text.slice(Math.max(0, index - CONTEXT_MAX), index);
  const [signs] = found;
  if (!isLinked(name, link, signs, context)) return null;
  const before = context.slice(context.lastIndexOf("\n") + 1);
  return { name, kind, before, link, signs, at: found.index + signs.length };
}

const OPENS_PAIR = new RegExp(`[([]${SPACE}b?${QUOTE}$`);
const AFTER_KEY = /(?:name|key)[^\w/]{1,8}$/i;

/** Prose has these signs too, as in `column "password", "name"` or `open /etc/passwd: no such file`. */
function isLinked(name: string, link: Link, signs: string, context: string): boolean {
  const near = context.slice(-60);
  if (near.endsWith("[") && `[${name}${signs}`.startsWith(MASK)) return signs.includes("=>");
  switch (link) {
    case "argument":
      return isOption(name) && !name.startsWith("--no-");
    case "pair":
      return isOption(name) || (OPENS_PAIR.test(near) && !/INTO \S+ \(/i.test(near));
    case "call":
      return !/^(?:get|read|load|fetch|find)/i.test(name.slice(name.lastIndexOf(".") + 1));
    case "entry":
      return AFTER_KEY.test(near);
    case "sign":
      // A part of a key, as in `cart:token:items`.
      if (signs === ":" && near.endsWith(":")) return false;
      // A path, a host or a service of PAM, as in `/run/token: denied` or `http://token:80`. sudo's `NOPASSWD:` comes before a command.
      return !(/\/$|pam_\w+\($/.test(near) && signs.startsWith(":")) && name !== "NOPASSWD";
    default:
      return true;
  }
}

/** Null if the value has no quotes. A list has several. */
function quotedValues(text: string, { at, link, name, signs }: Field): Span[] | null {
  const found = link === "element" || link === "part" ? null : matchAt(QUOTED, text, at);
  if (found === null) return null;
  let { opening = "", wrappers = "" } = found.groups ?? {};
  let from = at + found[0].length;
  // The quote is the end of a message, as in `msg="enter password:" user=ann`, or it begins the key of a field.
  const isClosing = wrappers === "" && !/["']/.test(signs) && canCloseAt(text, from);
  if (isClosing || matchAt(ENDS_KEY, text, from) !== null) return [];
  if (isOption(name) && link !== "sign" && text.startsWith("--", from)) return [];
  const spans: Span[] = [];
  for (;;) {
    const to = endOfQuoted(text, from, opening);
    spans.push([afterScheme(text, from), to]);
    const next =
      matchAt(NEXT_PART, text, to) ??
      (/[[{]$/.test(wrappers) ? matchAt(NEXT_ITEM, text, to) : null);
    if (next === null) return spans;
    from = to + next[0].length;
    opening = next.groups?.opening ?? opening;
  }
}

const afterScheme = (text: string, at: number): number =>
  at + (matchAt(SCHEME, text, at)?.[0].length ?? 0);

/** A field begins its line, also behind the prefix of a journal, or within JSON. */
const OWN_LINE = /(?:^|\s\s|\t|\]: |\\+n)\s*(?:- |[<>] |\[)?$/;

function bareValues(text: string, field: Field): Span[] {
  const { name, before, link, signs, at } = field;
  if (link === "element") return [[at, text.indexOf("</", at)]];
  if (link === "part") return [[at, matchAt(/\s+--|$/g, text, at)?.index ?? at]];
  const block = matchAt(BLOCK, text, at);
  if (block !== null)
    return [[at + block[0].length, at + block[0].length + (block[2] ?? "").length]];
  const isArgument = link === "argument";
  if (!(isArgument || link === "sign" || link === "entry")) return [];
  const wrapped = matchAt(BARE_WRAPPER, text, at)?.[0] ?? "";
  const from = afterScheme(text, at + wrapped.length);
  const rest = text.slice(from, from + 100);
  const isEmpty = /^(?:\s|$|\\+[nr])/.test(rest) || (isArgument && /^[-|<>]/.test(rest));
  const isCookie = /cookie$/i.test(name);
  // In `password: user=ann`, the next field follows.
  const isNextField = signs.endsWith(" ") && /^[a-z_]+=[a-z"']+(?: |$)/.test(rest) && !isCookie;
  if (isEmpty || isNextField || OBJECT.test(rest)) return [];
  if (wrapped !== "" && OBJECT.test(text.slice(at, at + 100))) return [];
  const isInBrackets = wrapped !== "" || endsInBrackets(before);
  const isSpaced = signs.endsWith(" ") && !isArgument;
  const hasOwnLine = OWN_LINE.test(before) && (isSpaced || /\w\.\w/.test(name));
  const isInQuery = /[?&]$/.test(before);
  const beginsQuote = /(?:^|[\s,[(])\\*["']$/.test(before) && !/["']/.test(signs);
  const isStructured = isInBrackets || hasOwnLine || beginsQuote || before.endsWith(";");
  const mayHaveSpaces = isInBrackets || ((isStructured || isCookie) && from === at);
  const around = {
    before,
    mayHaveSpaces: mayHaveSpaces && !isInQuery,
    isInBrackets,
    isInQuery,
    isArgument,
    isCookie,
  };
  const to = endOfBare(text, from, around);
  const value = text.slice(from, to);
  // A scheme, a wrapper or an indentation shows that this is no sentence.
  const isCertain = from > at || (isInBrackets && signs !== " ") || /\s\s$/.test(before);
  return isCertain || !isProse(field, value, isStructured) ? [[from, to]] : [];
}

/** Whether a message merely goes on after the name, as in `cannot read password: permission denied`. */
function isProse(
  { name, kind, link, signs }: Field,
  value: string,
  isStructured: boolean,
): boolean {
  // A package and its architecture, as in `python3-jwt:amd64`.
  if (signs === ":") return kind !== "password" && !isStructured && value.length < 8;
  if (link !== "argument" && !signs.startsWith(": ")) return false;
  // The result of a test.
  if (PROSE.test(value) || name === "PASS") return true;
  const isOneWord = /^[A-Za-z][a-z]+$|^[A-Z]+$/.test(name);
  if (kind !== "token" || !isOneWord || /^cookie$/i.test(name)) return false;
  const [first = ""] = value.split(" ");
  return !(/\d(?!.*:$)|[a-z][A-Z]/.test(first) || (isStructured && value === first));
}

function isSecret({ name, kind, link }: Field, value: string): boolean {
  // A list of names, as in `missing ['DB_PASSWORD', 'DB_HOST']`, and a Secret of Kubernetes with its namespace.
  if (link === "pair" && /^[A-Z]+(?:_[A-Z]+)+$/.test(value)) return false;
  if (name === "secret" && /^[a-z][a-z\d-]*\/[a-z][a-z\d.-]*$/.test(value)) return false;
  if (NO_VALUE.test(value)) return false;
  // The working directory of a shell.
  if (/^pwd$/i.test(name) && value.startsWith("/")) return false;
  if (kind === "password") return true;
  if (kind === "related") return looksGenerated(value);
  // A parser's token is a sign, and a count or a fencing token is a small number.
  return /[A-Za-z]|\d{6}/.test(value);
}
