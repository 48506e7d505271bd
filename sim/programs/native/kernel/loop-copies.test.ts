import { expect, test } from "vitest";
import { copiesOfLoop } from "./loop-copies.js";

/** From mysqld 8.4: load, compare, leave, pause, load the pointer again, test it, and jump back. */
const LOOP = "8b00 83f801 7529 f390 488b4358 4885c0 75ee";
const STARTS = [0, 2, 5, 7, 9, 13, 16];
const PAUSE_AT = 7;

function copiesIn(other: string, starts = STARTS): number {
  const code = Buffer.from(`${LOOP} ${other}`.replaceAll(" ", ""), "hex");
  return copiesOfLoop(code, starts, PAUSE_AT).length - 1;
}

test.runIf(process.arch === "x64").each([
  ["another constant, field and exit", "8b00 83f802 7531 f390 488b4710 4885c0 75ee", 1],
  ["a jump to another place", "8b00 83f801 7529 f390 488b4358 4885c0 75e0", 0],
  ["the bytes of a pause within two moves", "4d39ee 741b 4c89f3 90 488b3b 4885ff 7406", 0],
  ["a loop that is cut off", "8b00 83f801 7529 f390 488b", 0],
])("%s", (_, other, count) => {
  expect(copiesIn(other)).toBe(count);
});

test.runIf(process.arch === "x64")("a loop with too few instructions has no copies", () => {
  expect(copiesIn(LOOP, [5, 7, 9])).toBe(0);
});
