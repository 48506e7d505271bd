/**
 * How much room a text takes in a terminal. Like wcwidth(3), this counts each code point alone.
 * It does without `string-width`, which takes 20 ms to load, because nearly every command prints a table.
 */

/** Latin letters, punctuation, arrows and the signs that draw boxes. Each takes one code unit and one cell. */
const NARROW = /^[ -\u02ff\u2010-\u2027\u2190-\u22ff\u2500-\u25fc✎✓✗❚]*$/;

/** Combining marks and invisible signs. The mark that turns a narrow sign into an emoji adds its second cell. */
const EMPTY = /[[\p{Mn}\p{Me}\u200b-\u200f]--\ufe0f]/v;

/** East Asian wide characters, and emoji. A flag is two narrow letters. */
const WIDE =
  /[[\p{Emoji_Presentation}--\p{Regional_Indicator}]\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6\u{20000}-\u{3fffd}]/v;

const cellsOf = (character: string): number =>
  EMPTY.test(character) ? 0 : WIDE.test(character) ? 2 : 1;

/** The longest beginning of a text that fits into `width` cells. */
export function take(text: string, width: number): string {
  if (NARROW.test(text)) return text.slice(0, width);
  let used = 0;
  let kept = "";
  for (const character of text) {
    used += cellsOf(character);
    if (used > width) break;
    kept += character;
  }
  return kept;
}

/** Number of cells that a text takes: 2 for East Asian wide characters and emoji, 0 for combining marks. */
export function widthOf(text: string): number {
  if (NARROW.test(text)) return text.length;
  let width = 0;
  for (const character of text) width += cellsOf(character);
  return width;
}
