import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { restartsIn } from "./scripts.js";

/** The output of a unit's gate, 100.5 s after the boot. Each unit has its restarts and the second of its last start. */
function output(...units: (readonly [restarts: number, startedAt: number])[]): string {
  const shown = units.map(
    ([restarts, at]) => `NRestarts=${restarts}\nExecMainStartTimestampMonotonic=${at * SECOND}\n`,
  );
  return `${"active\n".repeat(units.length)}${shown.join("\n")}Uptime=100.50 380.12\n`;
}

test("a unit's restarts are counted, with the time since the last", () => {
  expect(restartsIn(output([3, 90]))).toEqual({ restarts: { count: 3, ago: 10.5 * SECOND } });
});

test("the restarts of several units add up, and a first start is no restart", () => {
  expect(restartsIn(output([1, 80], [0, 99], [2, 60]))).toEqual({
    restarts: { count: 3, ago: 20.5 * SECOND },
  });
});

test("a restart is never in the future", () => {
  expect(restartsIn(output([1, 101]))).toEqual({ restarts: { count: 1, ago: 0 } });
});

test.each([
  ["a service that never ended", output([0, 5])],
  ["a unit that is no service", "active\nUptime=100.50 380.12\n"],
  ["an empty output", ""],
])("%s has no restarts", (_, text) => {
  expect(restartsIn(text)).toEqual({});
});
