import { secretFields } from "./fields.js";
import { NAME_HINT } from "./names.js";
import { secretPlaces } from "./places.js";
import { joinSpans, MASK, replaceSpans, type Span } from "./span.js";
import { secretTokens } from "./tokens.js";

/** A variable, a command of a shell or a reference to a secret says where the value is, and not what it is. */
const REFERENCE = /^(?:\$[A-Z_][A-Z\d_]*|\$\{[\w.-]+\}|\$\(.*)$/;

/** The secrets of a text, in order. What is masked already is none. */
export function findSecrets(text: string): Span[] {
  const fields = NAME_HINT.test(text) ? secretFields(text) : [];
  const spans = [...fields, ...secretPlaces(text), ...secretTokens(text)];
  return joinSpans(
    spans.filter(
      ([from, to]) =>
        to > from && !text.startsWith(MASK, from) && !REFERENCE.test(text.slice(from, to)),
    ),
  );
}

/** @param replace - gets each secret as the text has it, and returns what takes its place */
export const replaceSecrets = (text: string, replace: (secret: string) => string): string =>
  replaceSpans(text, findSecrets(text), replace);

/** Masks passwords, tokens and keys. Call it before the text is cut, because a part of a secret may not be recognised. */
export const withoutSecrets = (text: string): string => replaceSecrets(text, () => MASK);
