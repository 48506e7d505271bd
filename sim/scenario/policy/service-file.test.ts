import { expect, test } from "vitest";
import { DAY, MINUTE } from "../../../core/kernel/index.js";
import { opensAt } from "../../../core/models/drain-controller/index.js";
import { zoneTable } from "../values/time-zone.js";
import { parseServiceDrain } from "./service-file.js";

/** Europe's clocks change in the next night. */
const SATURDAY = Date.parse("2026-03-28T01:00Z") * 1_000;

const parse = (text: string) =>
  parseServiceDrain(text, "p.yaml", (name) => zoneTable(name, SATURDAY, 7 * DAY));

test("the service warns of each key that isn't about drains", () => {
  const text = "safe_mode: true\nreboot:\n  max_reboots: 2\n  drain: { timeout: 5m }\n";
  expect(parse(text)).toMatchObject({
    value: { timeout: 5 * MINUTE },
    warnings: [
      { found: "safe_mode", position: { line: 1 } },
      { found: "reboot.max_reboots", position: { line: 3 } },
    ],
  });
});

test.each([
  ["days: [Mon]", "03-30T00:00"],
  ['days: [Fri], window_start: "22:00", window_length: 8h', "03-28T01:00"],
  ['window_start: "Sun 04:00", window_length: 1h, timezone: Europe/Berlin', "03-29T02:00"],
])("the window with %s is next open at %s", (keys, time) => {
  const parsed = parse(`reboot: { ${keys} }`);
  const window = parsed.ok ? parsed.value.window : null;
  expect(parsed).toMatchObject({ warnings: [] });
  expect(window && opensAt(window, SATURDAY)).toBe(Date.parse(`2026-${time}Z`) * 1_000);
});

test.each([
  'window_start: "22:00"',
  "days: [Mon], timezone: Berlin",
  'days: [Mon], window_start: "Sun 04:00", window_length: 1h',
  "timezone: UTC",
])("%s makes no window, and a warning says so", (keys) => {
  expect(parse(`reboot: { ${keys} }`)).toMatchObject({
    value: { window: null },
    warnings: [{ advice: expect.stringContaining("no window") }],
  });
});
