import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, SECOND } from "../../core/kernel/index.js";
import { readDuration } from "./browser/words.js";

test.each([
  ["2 hours", 2 * HOUR],
  ["1 Hour, 30 minutes and 5 secs", 1.5 * HOUR + 5 * SECOND],
  ["1.5h", 1.5 * HOUR],
  [" 15 min ", 15 * MINUTE],
  ["2 weeks 1 day", 15 * DAY],
  ["0", 0],
  ["2", null],
  ["1 month", null],
  ["1,5 h", null],
  ["1 5 h", null],
  ["-1 h", null],
])("the duration %j is %s µs", (text, duration) => {
  expect(readDuration(text)).toBe(duration);
});
