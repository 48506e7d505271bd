import { afterEach, expect, test } from "vitest";
import type { Verdict } from "../../core/kernel/index.js";
import { worstVerdict } from "../../core/kernel/verdict.js";
import { conclude, endWith } from "./exit.js";

afterEach(() => {
  process.exitCode = undefined;
});

const VERDICTS: readonly Verdict[] = ["passed", "unknown", "failed"];

test.each(VERDICTS.flatMap((first) => VERDICTS.map((second) => [first, second])))(
  "the parts %s and %s give the code of the worse one",
  (...parts) => {
    for (const part of parts) conclude(part);
    const worst = VERDICTS.findLast((each) => parts.includes(each));
    expect(worstVerdict(parts)).toBe(worst);
    expect(process.exitCode).toBe({ passed: 0, failed: 1, unknown: 3 }[worst ?? "passed"]);
  },
);

test.each<[Verdict, number]>([
  ["passed", 130],
  ["unknown", 130],
  ["failed", 1],
])("after a signal, %s gives %i", (verdict, code) => {
  endWith(130);
  conclude(verdict);
  expect(process.exitCode).toBe(code);
});
