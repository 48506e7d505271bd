/** How much room a text takes in a terminal. */

/** The longest beginning of a text that fits into `width` cells. */
export function take(text: string, width: number): string {
  if (isNarrow(text)) return text.slice(0, width);
  let used = 0;
  let kept = "";
  for (const character of text) {
    const cells = cellsOf(character.codePointAt(0) ?? 0);
    if (used + cells > width) break;
    used += cells;
    kept += character;
  }
  return kept;
}

/** Number of cells that a text takes: 2 for East Asian wide characters and emoji, 0 for combining marks. */
export function widthOf(text: string): number {
  if (isNarrow(text)) return text.length;
  let width = 0;
  for (const character of text) width += cellsOf(character.codePointAt(0) ?? 0);
  return width;
}

/**
 * True if each code unit takes one cell: no combining or wide characters, and none outside the basic plane.
 */
function isNarrow(text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x300 && (unit < 0x370 || unit >= 0x1100) && !isDrawing(unit)) return false;
  }
  return true;
}

function isDrawing(unit: number): boolean {
  return unit >= 0x2010 && unit < 0x2600;
}

const WIDE: readonly (readonly [number, number])[] = [
  [0x1100, 0x115f],
  [0x2e80, 0xa4cf],
  [0xac00, 0xd7a3],
  [0xf900, 0xfaff],
  [0xfe30, 0xfe6f],
  [0xff00, 0xff60],
  [0xffe0, 0xffe6],
  [0x1f300, 0x1faff],
  [0x20000, 0x3fffd],
];

function cellsOf(point: number): number {
  if (point >= 0x300 && point < 0x370) return 0;
  return WIDE.some(([low, high]) => point >= low && point <= high) ? 2 : 1;
}
