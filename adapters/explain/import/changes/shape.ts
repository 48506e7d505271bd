import { codeUnitsOf } from "../code-units.js";

/** The rest of a message is mostly its arguments. */
const LENGTH_MAX = 240;

/** Longer words are IDs. */
const WORD_MAX = 24;

/** Bits, so that those of a word can be joined. */
const [OTHER, LETTER, DIGIT, SLASH] = [0, 1, 2, 4];

const CLASSES = Uint8Array.from({ length: 128 }, (_, code) => {
  const character = String.fromCharCode(code);
  if (/\d/.test(character)) return DIGIT;
  if (character === "/") return SLASH;
  return /[\w.@-]/.test(character) ? LETTER : OTHER;
});

const mix = (hash: number, value: number): number => Math.imul(hash ^ value, 0x01000193);

/**
 * Hashes the words of a text that have no digit and no slash. It runs for each line, so it makes no string.
 *
 * @param codes - gets each number that may be a status of HTTP, after a hash of its place
 */
export function shapeOf(text: string, codes: number[]): number {
  const units = codeUnitsOf(text);
  const end = Math.min(text.length, LENGTH_MAX);
  let hash = 0;
  let variables = 0;
  for (let i = 0; i <= end; i++) {
    const from = i;
    let word = 0;
    let kinds = OTHER;
    for (; i < end; i++) {
      const code = units[i] as number;
      const kind = code < 128 ? (CLASSES[code] as number) : LETTER;
      if (kind === OTHER) break;
      kinds |= kind;
      word = mix(word, code);
    }
    // The limit may have cut the last word.
    if (kinds > LETTER || i - from >= WORD_MAX || (i === end && end < text.length)) {
      const number = kinds === DIGIT && i - from === 3 ? numberAt(units, from) : 0;
      if (number >= 100 && number < 600) codes.push(mix(hash, variables), number);
      variables++;
    } else if (i > from) {
      hash = mix(hash + 1, word);
      variables = 0;
    }
    if (units[i] === 10) break;
  }
  return hash;
}

/** The value of three digits. */
function numberAt(units: Uint16Array, at: number): number {
  let number = 0;
  for (let i = at; i < at + 3; i++) number = number * 10 + (units[i] as number) - 48;
  return number;
}

/** The words that `shapeOf` hashes. */
export function wordsOf(text: string): string[] {
  const words =
    (text.split("\n")[0] ?? "").slice(0, LENGTH_MAX).match(/[\w.@/\u0080-\uffff-]+/g) ?? [];
  return words.filter((word) => word.length < WORD_MAX && !/[\d/]/.test(word));
}
