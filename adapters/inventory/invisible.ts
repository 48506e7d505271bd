/** Text from a web page or a chat has characters that an editor does not show. Parsers take them for letters, so a name silently becomes another. */
import { type Problems, placeOf, quoted } from "./problems.js";

/** Spaces other than the usual one, and characters without a width. */
const SPACE = String.raw`[\u00a0\u2000-\u200a\u202f\u205f\u3000]`;
const NO_WIDTH = String.raw`[\u00ad\u200b-\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]`;
const INVISIBLE = new RegExp(`${SPACE}|${NO_WIDTH}`);

/** A space between two words is no mistake, as in `4 GB`. Nor is any such character in prose or in another script. */
const IN_NAME = new RegExp(
  [
    `^(?:${SPACE}|${NO_WIDTH}|- )*[!-~]*(?:${NO_WIDTH}[!-~]*)*(?:${SPACE}|${NO_WIDTH})*$`,
    // YAML did not take it for a key and its value.
    String.raw`^[\w./-]+:(?:${SPACE}|${NO_WIDTH})`,
  ].join("|"),
);

const NAME_MAX = 300;

/** These have text for people and programs, which decides nothing here. */
const FREE_TEXT =
  /^(?:annotations|data|stringData|env|args|command|message|description|comments?|notes?)$/;

/** Only maps and lists of this depth are searched. */
const DEPTH_MAX = 100;

function nameWithInvisible(value: unknown, depth = 0): string | undefined {
  if (typeof value === "string")
    return INVISIBLE.test(value) && IN_NAME.test(value.slice(0, NAME_MAX)) ? value : undefined;
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX) return undefined;
  for (const [key, item] of Object.entries(value)) {
    if (FREE_TEXT.test(key)) continue;
    const name = nameWithInvisible(key) ?? nameWithInvisible(item, depth + 1);
    if (name !== undefined) return name;
  }
  return undefined;
}

/**
 * Refuses the first key or value of one word that has an invisible character. Removing the character would be a guess, because Ansible and
 * kubectl read the same file with it.
 *
 * @param values - what was parsed from the text
 * @returns whether there is one
 */
export function refuseInvisible(text: string, values: () => unknown, problems: Problems): boolean {
  const name = INVISIBLE.test(text) ? nameWithInvisible(values()) : undefined;
  if (name === undefined) return false;
  const at = name.search(INVISIBLE);
  const code = name.charCodeAt(at).toString(16).toUpperCase().padStart(4, "0");
  const start = text.indexOf(name.slice(0, at + 1));
  const spot = placeOf(text, start < 0 ? text.search(INVISIBLE) : start + at);
  const isSpace = new RegExp(SPACE).test(name.charAt(at));
  const what = code === "00A0" ? "a no-break space" : "an invisible character";
  const after = at === 0 ? "" : ` after ${quoted(name.slice(0, at))}`;
  const advice = isSpace ? "Replace it with a normal space." : "Remove it.";
  problems.refuse(spot, "E_INVENTORY_VALUE", `${what} (U+${code})${after}`, "a plain name", advice);
  return true;
}

/** `refuseInvisible` for a list of hosts or INI. Any space parts their words, unless it is beside a `=`. */
export function refuseInvisibleInLines(text: string, problems: Problems): boolean {
  const words = (): string[] =>
    text.replace(/(?:^|\s)[#;].*/gm, "").split(/[ \t\r\n=]|(?<!=)\s(?!=)/);
  return refuseInvisible(text, words, problems);
}

const BESIDE_ASCII = new RegExp(String.raw`(?<![^\s -~])${NO_WIDTH}+(?![^\s -~])`, "g");

/** For a table, which no other program takes for an inventory. Other scripts and emoji need such characters, and keep them. */
export const withoutZeroWidth = (text: string): string => text.replace(BESIDE_ASCII, "");
