import { expect, test } from "vitest";
import { HOUR } from "../../../../kernel/index.js";
import { type Contact, Outcomes } from "./outcomes.js";

const UP = (): Contact => ({ last: 0, downSince: null });

test("a halt rule counts each host once, and forgets a failure when the host succeeds", () => {
  const outcomes = new Outcomes();
  const halts = () => outcomes.halts({ failures: 2 }, "2", HOUR, HOUR, UP);
  for (const [host, isGood] of [
    ["a", false],
    ["a", false],
    ["b", null],
    ["a", true],
    ["b", false],
  ] as const) {
    expect(halts()).toEqual([false]);
    outcomes.begin(host, "2");
    outcomes.end(host, "2", isGood);
  }
  outcomes.begin("c", "2");
  outcomes.end("c", "2", false);
  expect(halts()).toEqual([true]);
  outcomes.clear();
  expect(halts()).toEqual([false]);
});

test("a host that is up may be silent or not, and one that is down is", () => {
  const outcomes = new Outcomes();
  outcomes.begin("a", "2");
  const halts = (contact: Contact) =>
    outcomes.halts({ silent: 1 }, "2", HOUR, 3 * HOUR, () => contact);
  expect(halts({ last: 2.5 * HOUR, downSince: null })).toEqual([false]);
  expect(halts({ last: HOUR, downSince: null })).toEqual([false, true]);
  expect(halts({ last: HOUR, downSince: HOUR })).toEqual([true]);
});
