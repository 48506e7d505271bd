import type { Collected } from "./collected.js";
import { readLogger } from "./logger.js";

/** Files that may quote messages without being logs. */
const DOCUMENT =
  /\.(?:md|rst|adoc|html?|ya?ml|json|xml|toml|ini|cfg|conf|csv|sh|py|go|[jt]s|[ch]|rules)$/i;
const MANUAL =
  /(?:^|\/)(?:readme|news|licen[cs]e|copying|change(?:log|s)|notice|contributing)[^/]*$/i;

/** Where people put what they paste: at the top, or in the folder of a host. Bundles keep their files deeper. */
const PASTED = /^(?:(?:[^/]+\/)?[^/]+\.(?:log|txt|out|err)|[^/]+\.md|[^/.]+)$/i;

/** The most lines of pasted output, and of a ticket around it. */
const PASTED_MAX = 200;
const TICKET_MAX = 60;

/** An error as programs report it, outside a comment. */
const ERROR =
  /^(?![#;]|\/\/).*(?:\b(?:error|fatal|panic|exception)\b[:\] ]|\w(?:Error|Exception): |\b(?:failed|unable|timed out) (?:to|with|waiting)\b|\b(?:cannot|could not|couldn't) \w|\bfailed[:.]|Active: failed|refused|denied|x509: |no space left|no such )/im;

const isPasted = (own: string): boolean => PASTED.test(own) && !MANUAL.test(own);

/** Whether a file may be a ticket in Markdown, with lines of logs in its text. */
export const isTicket = (own: string): boolean => /\.md$/i.test(own) && isPasted(own);

/** The beginning of a file. */
interface Head {
  readonly messages: readonly Collected[];
  readonly lines: number;
  /** How many of its lines a table knows. */
  readonly understood: number;
}

/** Whether enough messages have the form of a collector or a logger, or are known to a table; or somebody pasted an error. */
export function looksLikeLog(own: string, { messages, lines, understood }: Head): boolean {
  if (messages[0]?.text.startsWith("#!") === true) return false;
  const isShort = isPasted(own) && lines <= (isTicket(own) ? TICKET_MAX : PASTED_MAX);
  if (isShort && messages.some(({ text }) => ERROR.test(text))) return true;
  const loggers = messages.map(({ text }) => readLogger(text));
  // Manuals and the output of tools have a `WARNING:` here and there, but no times.
  const isLogged = loggers.filter((logged) => logged !== null).length >= messages.length / 2;
  const formed = messages.filter(
    ({ stamp, program }, i) =>
      stamp !== null || program !== "" || (isLogged ? loggers[i] : loggers[i]?.stamp),
  ).length;
  if (DOCUMENT.test(own) || MANUAL.test(own)) return formed > 0 && formed >= messages.length / 2;
  // Any long text has the words of some row.
  const share = formed > 0 || /\.log$|^stdin$/i.test(own) ? 1 / 50 : 1 / 4;
  return formed + understood > 0 && formed + understood >= share * messages.length;
}
