import { expect, test } from "vitest";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import { parsePolicyFile } from "./file.js";
import { parseServiceDrain } from "./service-file.js";

/** Reads a window for a plan and for the service. */
function read(start: string, length: string) {
  const text = `reboot:\n  window_start: "${start}"\n  window_length: "${length}"\n`;
  const service = parseServiceDrain(text, "p.yaml", () => null);
  if (!service.ok) throw new Error("a wrong window must not keep the service from starting");
  return { plan: parsePolicyFile(text, "p.yaml"), service: service.value };
}

test.each([
  ["22:00", "4h", "22:00", "4h"],
  ["4:00", "500ms", "4:00", "500ms"],
  ["22:00:00", "1h30m", "22:00", "1h30m"],
  ["10:00pm", "4 hours", "22:00", "4h"],
  ["10:30 PM", "1 hour", "22:30", "1h"],
  ["10 PM", "90 min", "22:00", "90m"],
  ["10 p.m.", "1.5 hrs", "22:00", "1.5h"],
  ["10:00p", "4H", "22:00", "4h"],
  ["10:00:00\u202fPM", "1h 30m", "22:00", "1h30m"],
  ["22:00pm", "1 hour and 30 minutes", "22:00", "1h30m"],
  [" 2am ", " 4 h ", "02:00", "4h"],
  ["12:15am", "45 seconds", "00:15", "45s"],
  ["12pm", "0.1d", "12:00", "2.4h"],
  ["Saturday 22:00", "1d", "Sat 22:00", "24h"],
  ["Sat 10:00pm", "2 days", "Sat 22:00", "48h"],
  ["sundays at 3 am", "1 day, 30 mins", "sun 03:00", "24h30m"],
  ["Thurs., 04:00", "1h", "Thu 04:00", "1h"],
])("%s for %s is %s for %s", (start, length, windowStart, windowLength) => {
  const { plan, service } = read(start, length);
  expect(plan).toMatchObject({ value: { reboot: { windowStart, windowLength } }, warnings: [] });
  expect(service).toEqual(read(windowStart, windowLength).service);
  expect(service.windowProblems).toEqual([]);
});

test.each([
  ["22:00-02:00", "22:00", "-02:00"],
  ["10:00pm-2am", "22:00", "-2am"],
  ["22:00Z", "22:00", "Z"],
  ["10:00PST", "10:00", "PST"],
  ["10:00:30pm", "22:00", ":30"],
  ["13:00am", "13:00", "am"],
])("%s opens at %s, with a warning of %s", (start, windowStart, ignored) => {
  const { plan, service } = read(start, "4h");
  const warnings = [{ found: `"${ignored}" after the time`, position: { line: 2 } }];
  expect(plan).toMatchObject({ value: { reboot: { windowStart } }, warnings });
  expect(service.window).toEqual(read(windowStart, "4h").service.window);
  expect(service.windowProblems).toMatchObject(warnings);
});

test.each([
  ["10", "4h", /:2:.*"10".*10pm/],
  ["24:00", "4h", /:2:.*up to 23:59/],
  ["Sat midnight", "4h", /:2:.*time of day/],
  ["10pm CET", "4h", /:2:.*"10pm CET".*timezone/],
  ["10pm-2am", "4h", /:2:.*window_length for the end/],
  ["Mon-Fri 22:00", "4h", /:2:.*one weekday/],
  ["22:00", "4", /:3:.*its unit/],
  ["22:00", "1 month", /:3:.*"1 month"/],
  ["22:00", "1,5h", /:3:.*"1,5h"/],
  ["22:00", "-4h", /:3:.*positive/],
  ["22:00", "1d", /:3:.*less than a day/],
  ["Sat 22:00", "7 days", /:3:.*less than a week/],
])("%s for %s is refused, and is a problem of the service", (start, length, cause) => {
  const { plan, service } = read(start, length);
  const messages = [expect.stringMatching(cause)];
  expect(plan.ok ? [] : plan.diagnostics.map(formatDiagnostic)).toEqual(messages);
  expect(service.windowProblems.map(formatDiagnostic)).toEqual(messages);
  expect(service.window).toBeNull();
});
