import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE } from "../../../../kernel/index.js";
import { hasOfficeHour, isItsTurn, isOfficeHour, isOlder, refusalOf } from "./policy.js";

const RULES = {
  maxUpdatesPerPeriod: 2,
  period: HOUR,
  updateTimeout: HOUR,
  safeMode: false,
  officeHours: false,
};
const NONE = { recent: 0, updating: 0, late: 0, tried: 0 };

test("a policy refuses by its first rule that applies", () => {
  const refusal = (counts: Partial<typeof NONE>, rules = {}) =>
    refusalOf({ ...RULES, ...rules }, true, false, { ...NONE, ...counts });
  expect(refusal({ recent: 1, updating: 1 })).toBeNull();
  expect(refusal({ recent: 2, updating: 2 })).toBe("max-updates-per-period");
  expect(refusal({ updating: 2 })).toBe("max-concurrent");
  expect(refusal({ late: 2 })).toBeNull();
  expect(refusal({ late: 1 }, { safeMode: true })).toBe("max-timed-out");
  expect(refusal({ recent: 1, tried: 1 }, { safeMode: true })).toBeNull();
  expect(refusal({}, { officeHours: true })).toBe("outside-office-hours");
  expect(refusalOf(RULES, false, true, NONE)).toBe("updates-disabled");
});

test("office hours are Monday to Friday from 9:00 to 16:59", () => {
  // 5 January 1970 was a Monday.
  const open = [0, 4].flatMap((day) =>
    [9 * HOUR, 17 * HOUR - MINUTE].map((time) => day * DAY + time),
  );
  const closed = [9 * HOUR - MINUTE, 17 * HOUR, 5 * DAY + 12 * HOUR, 6 * DAY + 12 * HOUR];
  expect(open.map((time) => isOfficeHour(4 * DAY + time))).toEqual([true, true, true, true]);
  expect(closed.map((time) => isOfficeHour(4 * DAY + time))).toEqual([false, false, false, false]);
});

test("office hours follow the clocks of the zone, and an unknown zone has none", () => {
  const zone = { offset: 0, changes: [{ from: 5 * 86_400, offset: 3600 }] };
  const at = (day: number, zoned: typeof zone | null) =>
    hasOfficeHour({ ...RULES, zone: zoned }, day * DAY + 8 * HOUR + 30 * MINUTE);
  expect([at(4, zone), at(5, zone), at(5, null)]).toEqual([false, true, false]);
});

test("waves and a throttle let about as many hosts pass as they say, and all in the end", () => {
  const hosts = Array.from({ length: 400 }, (_, i) => `host-${i}`);
  const passed = (rules: object, age: number) =>
    hosts.filter((host) => isItsTurn({ ...RULES, ...rules }, host, "2.0.0", age)).length / 400;
  const waves = [
    { at: HOUR, share: 250_000 },
    { at: 2 * HOUR, share: 1_000_000 },
  ];
  expect(passed({ waves }, HOUR - 1)).toBe(0);
  expect(passed({ waves }, HOUR)).toBeCloseTo(0.25, 1);
  expect(passed({ waves }, 2 * HOUR)).toBe(1);
  const throttle = { over: 4 * HOUR, from: 100_000 };
  expect(passed({ throttle }, 0)).toBeCloseTo(0.1, 1);
  expect(passed({ throttle }, 2 * HOUR)).toBeCloseTo(0.55, 1);
  expect(passed({ throttle }, 5 * HOUR)).toBe(1);
});

test("versions are compared by number", () => {
  expect([isOlder("999.9.0", "999.10.0"), isOlder("1000.0.0", "999.10.0")]).toEqual([true, false]);
  expect(isOlder("1.0.0", "1.0.0")).toBe(false);
});
