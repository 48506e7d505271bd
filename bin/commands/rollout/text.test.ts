import { expect, test } from "vitest";
import { stepLines } from "./text.js";

const rows = (length: number, stepsOf: (n: number) => string): string[][] =>
  Array.from({ length }, (_, n) => [`h${n + 1}`, "", stepsOf(n)]);

test("a few hosts have a line each, and many share those that are equal", () => {
  expect(stepLines(rows(2, () => "reboot"))).toEqual(["h1  reboot", "h2  reboot"]);
  expect(stepLines(rows(2_000, (n) => (n < 20 ? "wave 1" : "wave 2")))).toEqual([
    "h1 to h20     wave 1",
    "h21 to h2000  wave 2",
  ]);
});

test("hosts that don't fit on the screen are counted", () => {
  expect(stepLines(rows(100, (n) => `wave ${n >> 1}`)).slice(12)).toEqual([
    "76 more hosts; --json lists all.",
  ]);
});
