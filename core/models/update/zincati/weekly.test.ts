import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../../kernel/testing/sample.js";
import { type ZoneTable, zincati } from "../index.js";

const HOUR = 3_600;
const DAY = 24 * HOUR;
/** A Monday, 00:00 UTC. */
const MONDAY = 4 * DAY;

function read(
  settings: zincati.PeriodicSettings,
  profile: "faithful" | "fixed",
  zones: { name: string; table: ZoneTable }[] = [],
): zincati.WeeklySchedule | string {
  const schedule = zincati.readSchedule(settings, zones, profile);
  return schedule.ok ? schedule.schedule : schedule.error;
}

function scheduleOf(...parameters: Parameters<typeof read>): zincati.WeeklySchedule {
  const schedule = read(...parameters);
  if (typeof schedule === "string") throw new Error(schedule);
  return schedule;
}

test("the real agent misspells Tuesday, and profile fixed does not", () => {
  const on = (day: string) => ({
    window: [{ days: [day], start_time: "1:00", length_minutes: 1 }],
  });
  expect(read(on("Tuesday"), "faithful")).toBe("unrecognized week day: Tuesday");
  expect(read(on("tuesady"), "fixed")).toBe("unrecognized week day: tuesady");
  expect(scheduleOf(on("Tuesday"), "fixed").windows).toEqual([{ start: 1_500, end: 1_501 }]);
});

test("a window of the real agent is open for a minute too long", () => {
  const window = [{ days: ["Mon"], start_time: "01:00", length_minutes: 30 }];
  const end = MONDAY + HOUR + 30 * 60;
  expect(zincati.isOpen(scheduleOf({ window }, "faithful"), end)).toBe(true);
  expect(zincati.isOpen(scheduleOf({ window }, "fixed"), end)).toBe(false);
  expect(zincati.isOpen(scheduleOf({ window }, "fixed"), end - 1)).toBe(true);
});

test("a window in the hour that summer time skips opens a week later", () => {
  const table = { offset: 0, changes: [{ from: MONDAY + 2 * HOUR, offset: HOUR }] };
  const window = [{ days: ["Mon"], start_time: "02:10", length_minutes: 30 }];
  const settings = { time_zone: "Test/Zone", window };
  const schedule = scheduleOf(settings, "fixed", [{ name: "Test/Zone", table }]);
  const opens = MONDAY + 7 * DAY + HOUR + 600;
  expect(zincati.nextTime(schedule, true, MONDAY)).toBe(opens);
});

test("nextTime finds the same times as a look at every minute", async () => {
  const window = fc.record({
    days: fc.subarray(["Mon", "Tue", "Wed", "Sun"], { minLength: 1 }),
    start_time: fc.tuple(fc.nat(23), fc.nat(59)).map(([hour, minute]) => `${hour}:${minute}`),
    length_minutes: fc.integer({ min: 1, max: 3_000 }),
  });
  const change = fc.record({
    from: fc.integer({ min: 0, max: 300 }).map((hours) => MONDAY + hours * HOUR),
    offset: fc.constantFrom(-HOUR, 0, 1_800, HOUR),
  });
  await fc.assert(
    fc.property(
      fc.array(window, { minLength: 1, maxLength: 3 }),
      fc.array(change, { maxLength: 2 }),
      fc.constantFrom("faithful", "fixed"),
      fc.nat(7 * DAY),
      (windows, changes, profile, wait) => {
        const table = { offset: 0, changes: changes.sort((a, b) => a.from - b.from) };
        const settings = { time_zone: "Z", window: windows };
        const schedule = scheduleOf(settings, profile, [{ name: "Z", table }]);
        let at = MONDAY + wait;
        const open = !zincati.isOpen(schedule, at);
        const found = zincati.nextTime(schedule, open, at);
        at = Math.floor(at / 60) * 60;
        for (let i = 0; i < 15 * 24 * 60 && zincati.isOpen(schedule, at) !== open; i++) at += 60;
        if (found !== null) expect(found).toBe(at);
        else expect(zincati.isOpen(schedule, at)).toBe(!open);
      },
    ),
    { numRuns: runs(50) },
  );
});
