import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY, HOUR, MINUTE, SECOND } from "../../kernel/index.js";
import {
  aligned,
  compareNames,
  counted,
  exactDuration,
  formatCount,
  ITS,
  labelled,
  ofMany,
  parseTime,
  plural,
  roughDuration,
  says,
  WAS,
  wording,
} from "./index.js";

test("a setting is written without parts that are zero, and an estimate is rounded", () => {
  const settings = [0, 1.5 * SECOND, 10 * MINUTE, DAY + 30 * MINUTE];
  expect(settings.map(exactDuration)).toEqual(["0 s", "1.5 s", "10 min", "1 d 30 min"]);
  const estimates = [40.4 * SECOND, 200.2 * MINUTE, 52.4 * HOUR];
  expect(estimates.map(roughDuration)).toEqual(["40 s", "3 h 20 min", "2 d 4 h"]);
});

// Catches a form that changes a setting which nobody has touched.
test("an exact duration is read back as the same value", async () => {
  await fc.assert(
    fc.property(fc.maxSafeNat(), (value) => {
      const duration = value % (400 * DAY);
      expect(parseTime(exactDuration(duration).replaceAll(" ", ""))).toBe(duration);
    }),
  );
});

test("words agree with their count", () => {
  expect([0, 1, 2].map((count) => counted(count, "try", "tries"))).toEqual([
    "0 tries",
    "1 try",
    "2 tries",
  ]);
  expect([1, 2].map((count) => plural(count, "host"))).toEqual(["host", "hosts"]);
  expect([999, 1_234_567.8].map(formatCount)).toEqual(["999", "1,234,568"]);
});

test("columns are as wide as their longest cell, and a repeated label is left out", () => {
  const rows = [
    ["host", "boots", "state"],
    ["core-1", "2", ""],
  ];
  expect(aligned(rows, { right: [1] })).toEqual(["host    boots  state", "core-1      2"]);
  expect(
    labelled([
      ["lost", "a"],
      ["lost", "b"],
    ]),
  ).toEqual(["  lost        a", "              b"]);
});

test("names are ordered part by part: texts by their code units, numbers by their value", async () => {
  const plainly = (left: string, right: string): number => {
    const [ours, theirs] = [left.split(/(\d+)/), right.split(/(\d+)/)];
    const at = ours.findIndex((part, i) => part !== theirs[i]);
    const [a, b] = [ours[at], theirs[at]];
    if (a === undefined || b === undefined) return ours.length - theirs.length;
    return (at % 2 === 1 && Number(a) - Number(b)) || (a < b ? -1 : 1);
  };
  const name = fc.string({ unit: fc.constantFrom(..."-019a"), maxLength: 4 });
  await fc.assert(
    fc.property(name, name, name, (start, one, other) => {
      const [left, right] = [start + one, start + other];
      expect(Math.sign(compareNames(left, right))).toBe(Math.sign(plainly(left, right)));
    }),
    { numRuns: 5_000 },
  );
});

test("a predicate keeps the forms of its parts, and leaves other words alone", () => {
  const cutOff = says`${WAS} cut off from ${ITS} ${2} peers`;
  const whole = says`${cutOff} (${"its log has more"})`;
  expect(`${whole}`).toBe("was cut off from its 2 peers (its log has more)");
  expect(ofMany(whole)).toBe("were cut off from their 2 peers (its log has more)");
});

test("a wording reads what it wrote, and nothing else", async () => {
  const { read, write } = wording("{count} copies of {unit}.");
  await fc.assert(
    fc.property(fc.nat(), fc.string(), (count, unit) => {
      expect(read(write({ count, unit }))).toEqual({ count: String(count), unit });
    }),
  );
  expect(["2 copies of a", "2 copies."].map(read)).toEqual([null, null]);
  expect(wording("done").read("done twice")).toBeNull();
});
