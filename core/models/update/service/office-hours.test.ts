import { expect, test } from "vitest";
import { DAY, HOUR, SECOND } from "../../../kernel/index.js";
import { OPEN_POLICY, serviceConfig } from "../testing/world.js";
import { nextOfficeHour } from "./office-hours.js";

test("office hours open on Monday at nine by the clocks that were changed on Sunday", () => {
  // 1970 began on a Thursday.
  const [friday, sunday, monday] = [DAY, 3 * DAY, 4 * DAY];
  const table = { offset: 0, changes: [{ from: sunday / SECOND, offset: HOUR / SECOND }] };
  const config = {
    ...serviceConfig(["1.0.0"], "1.0.0"),
    epoch: 0,
    zones: [{ name: "here", table }],
  };
  const policy = { ...OPEN_POLICY, timezone: "here" };
  expect(nextOfficeHour(config, policy, friday + 18 * HOUR)).toBe(monday + 8 * HOUR);
});
