/**
 * A short value may occur in any text, so masking it everywhere would spoil a report, and give the value away. It is masked only if its
 * variable is sure to be a secret. If it is an ordinary word or number, it must also stand where a password does.
 */
import { formsOf } from "./forms.js";

/** Shorter values, such as `true` or `3000`, occur in any output. */
export const MASKED_LENGTH_MIN = 8;

/** Only the end of a name counts, because `TOKEN_TTL` and `PASSWORD_LENGTH` are settings. */
export const SECRET_VARIABLE =
  /(?:PASS(?:WORD|WD|PHRASE|CODE)?|PWD|SECRET|KEY|TOKEN|(?:^|_)(?:PW|PIN|AUTH))\d*$/i;
export const SWITCH = /^(?:true|false|yes|no|on|off|none|null)$/i;
const ORDINARY = /^(?:.{0,3}|[A-Z]?[a-z]+|[A-Z]+|[\d.]+)$/s;
/** A text of this length that is not ordinary occurs in no other word by chance. */
const UNMISTAKABLE_LENGTH = 6;

/** The ends of the text before a password. */
const NAMED =
  /(?:pass[a-z_]*\d?|pwd|\bpw|\bpin|secret|key|token|bearer|\bauth(?:orization)?)(?:[\s"'=:\]\\]|%5D){1,6}$/i;
const USER_OF_URL = /:\/\/[^\s:/@]*:$/;
const ANY_FIELD = /([\w.%[\]-]+)(?:=|":\s?")$/;
const OF_USER = /(?:user|name|mail|login|role|id)(?:\]|%5D)?$/i;
/** So much of the text before a value is looked at. */
const CONTEXT_LENGTH = 80;

export interface ShortForm {
  readonly reference: string;
  readonly text: string;
  /** The form of a login may call its password anything. */
  readonly isOfLogin: boolean;
}

/** The forms that are too short for the usual masking, each with the suffix of its reference. @param isSecret - whatever its name is */
export function shortFormsOf(name: string, value: string, isSecret: boolean): [string, string][] {
  const isWhole = isSecret || (SECRET_VARIABLE.test(name) && !SWITCH.test(value));
  // Most values have no short secret, and deriving their forms takes time.
  if (isWhole ? value === "" : !value.includes("@")) return [];
  const long = new Set(formsOf(value, MASKED_LENGTH_MIN).map(([suffix]) => suffix));
  const isPart = (suffix: string): boolean => /^\.(?:login|token|field|path)/.test(suffix);
  return formsOf(value, 1).flatMap(([suffix, text]): [string, string][] => {
    const isWanted = suffix.startsWith(".password") || (isWhole && !isPart(suffix));
    const isTooShort = /base64|hex/.test(suffix) && text.length < UNMISTAKABLE_LENGTH;
    return isWanted && !isTooShort && !long.has(suffix) ? [[suffix, text]] : [];
  });
}

function isSecretBetween({ reference, text, isOfLogin }: ShortForm, before: string, after: string) {
  const isOrdinary = ORDINARY.test(text) && !reference.includes(".base64");
  if (!isOrdinary && text.length >= UNMISTAKABLE_LENGTH) return true;
  if (/^[A-Za-z\d]/.test(after)) return false;
  if (!isOrdinary) return !/[A-Za-z\d]$/.test(before);
  if (NAMED.test(before) || (USER_OF_URL.test(before) && after === "@")) return true;
  const field = isOfLogin && /^[&"]?$/.test(after) ? ANY_FIELD.exec(before)?.[1] : undefined;
  return field !== undefined && !OF_USER.test(field);
}

/** Replaces the forms by their references. It leaves references alone, so a text may be masked twice. */
export function shortMaskerOf(forms: readonly ShortForm[]): (text: string) => string {
  if (forms.length === 0) return (text) => text;
  const values = [...new Set(forms.map(({ text }) => text))].sort((a, b) => b.length - a.length);
  const suspect = new RegExp(["\\$\\{[\\w.-]+\\}", ...values.map(RegExp.escape)].join("|"), "g");
  return (text) =>
    text.replace(suspect, (found, at: number) => {
      const before = text.slice(Math.max(0, at - CONTEXT_LENGTH), at);
      const after = text.charAt(at + found.length);
      const form = forms.find(
        (each) => each.text === found && isSecretBetween(each, before, after),
      );
      return form?.reference ?? found;
    });
}
