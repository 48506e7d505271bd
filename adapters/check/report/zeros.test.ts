import { expect, test } from "vitest";
import type { Tested } from "../../../sim/campaign/index.js";
import { deadlockZeros } from "./zeros.js";

test.each([
  ["fatal error: all goroutines are asleep - deadlock! (main.go:5)", 1],
  ["fatal error: sync: unlock of unlocked mutex (main.go:5)", 1],
  ["panic: lost the lease (main.go:5)", 0],
])("a process that ends with %s gives %i reasons against a pass", (error, count) => {
  const tested: unknown = { programs: [{ name: "app", endings: [{ error, seed: 7 }] }] };
  const zero = { fails: true, text: expect.stringContaining(`"${error}" in seed 7`) };
  expect(deadlockZeros(tested as Tested)).toMatchObject(Array(count).fill(zero));
});
