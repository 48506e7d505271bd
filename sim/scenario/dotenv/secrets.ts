import type { Variables } from "./read.js";

/** Such as `${DOTENV_KEY}`, or `${DOTENV2_FLAGS}` for the second word of a value. It is a variable of sh too, for printed commands. */
const REFERENCE = /(\$\{[\w.-]+\})/g;

/** Shorter values, such as `true` or `3000`, occur in any output. */
const MASKED_LENGTH_MIN = 8;

/** The values of one `.env`, and the prefix of their references. */
interface SecretFile {
  readonly prefix: string;
  readonly values: Variables;
}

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
  /** Hides the long values in a program's output. That comes in lines, so a value of several lines is hidden word by word. */
  readonly mask: (text: string) => string;

  constructor(files: readonly SecretFile[]) {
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
    this.mask = this.#replacer(
      ({ name, value, isWhole }) =>
        value.length >= MASKED_LENGTH_MIN && (isWhole || multiline.has(name)),
    );
  }

  /** Replaces the values of these variables, and their words. `reveal` undoes it. */
  conceal(text: string, names: ReadonlySet<string>): string {
    return this.#replacer(({ name }) => names.has(name))(text);
  }

  reveal(text: string): string {
    return text.replace(REFERENCE, (each) => this.#byReference.get(each)?.value ?? each);
  }

  /** Cuts a text into references, which have the name of their variable, and the text between them. */
  split(text: string): { readonly text: string; readonly name: string | undefined }[] {
    return text
      .split(REFERENCE)
      .filter((part) => part !== "")
      .map((part) => ({ text: part, name: this.#byReference.get(part)?.name }));
  }

  #replacer(isChosen: (secret: Secret) => boolean): (text: string) => string {
    const references = new Map<string, string>();
    for (const [reference, secret] of this.#byReference)
      if (secret.value !== "" && isChosen(secret) && !references.has(secret.value))
        references.set(secret.value, reference);
    if (references.size === 0) return (text) => text;
    // No regular expression, because a bundle of certificates would be too large for one.
    const longestFirst = [...references].sort(([a], [b]) => b.length - a.length);
    const replace = (text: string): string => {
      const [value, reference] = longestFirst.find(([each]) => text.includes(each)) ?? [];
      return value === undefined ? text : text.split(value).map(replace).join(reference);
    };
    return replace;
  }
}
