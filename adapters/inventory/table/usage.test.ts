import { expect, test } from "vitest";
import { readUsage } from "./usage.js";

const read = (date: string) => readUsage(`date;cpu\n2026-06-01;7\n${date};8\n`, "usage.csv");

test.each([
  "2026/7/1",
  "2026-07",
  "01.07.2026",
  "1. 7. 2026 09:00",
  "Jul 2026",
  "1 July 2026",
  "Jul 1, 2026",
])("%s is the first of July", (date) => {
  expect(read(date)).toEqual(read("2026-07-01"));
  expect(read(date).ok).toBe(true);
});

test.each(["03/04/2026", "total", "2026-02-30", "2026-13-01", "Foo 2026"])(
  "%s is refused at its line",
  (date) => {
    expect(JSON.stringify(read(date))).toMatch(/"ok":false.*"line":3.*a date such as/);
  },
);
