import { expect, test } from "vitest";
import { Estimate, timeLeft } from "./estimate.js";

test("the time that remains leaves out the first run, and the time of other work", () => {
  let nowMs = 60_000;
  const estimate = new Estimate(() => nowMs);
  const after = (ms: number, done: number) => {
    nowMs += ms;
    return timeLeft(estimate.leftMs(done, 100));
  };
  expect([after(0, 1), after(6_000, 2)]).toEqual(["", ", about 10 min left"]);
  estimate.restart();
  expect([after(900_000, 3), after(200, 4), after(0, 100)]).toEqual(["", ", about 20 s left", ""]);
});

test("a long wait is told in hours", () => {
  expect(timeLeft(2.5 * 3_600_000)).toBe(", about 2.5 h left");
});
