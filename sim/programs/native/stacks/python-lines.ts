/** The tables of lines in CPython's code objects. Each function returns how far the line of a byte of code is from the first line. */

import type { Reader } from "./reader.js";

export const INSTRUCTION_BYTES = 2;
const NO_LINE = -128;
/** `PY_CODE_LOCATION_INFO_*`. */
const LOCATION = { ONE_LINE0: 10, ONE_LINE2: 12, NO_COLUMNS: 13, LONG: 14 } as const;
/** The bits of the first byte of a location, and of the bytes of its numbers. */
const HEAD = { MARK: 0x80, KIND: 0x78, KIND_SHIFT: 3, LENGTH: 0x07 } as const;
const VARINT = { MORE: 0x40, DIGIT: 0x3f } as const;

/** Up to 3.9. See `Objects/lnotab_notes.txt`. */
export function lineInLnotab(table: Reader, offset: number): number {
  let line = 0;
  for (let start = 0; table.hasMore; line += table.signed(1)) {
    start += table.u8();
    if (start > offset) break;
  }
  return line;
}

/** In 3.10. */
export function lineInLinetable(table: Reader, offset: number): number {
  let line = 0;
  for (let end = 0; end <= offset;) {
    end += table.u8();
    const step = table.signed(1);
    if (step !== NO_LINE) line += step;
  }
  return line;
}

function signedVarint(table: Reader): number {
  for (let value = 0, scale = 1; ; scale *= VARINT.MORE) {
    const byte = table.u8();
    value += (byte & VARINT.DIGIT) * scale;
    if (!(byte & VARINT.MORE)) return value & 1 ? -(value >> 1) : value >> 1;
  }
}

/** Since 3.11. See `Objects/locations.md`. */
export function lineInLocations(table: Reader, offset: number): number {
  let line = 0;
  for (let end = 0; end <= offset;) {
    const head = table.u8();
    // Skips the columns.
    if (!(head & HEAD.MARK)) continue;
    const kind = (head & HEAD.KIND) >> HEAD.KIND_SHIFT;
    if (kind === LOCATION.NO_COLUMNS || kind === LOCATION.LONG) line += signedVarint(table);
    else if (kind >= LOCATION.ONE_LINE0 && kind <= LOCATION.ONE_LINE2)
      line += kind - LOCATION.ONE_LINE0;
    end += ((head & HEAD.LENGTH) + 1) * INSTRUCTION_BYTES;
  }
  return line;
}
