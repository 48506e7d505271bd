import { expect, test } from "vitest";
import { parseFloat64 } from "./wariness.js";

test("a number may lack the digits on one side of its point", () => {
  expect(["1.", ".5", "1e-1", ".", "0x1"].map(parseFloat64)).toEqual([1, 0.5, 0.1, null, null]);
});

// A pattern that backtracks needs many minutes for this.
test("a million digits before a letter are no number", () => {
  expect(parseFloat64(`${"9".repeat(1e6)}x`)).toBeNull();
});
