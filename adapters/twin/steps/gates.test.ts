import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import { gateResult, gateScript, restartsIn } from "./gates.js";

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

test("a start by hand shows in the time since the last start", () => {
  const result = gateResult({ kind: "unit", unit: "web-*" }, 0, output([0, 5], [0, 99]));
  expect(result).toEqual({ problem: "", startedAgo: 1.5 * SECOND });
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

test.each([
  ["loaded", "active", ""],
  ["loaded", "reloading", ""],
  ["not-found", "inactive", ""],
  ["masked", "inactive", ""],
  ["loaded", "failed", "osd-* is not active: osd-2.service (failed)"],
  ["loaded", "inactive", "osd-* is not active: osd-2.service (inactive)"],
  ["loaded", "activating", "osd-* is not active: osd-2.service (activating)"],
])("a pattern whose second unit is %s and %s has the problem '%s'", (load, state, problem) => {
  const shown = `active\nId=osd-1.service\nActiveState=active\n\nId=osd-2.service\nLoadState=${load}\nActiveState=${state}\n`;
  expect(gateResult({ kind: "unit", unit: "osd-*" }, 0, shown)).toEqual({ problem });
});

function ask(command: string, timeoutMs = 20_000) {
  const gate = { kind: "command", command } as const;
  const { status, stdout } = spawnSync("sh", ["-c", gateScript(gate, timeoutMs)], {
    encoding: "utf8",
  });
  return { result: gateResult(gate, status ?? 1, stdout), stdout };
}

test.each([
  ["sh -c 'echo no pool >&2; exit 1'\necho next", "no pool"],
  ["seq 100000; exit 1", "100000"],
  ["printf unfinished; exit 137", "unfinished"],
])("the gate %j fails with its error", (command, error) => {
  expect(ask(command).result).toEqual({ problem: expect.stringMatching(`fails: ${error}$`) });
});

test.skipIf(spawnSync("timeout", ["9", "true"]).status !== 0)(
  "a gate that runs out of time has failed, and is not unknown",
  () => {
    expect(ask("sleep 60", 1_000).result).toEqual({
      problem: "the command `sleep 60` fails: it did not end within 1 s",
      isTimedOut: true,
    });
  },
);

test("a gate may leave a process running", () => {
  const { result, stdout } = ask("sleep 60 & echo $!");
  expect(result).toEqual({ problem: "" });
  expect(process.kill(Number.parseInt(stdout, 10))).toBe(true);
});
