import { findSecrets } from "./mask.js";
import { joinSpans, MASK, replaceSpans, type Span, spansAfterGroup } from "./span.js";

/** A word of a generated token. An id in the form of a UUID is none. */
export const isRandom = (word: string): boolean =>
  !/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(word) &&
  word
    .split(/[_+-]/)
    .some((part) => part.length >= 12 && /[a-z]/i.test(part) && /\d[a-z]+\d|\d{8}/i.test(part));

/** What may be a secret in a URL, whatever its name: a login without a password, a long parameter, and a UUID, as in the URL of a ping. */
const IN_URLS: readonly RegExp[] = [
  /(https?:\/\/)[^\s/:@$"']+(?=@)/g,
  /((?<=:\/\/\S{1,999})[?&][\w.-]+=)[^\s&$"']{8,}/g,
  /((?<=:\/\/\S{1,999})\/)[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi,
];

/** A shorter value may occur in any output. */
const ECHO_MIN = 4;

/** A command is short, and its author has the original. So it loses more than a line of a log: all that may be a secret. */
function suspectsIn(command: string): Span[] {
  const random = [...command.matchAll(/(?<!sha\d+:[\da-f]*)[\w+-]{12,}/g)]
    .filter(([word]) => isRandom(word))
    .map(({ index, 0: word }): Span => {
      // An option may have its value attached.
      return [index + (word.startsWith("-") ? 2 : 0), index + word.length];
    });
  return joinSpans([...findSecrets(command), ...spansAfterGroup(IN_URLS, command), ...random]);
}

/**
 * The commands and URLs of one policy. Reducers, logs and pages get only their masked form, so nothing that is derived from a policy can
 * leak. Whoever executes one asks for its original at the last moment.
 */
export class MaskedCommands {
  /** By their masked form. */
  readonly #originals = new Map<string, string>();
  readonly #secrets = new Set<string>();

  /** Commands that differ only in their secrets get a numbered comment, so that each has its own masked form. */
  mask(command: string): string {
    const masked = replaceSpans(command, suspectsIn(command), (secret) => {
      if (secret.length >= ECHO_MIN) this.#secrets.add(secret);
      return MASK;
    });
    for (let number = 1; ; number++) {
      const form = number === 1 ? masked : `${masked} #${number}`;
      if (this.#originals.getOrInsert(form, command) === command) return form;
    }
  }

  /** @throws Error if the text has a mask, but is not from `mask`. It must never be executed */
  reveal(masked: string): string {
    const original = this.#originals.get(masked);
    if (original === undefined && masked.includes(MASK))
      throw new Error(`the original of \`${masked}\` is unknown`);
    return original ?? masked;
  }

  /** Masks the secrets of these commands in their output, which may repeat one without its name. */
  maskOutput(output: string): string {
    return [...this.#secrets]
      .sort((a, b) => b.length - a.length)
      .reduce((text, secret) => text.replaceAll(secret, MASK), output);
  }
}
