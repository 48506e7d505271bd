import { expect, test } from "vitest";
import { HOUR, SECOND } from "../../core/kernel/index.js";
import { spanText } from "./rollout-text.js";

test("a forecast is written in seconds, minutes, hours or days, by its size", () => {
  const spans = [25 * SECOND, 90 * SECOND, 5 * HOUR, 408 * HOUR];
  expect(spans.map(spanText)).toEqual(["25 s", "1.5 min", "5 h", "17.0 d"]);
});
