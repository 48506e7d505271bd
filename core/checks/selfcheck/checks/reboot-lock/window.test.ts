import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE } from "../../../../kernel/index.js";
import { readWindow, sinceStart } from "./window.js";

test("a window past midnight is still open on the next day", () => {
  const window = readWindow("23:30", "1h30m");
  if (window === null) throw new Error("the window does not parse");
  expect(window.length).toBe(90 * MINUTE);
  expect(sinceStart(window, 10 * DAY + 15 * MINUTE)).toBe(45 * MINUTE);
});

test("a weekly window begins on its day", () => {
  const window = readWindow("Mon 02:00", "1h");
  if (window === null) throw new Error("the window does not parse");
  // 5 January 1970 was a Monday.
  expect(sinceStart(window, 4 * DAY + 3 * HOUR)).toBe(HOUR);
  expect(sinceStart(window, 3 * DAY + 3 * HOUR)).toBe(6 * DAY + HOUR);
});

test("there is no window without a start", () => {
  expect(readWindow("", "")).toBeNull();
});
