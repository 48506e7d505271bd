import { errorIn, type Fields, type KnownError, shortened } from "../../../../core/view/index.js";
import { withoutSecrets } from "../../../../sim/secrets/index.js";
import type { Entry } from "../entry.js";
import type { Message, Said } from "../program.js";

/** A tally that counts no trouble, such as `0 errors`, `3 passed, 0 failed` or `failed=0`. In `worker 0 failed`, the zero is a name. */
const NONE = [
  String.raw`(?<=(?:^|[\s(])(?:0|no|without) )(?:errors|failures)\b`,
  String.raw`(?<=, 0 )failed\b`,
  String.raw`(?:(?:errors|failures)(?:=|: )|failed=)0(?![\w.])`,
].join("|");

/** Words by which a line without a level reports trouble. */
export const TROUBLE = new RegExp(
  String.raw`\b(?!${NONE})(?:${[
    "errors?|(?<!on-)fail(?:ed|ures?|s)?|fatal|panic|emerg|unable|cannot|can't|could(?: not|n't)|invalid|corrupt(?:ed|ion)?",
    "denied|refused|rejected|forbidden|expired|x509|unreachable|timed out|deadline exceeded|unknown (?:flag|option)",
    "not (?:found|defined|permitted|supported)|no (?:such|space|route)|too many|out ?of ?memory\\w*|already in use|read-only file",
    "not responding|table full|link (?:is|status definitely) down|no server available",
  ].join("|")})\b`,
  "i",
);

/** Longest text that a fact quotes. */
const QUOTE_MAX = 240;

/** A message in one line, as a fact quotes it. If it is cut or joined, its secrets go first, since they may not be recognised afterwards. */
export function quoted(text: string): string {
  const isWhole = text.length <= QUOTE_MAX && !text.includes("\n");
  const masked = isWhole ? text : withoutSecrets(text.slice(0, 16_000));
  return shortened(masked.replace(/\s+/g, " ").trim(), QUOTE_MAX);
}

/** The first field of a logger that says why. Those of the journal are in capitals, and a request is a client's text. */
function reasonIn(fields: Fields): string | undefined {
  for (const key in fields) {
    const value = fields[key];
    if (typeof value !== "string" || !value.includes(" ")) continue;
    if (!/^(?!stack|request|msg$)[a-z]/.test(key)) continue;
    if (/reason|cause|err/i.test(key) || TROUBLE.test(value)) return value;
  }
  return undefined;
}

/** The message of an entry with its reason, which structured loggers put into a field. */
export function withError({ message, fields, level }: Entry): string {
  const isTrouble = level === "warning" || level === "error" || level === "fatal";
  const error = fields.err ?? fields.error ?? (isTrouble && reasonIn(fields));
  return typeof error === "string" && !message.includes(error) ? `${message}: ${error}` : message;
}

/** Words by which a program says that it does without what failed. */
const TOLERATED =
  /\b(?:ignoring|falling back|continuing|proceeding|using (?:the )?defaults?|non-?fatal)\b/i;

/** The error of an entry, unless its program tolerates it. Programs probe for optional features and settings at every start. */
export function errorOf(entry: Entry): KnownError | null {
  const text = withError(entry);
  const error = errorIn(text);
  if (!error?.cause || entry.level === "fatal") return error;
  const isProbe = /info|warning/.test(entry.level) && /kernel-feature|settings/.test(error.name);
  return isProbe || TOLERATED.test(text) ? null : error;
}

/** A row whose fact has these fields and the named groups of its pattern. */
export function row(match: Message["match"], kind: string, fields: Fields = {}): Message {
  return { match, says: (groups) => ({ kind, data: { ...fields, ...quotedGroups(groups) } }) };
}

/** Like `row`, and the fact quotes the entry as its `message`. */
export function quoting(match: Message["match"], kind: string, fields: Fields = {}): Message {
  const says = (groups: Readonly<Record<string, string>>, entry: Entry): Said => ({
    kind,
    data: { message: quoted(withError(entry)), ...fields, ...quotedGroups(groups) },
  });
  return { match, says };
}

/** A row whose line is a problem with this root cause, like a row of `--messages`. */
export function cause(
  match: Message["match"],
  kind: string,
  text: (host: string) => string,
): Message {
  const says = (_: unknown, { host, program, unit }: Entry): Said => ({
    kind: "log.problem",
    data: { cause: kind, text: text(host), program, unit },
  });
  return { match, says };
}

function quotedGroups(groups: Readonly<Record<string, string | undefined>>): Fields {
  return Object.fromEntries(
    Object.entries(groups).flatMap(([name, text]) => (text ? [[name, quoted(text)]] : [])),
  );
}
