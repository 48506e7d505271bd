/** Passwords that are in no file of secrets. They are known only by the names of their fields, so nothing can reveal them again. */
import type { Scenario } from "../scenario.js";
import { secretsOf } from "./files.js";

export const HIDDEN = "***";

const SECRET_NAME =
  "(?:pass(?:word|wd|code|phrase)?\\d?|pwd|secret|token|(?:api|access|private)[_-]?key)(?:[_-]?(?:confirm(?:ation)?|repeat|again|key))?";
const SECRET_IN_JSON = new RegExp(`(${SECRET_NAME}"\\s*:\\s*")(?:[^"\\\\]|\\\\.)*`, "gi");
const SECRET_IN_FORM = new RegExp(`(${SECRET_NAME}(?:\\]|%5D)?=)[^&\\s"']+`, "gi");
const SECRET_NUMBER = new RegExp(`(${SECRET_NAME}"\\s*:\\s*)\\d+`, "gi");
/** An argument of GraphQL within JSON, or JSON within a text of JSON. */
const SECRET_IN_TEXT = new RegExp(`(${SECRET_NAME}(?:\\\\")?:\\s*\\\\")(?:(?!\\\\").)*`, "gi");
const SECRET_IN_PART = new RegExp(
  `(; name="[^"]{0,40}${SECRET_NAME}\\]?"\\s+).*?(?=\\s+--|$)`,
  "gis",
);
const SECRET_IN_URL = /(:\/\/[^\s:/@]*:)[^\s/@]+(?=@)/g;

/** Hides the passwords that `mask` cannot know, by the names of their fields. */
export const withoutPasswords = (text: string): string =>
  text
    .replace(SECRET_IN_JSON, `$1${HIDDEN}`)
    .replace(SECRET_NUMBER, `$1${HIDDEN}`)
    .replace(SECRET_IN_TEXT, `$1${HIDDEN}`)
    .replace(SECRET_IN_PART, `$1${HIDDEN}`)
    .replace(SECRET_IN_FORM, `$1${HIDDEN}`)
    .replace(SECRET_IN_URL, `$1${HIDDEN}`);

/** The beginning of a request as a log has it. The other requests of the client are in its scenario anyway. */
export function shownRequest(scenario: Scenario, text: string): string {
  const masked = secretsOf(scenario).hideCut(text);
  return scenario.workload?.tests === undefined ? masked : withoutPasswords(masked);
}
