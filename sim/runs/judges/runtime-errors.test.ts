import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { RuntimeErrors } from "./runtime-errors.js";

function detailAfter(facts: [string, object][], allowed: string[] = []) {
  const judge = new RuntimeErrors(allowed);
  for (const [kind, data] of [["started", { module: "app" }], ...facts])
    judge.record({ kind: `program.${kind}`, host: "app-1", seq: 1, data } as LogRecord);
  return judge.brokenAt(0)?.detail;
}

test.each([
  "fatal error: all goroutines are asleep - deadlock!",
  "fatal error: sync: unlock of unlocked mutex",
  "panic: runtime error: index out of range [3] with length 3",
  "panic: assignment to entry in nil map",
  "panic: send on closed channel",
  "panic: interface conversion: interface {} is nil, not string",
])("%s fails a run, unless the program is allowed", (error) => {
  expect(detailAfter([["ended", { error }]])).toBe(`app-1 ended with ${error}`);
  expect(detailAfter([["ended", { error }]], ["app"])).toBeUndefined();
});

test.each([
  "panic: lease lost",
  "panic: sync wal: input/output error",
  "panic: sync: input/output error",
])("%s asks for a restart", (error) => {
  expect(detailAfter([["ended", { error }]])).toBeUndefined();
});

test("a panic that net/http recovers from fails a run, with its line", () => {
  const lines = [
    "http: panic serving 10.0.0.1:4: assignment to entry in nil map",
    "\tnet/http/server.go:1947 +0x9",
    "\truntime/panic.go:792 +0x2",
    "\tshop/main.go:12 +0x1",
  ];
  expect(detailAfter(lines.map((text) => ["printed", { text }]))).toMatch(
    /nil map \(shop.main.go:12\)$/,
  );
});
