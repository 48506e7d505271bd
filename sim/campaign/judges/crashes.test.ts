import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { Crashes } from "./crashes.js";

type Fact = [kind: string, data: object];

const START: Fact = ["program.started", { module: "app" }];
const ABORT: Fact = ["program.crashed", { signal: "SIGABRT", executable: "worker" }];
const printed = (...lines: string[]) => lines.map((text): Fact => ["program.printed", { text }]);

function detailAfter(facts: Fact[], allowed: string[] = []) {
  const judge = new Crashes(allowed);
  for (const [kind, data] of [START, ...facts])
    judge.record({ kind, host: "app-1", at: 0, seq: 1, data } as LogRecord);
  return judge.brokenAt(0)?.detail;
}

test.each([
  [["thread 'main' panicked at a.rs:2:5:", "no leader", "note: run with"], "a.rs:2:5: no leader"],
  [["terminate called after throwing an instance of 'E'", "  what():  at"], "'E' what():  at"],
  [["=== ASSERTION FAILED ===", "db.c:9 'n > 0' is not true", "0x12 _assert"], "is not true"],
  [["ready", "saving"], 'its last line was "saving"'],
])("the report of a crash after %j ends in %s", (lines, end) => {
  expect(detailAfter([...printed(...lines), ABORT])?.slice(-end.length)).toBe(end);
});

test.each(["app", "app-1", "worker"])("a crash is allowed by the name %s", (name) => {
  expect(detailAfter([ABORT], [name])).toBeUndefined();
});

test("an injected error excuses an abort, but not one of the next process", () => {
  const error: Fact = ["program.struck", { by: "fail-at-call" }];
  expect(detailAfter([error, ABORT])).toBeUndefined();
  expect(detailAfter([error, ABORT, START, ABORT])).toBe("app-1 crashed with SIGABRT in worker");
});

test("a native Go program fails with an error of its runtime, but not with a panic of its own", () => {
  const exit: Fact = ["program.ended", { code: 2 }];
  expect(detailAfter([...printed("panic: runtime error: nil"), exit])).toMatch(/error: nil$/);
  expect(detailAfter([...printed("panic: lease lost"), exit])).toBeUndefined();
});
