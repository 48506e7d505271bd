/** A compiler inlines a loop that waits at each of its uses. MySQL has 14 copies of one, and each would cost a start to find. */
import { CPU } from "../cpu/index.js";

/** A longer loop is seldom inlined. */
const LOOP_BYTES_MAX = 64;
/** Beside those of the pause. Fewer could match within other instructions by chance. */
const COMPARED_BYTES_MIN = 5;

/**
 * Finds the loops that have the same operations at the same distances from their pause, and the same jump back. Addresses and
 * constants may differ. The bytes of a pause also occur within other instructions, where a trap would change the program.
 *
 * @param starts - the offsets in `code` of the instructions that a thread has executed in the loop
 * @param pauseAt - one of them
 * @returns the offsets of the pauses, including this one
 */
export function copiesOfLoop(code: Buffer, starts: readonly number[], pauseAt: number): number[] {
  const { trap, operationBytes } = CPU.code;
  const pause = code.subarray(pauseAt, pauseAt + trap.code.length);
  const sorted = starts.toSorted((a, b) => a - b);
  const compared = sorted
    .filter((start) => start !== pauseAt)
    .flatMap((start) => {
      const end = sorted.find((next) => next > start);
      // The last instruction is the jump back. Its length is unknown, but none that jumps is shorter than a pause.
      const offsets = end === undefined ? [...pause.keys()] : operationBytes(end - start);
      return offsets.map((offset) => start + offset - pauseAt);
    });
  const isShort = Math.max(...starts) - Math.min(...starts) <= LOOP_BYTES_MAX;
  if (!isShort || compared.length < COMPARED_BYTES_MIN) return [pauseAt];
  const copies: number[] = [];
  for (let at = code.indexOf(pause); at >= 0; at = code.indexOf(pause, at + 1)) {
    const isAligned = (at - pauseAt) % CPU.code.alignment === 0;
    if (isAligned && compared.every((offset) => code[at + offset] === code[pauseAt + offset]))
      copies.push(at);
  }
  return copies;
}
