import { formsOf } from "./forms.js";
import type { Variables } from "./read.js";
import { MASKED_LENGTH_MIN, type ShortForm, shortFormsOf, shortMaskerOf } from "./short.js";

/** Such as `${DOTENV_KEY}`, or `${DOTENV2_FLAGS}` for the second word of a value. It is a variable of sh too, for printed commands. */
const REFERENCE = /(\$\{[\w.-]+\})/g;

/** These occur in any output, and a check reads that output to learn what a service lacks. */
const COMMON_VALUES: readonly RegExp[] = [
  /^(?:|production|development|disabled|database|password|postgres(?:ql)?)$/i,
  /^(?:\w+:\/\/)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::\d+)?\/?$/,
];

export const isCommon = (value: string): boolean =>
  COMMON_VALUES.some((pattern) => pattern.test(value));

/** A common value is masked anyway if a variable with such a name has it. */
export const OF_SECRET = /PASS|PWD|SECRET|KEY|TOKEN|LOGIN/i;

/** The values of one `.env`, and the prefix of their references. */
interface SecretFile {
  readonly prefix: string;
  readonly values: Variables;
}

/** The short secrets of a file, in all their forms. */
export function shortSecretsOf({ prefix, values }: SecretFile): ShortForm[] {
  // The prefixes of a file that is a secret as a whole.
  const isSecret = /^(?:(?:NEXT_)?SECRET|KEPT)$/.test(prefix);
  return Object.entries(values).flatMap(([name, value]) =>
    shortFormsOf(name, value, isSecret).map(([suffix, text]) => ({
      reference: referenceTo(prefix, name + suffix),
      text,
      isOfLogin: isSecret && name === "LOGIN",
    })),
  );
}

type Replace = (text: string) => string;

const unchanged: Replace = (text) => text;

interface Secret {
  readonly name: string;
  readonly value: string;
  readonly isWhole: boolean;
}

/** What a scenario has in place of a variable's value. */
export const referenceTo = (prefix: string, name: string): string => `\${${prefix}_${name}}`;

/** Translates between the values of `.env`, which only processes get, and the references that scenarios and logs have. */
export class Secrets {
  readonly #byReference = new Map<string, Secret>();
  /** By their references, the parts and the escaped forms of the long values. */
  readonly #forms = new Map<string, string>();
  /** Finds where a secret may begin. Most texts have none, and one search is much faster than one for each form. */
  #beginning: RegExp | undefined;
  /** Hides the secrets in a text, such as a reply or a program's output. Output comes in lines, so a value of several lines is hidden word by word. */
  readonly mask: Replace;
  /** The part of `mask` that needs the text around a value, such as the name of its header. */
  readonly hideShort: Replace;

  /** @param showsCommon - whether a value such as `localhost` stays as it is, unless a password has it too */
  constructor(files: readonly SecretFile[], { showsCommon = false } = {}) {
    const multiline = new Set<string>();
    for (const { prefix, values } of files) {
      for (const [name, value] of Object.entries(values)) {
        this.#byReference.set(referenceTo(prefix, name), { name, value, isWhole: true });
        if (value.includes("\n")) multiline.add(name);
        for (const [i, word] of value.split(/\s+/).entries()) {
          const reference = referenceTo(`${prefix}${i + 1}`, name);
          if (word !== value)
            this.#byReference.set(reference, { name, value: word, isWhole: false });
        }
      }
    }
    const passwords = this.#chosen(({ name }) => OF_SECRET.test(name)).map(([, value]) => value);
    const isShown = (value: string): boolean =>
      showsCommon && isCommon(value) && !passwords.includes(value);
    const masked = this.#chosen(
      ({ name, value, isWhole }) =>
        value.length >= MASKED_LENGTH_MIN && (isWhole || multiline.has(name)) && !isShown(value),
    );
    for (const { prefix, values } of files)
      for (const [name, value] of Object.entries(values))
        for (const [suffix, form] of formsOf(value, MASKED_LENGTH_MIN))
          this.#forms.set(referenceTo(prefix, name + suffix), form);
    // Saved commands may still refer to the forms of a common value.
    const forms = [...this.#forms].filter(([, form]) => !isShown(form));
    const maskLong = this.#maskerOf([...masked, ...forms]);
    const short = files.flatMap(shortSecretsOf);
    for (const { reference, text } of short) this.#forms.set(reference, text);
    this.hideShort = shortMaskerOf(short);
    this.mask = (text) => this.hideShort(maskLong(text));
  }

  /** Replaces the values of these variables, and their words. `reveal` undoes it. */
  conceal(text: string, names: ReadonlySet<string>): string {
    return replacerOf(this.#chosen(({ name }) => names.has(name)))(text);
  }

  /** `mask` for a text that may have been cut within a secret. */
  hideCut(text: string): string {
    if (!this.#beginning?.test(text)) return this.hideShort(text);
    const forms = [...this.#forms];
    for (let at = 0; at + MASKED_LENGTH_MIN <= text.length; at++) {
      const end = text.slice(at);
      const [reference] = forms.find(([, form]) => form.startsWith(end)) ?? [];
      if (reference !== undefined) return this.mask(text.slice(0, at)) + reference;
    }
    return this.mask(text);
  }

  /** Like `mask`, it may be passed around without its object. */
  readonly reveal = (text: string): string =>
    text.replace(REFERENCE, (each) => this.#valueOf(each) ?? each);

  /** Cuts a text into references, which have the name of their variable, and the text between them. */
  split(text: string): { readonly text: string; readonly name: string | undefined }[] {
    return text
      .split(REFERENCE)
      .filter((part) => part !== "")
      .map((part) => ({ text: part, name: this.#byReference.get(part)?.name }));
  }

  #valueOf(reference: string): string | undefined {
    return this.#byReference.get(reference)?.value ?? this.#forms.get(reference);
  }

  #chosen(isChosen: (secret: Secret) => boolean): Replacement[] {
    return [...this.#byReference]
      .filter(([, secret]) => secret.value !== "" && isChosen(secret))
      .map(([reference, { value }]) => [reference, value]);
  }

  /** It leaves references alone, so a text may be masked twice. */
  #maskerOf(replacements: readonly Replacement[]): Replace {
    if (replacements.length === 0) return unchanged;
    const replace = replacerOf(replacements);
    const beginnings = new Set(replacements.map(([, value]) => value.slice(0, MASKED_LENGTH_MIN)));
    const suspect = new RegExp([...beginnings].map(RegExp.escape).join("|"));
    this.#beginning = suspect;
    return (text) => {
      if (!suspect.test(text)) return text;
      let [masked, done] = ["", 0];
      for (const { 0: reference, index } of text.matchAll(REFERENCE)) {
        if (this.#valueOf(reference) === undefined) continue;
        masked += replace(text.slice(done, index)) + reference;
        done = index + reference.length;
      }
      return masked + replace(text.slice(done));
    };
  }
}

type Replacement = readonly [reference: string, value: string];

/** Of equal values, the first one gives the reference. */
function replacerOf(replacements: readonly Replacement[]): Replace {
  const references = new Map<string, string>();
  for (const [reference, value] of replacements)
    if (!references.has(value)) references.set(value, reference);
  if (references.size === 0) return unchanged;
  // No regular expression, because a bundle of certificates would be too large for one.
  const longestFirst = [...references].sort(([a], [b]) => b.length - a.length);
  const replace = (text: string): string => {
    const [value, reference] = longestFirst.find(([each]) => text.includes(each)) ?? [];
    return value === undefined ? text : text.split(value).map(replace).join(reference);
  };
  return replace;
}
