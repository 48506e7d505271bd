import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { PrintedAssertions } from "./assertions.js";

test.each([
  ["Always", { condition: false }, true],
  ["AlwaysOrUnreachable", { condition: false, details: { long: "x".repeat(3_000) } }, true],
  ["Unreachable", { condition: false }, true],
  ["Always", { condition: true }, false],
  ["Always", { condition: false, hit: false }, false],
  ["Sometimes", { condition: false }, false],
])(
  "under rules 2, a printed %s fails a run only if it was reached and is violated (%#)",
  (display_type, more, fails) => {
    const location = { file: "main.go", begin_line: 7 };
    const text = JSON.stringify({
      antithesis_assert: { location, display_type, message: "once", hit: true, ...more },
    }).slice(0, 2_000);
    const judge = new PrintedAssertions();
    judge.record({ kind: "program.printed", host: "a", seq: 1, data: { text } } as LogRecord);
    expect(judge.brokenAt(0)?.detail).toBe(
      fails ? `assert.${display_type} "once" failed on a at main.go:7` : undefined,
    );
  },
);
