import {
  INSTRUCTION_BYTES,
  lineInLinetable,
  lineInLnotab,
  lineInLocations,
} from "./python-lines.js";
import type { Reader } from "./reader.js";

/** Offsets in the structures of CPython, as `offsetof` gives them with its internal headers. */
export interface Layout {
  /** The pointers that lead from `_PyRuntime` to the first `PyThreadState`. */
  readonly firstThread: readonly number[];
  /** `frame` has the pointers that lead to the innermost frame. */
  readonly thread: { readonly id: number; readonly frame: readonly number[] };
  readonly frame: {
    readonly previous: number;
    readonly code: number;
    readonly instruction: number;
  };
  readonly code: { readonly filename: number; readonly firstLine: number; readonly lines: number };
  /** A frame has the index of its instruction, or a pointer into the code object. */
  readonly instructions: { readonly indexBytes: number } | { readonly startInCode: number };
  /** Where the characters of a `str` begin. */
  readonly characters: { readonly ascii: number; readonly other: number };
  lineIn(table: Reader, offset: number): number;
}

const V3_9: Layout = {
  firstThread: [32, 8],
  thread: { id: 176, frame: [24] },
  frame: { previous: 24, code: 32, instruction: 104 },
  code: { filename: 104, firstLine: 40, lines: 120 },
  instructions: { indexBytes: 1 },
  characters: { ascii: 48, other: 72 },
  lineIn: lineInLnotab,
};
const V3_10: Layout = {
  ...V3_9,
  frame: { previous: 24, code: 32, instruction: 96 },
  instructions: { indexBytes: INSTRUCTION_BYTES },
  lineIn: lineInLinetable,
};
const V3_11: Layout = {
  ...V3_10,
  firstThread: [40, 16],
  thread: { id: 152, frame: [56, 8] },
  frame: { previous: 48, code: 32, instruction: 56 },
  code: { filename: 112, firstLine: 72, lines: 136 },
  instructions: { startInCode: 184 },
  lineIn: lineInLocations,
};
const V3_12: Layout = {
  ...V3_11,
  firstThread: [40, 72],
  thread: { id: 136, frame: [56, 0] },
  frame: { previous: 8, code: 0, instruction: 56 },
  code: { filename: 112, firstLine: 68, lines: 136 },
  instructions: { startInCode: 192 },
  characters: { ascii: 40, other: 56 },
};
const V3_13: Layout = {
  ...V3_12,
  firstThread: [632, 7344],
  thread: { id: 152, frame: [72] },
  instructions: { startInCode: 200 },
};
const V3_14: Layout = { ...V3_13, firstThread: [808, 7344], instructions: { startInCode: 208 } };
const V3_15: Layout = { ...V3_14, firstThread: [936, 7336], thread: { id: 176, frame: [72] } };

/** By the minor version. */
export const LAYOUTS: Readonly<Record<number, Layout>> = {
  9: V3_9,
  10: V3_10,
  11: V3_11,
  12: V3_12,
  13: V3_13,
  14: V3_14,
  15: V3_15,
};
