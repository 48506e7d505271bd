/** What terminals, pagers and tickets do to a line of a log. Every line passes here, so each step begins with a cheap check. */
import { readLogger } from "./logger.js";
import { readPrefix } from "./prefix.js";

// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape sequences of terminals
const COLOUR = /\x1b\[[\d;?]{0,32}[A-Za-z]/g;

/** Removes colours, and replaces the no-break spaces of text that was copied from a web page. */
export function plain(text: string): string {
  const spaced = text.includes("\u00a0") ? text.replaceAll("\u00a0", " ") : text;
  return spaced.includes("\x1b") ? spaced.replace(COLOUR, "") : spaced;
}

/** What follows the escape character in a colour, or in the code that erases a line. */
const CODE = /\[[\d;]{0,32}[mK]/;

/** The escape character as `cat -v`, less, rsyslog, programming languages and browsers show it, with its code. */
const WRITTEN_COLOUR =
  /(?:\^\[|<?ESC>?|#033|\\{1,4}(?:e|033|x1[bB]|u001[bB])|[␛←\ufffd])\[[\d;?]{0,32}[A-Za-z]/g;

/** A colour whose escape character the clipboard has dropped. */
const BARE_COLOUR = /\[\d[\d;]{0,31}m|\[K(?![a-zA-Z])/g;

function withoutWrittenColours(line: string): string {
  if (!CODE.test(line)) return line;
  const text = line.replace(WRITTEN_COLOUR, "");
  // `[5m]` is also a duration. A colour has another code and a reset.
  const isColoured = /\[0m(?!\d+s)/.test(text) && /\[(?!0m)\d[\d;]{0,31}m/.test(text);
  return isColoured ? text.replace(BARE_COLOUR, "") : text;
}

/** Backticks around a line, which may be an item of a list. */
const IN_BACKTICKS = /^ {0,8}(?:[-*] )?(`{1,3})([^`].*)\1[ \t]*$/;

/** The first and the last line of several that share their backticks. */
const AT_AN_END = /^`{1,3}([^`]+)$|^([^`]+)`{1,3}$/;

function withoutBackticks(line: string): string {
  if (!line.includes("`")) return line;
  const whole = IN_BACKTICKS.exec(line)?.[2];
  if (whole !== undefined && !whole.includes("`")) return whole;
  const [, first, last] = AT_AN_END.exec(line) ?? [];
  // Prose and the fences of Markdown have backticks at their ends too.
  const text = whole ?? first ?? last;
  return text !== undefined && (readPrefix(text) ?? readLogger(text)) !== null ? text : line;
}

/** A line as its program or collector wrote it, without colours. */
export function asWritten(line: string): string {
  const text = withoutBackticks(withoutWrittenColours(plain(line)));
  // Pagers show the carriage return of a serial console.
  return text.endsWith("^M") ? text.replace(/(?:\^M){1,4}$/, "") : text;
}
