import { expect, test } from "vitest";
import { isWithin } from "../../core/operate/plan/index.js";
import { evenForecast } from "../../viz/plan/page/testing/forecast.js";
import { rolloutProperties } from "./rollout.js";

test.each([
  [0, "held"],
  [10_000, "broken"],
  [1_000_000, "broken"],
])("a quorum that is lost in %d ppm of the futures is %s, also as a limit", (lostPpm, state) => {
  const { quorum } = evenForecast(3);
  const forecast = evenForecast(3, { quorum: quorum && { ...quorum, lostPpm } });
  const judged = rolloutProperties(forecast, []).find(({ name }) => name === "quorum");
  expect(judged?.state).toBe(state);
  expect(isWithin(forecast, { kind: "quorum" })).toBe(state === "held");
});
