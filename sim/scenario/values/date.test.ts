import { expect, test } from "vitest";
import { parsePolicyFile } from "../policy/file.js";
import { problemsOf, SMALL } from "../testing.js";
import { readDate } from "./date.js";

test.each([
  ["2027-01-15", "2027-01-15T00:00Z"],
  ["2028-02-29 22:30", "2028-02-29T22:30Z"],
  ["2027-01-15T09:00:07.250Z", "2027-01-15T09:00:07.250Z"],
  ["2027-01-15T09:00+05:30", "2027-01-15T03:30Z"],
  ["2027-01-15 09:00 -0800", "2027-01-15T17:00Z"],
  ["2027/1/5 9:00 UTC", "2027-01-05T09:00Z"],
  ["2027-01-15T24:00", "2027-01-16T00:00Z"],
  ["Fri, 15 Jan 2027 09:00:00 +0100", "2027-01-15T08:00Z"],
  ["March 1, 2027", "2027-03-01T00:00Z"],
])("%s is %s", (text, instant) => {
  expect(readDate(text)).toBe(Date.parse(instant) * 1_000);
});

test.each([
  "2027-02-29",
  "2027-02-30T09:00Z",
  "2027-04-31 09:00+01:00",
  "2027-13-01",
  "2027-01-00",
  "30 Feb 2027",
  "2027-01-15T24:01",
  "2027-01-15T09:60",
  "2027-01-15T09:00:61",
  "2027-01-15T09:00+25:00",
  "01/02/2027",
  "1",
  "next 5",
  "",
  "0027-01-15",
  "1969-12-31",
  "9999-01-01",
])("%j is no date", (text) => {
  expect(readDate(text)).toBeNull();
});

test.each(["2017-02-30", "2017-03-25 22:30:99", "9999-01-01"])(
  "a scenario cannot begin at %s",
  (date) => {
    expect(problemsOf(`${SMALL}date: ${date}\n`)).toMatchObject([{ code: "E_SCENARIO_VALUE" }]);
  },
);

/** The advice for a time zone in a policy file and in a scenario. */
function adviceFor(zone: string): string[] {
  const reboot = `reboot: { timezone: ${zone} }\n`;
  const policy = parsePolicyFile(reboot, "policy.yaml");
  const problems = [...(policy.ok ? [] : policy.diagnostics), ...problemsOf(SMALL + reboot)];
  return problems.map(({ advice }) => advice);
}

test.each([
  "Asia/Kolkata",
  "Asia/Calcutta",
  "Europe/Kyiv",
  "US/Pacific",
  "Etc/GMT+5",
  "Etc/UTC",
  "CET",
])("%s is a time zone", (zone) => expect(adviceFor(zone)).toEqual([]));

test.each([
  ["Asia/Kolkatta", 'Did you mean "Asia/Kolkata"?'],
  ["BST", "Use a name of the tz database."],
])("%s is no time zone", (zone, advice) => {
  expect(adviceFor(zone)).toEqual([advice, advice]);
});
