import type { Fields } from "../../../core/view/index.js";
import type { Entry } from "../entry.js";
import type { Message, Said } from "../program.js";

/** Longest text that a fact quotes. */
const QUOTE_MAX = 240;

/** A message in one line, as a fact quotes it. */
export function quoted(text: string): string {
  const line = text
    .slice(0, 4 * QUOTE_MAX)
    .replace(/\s+/g, " ")
    .trim();
  return line.length <= QUOTE_MAX ? line : `${line.slice(0, QUOTE_MAX - 1)}…`;
}

/** The message of an entry with its error, which structured loggers put into a field. */
export function withError({ message, fields }: Entry): string {
  const error = fields.err ?? fields.error;
  return typeof error === "string" && !message.includes(error) ? `${message}: ${error}` : message;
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

/**
 * A row whose line is a problem with this root cause, like a row of `--messages`.
 *
 * @param fields - `isHint` is for an error that healthy hosts have too, and that does not say whose fault it is
 */
export function cause(
  match: Message["match"],
  kind: string,
  text: (host: string) => string,
  fields: Fields = {},
): Message {
  const says = (_: unknown, { host, program, unit }: Entry): Said => ({
    kind: "log.problem",
    data: { cause: kind, text: text(host), program, unit, ...fields },
  });
  return { match, says };
}

function quotedGroups(groups: Readonly<Record<string, string | undefined>>): Fields {
  return Object.fromEntries(
    Object.entries(groups).flatMap(([name, text]) => (text ? [[name, quoted(text)]] : [])),
  );
}
