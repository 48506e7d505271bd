import { quoteWord } from "../../core/models/shell/index.js";
import { counted, printable } from "../../core/view/index.js";
import type { Tested } from "../../sim/runs/index.js";
import type { Gaps } from "./untested.js";

/** The counts of a Go package's tests, and each that has failed or is not simulated. */
export function testLines({ runs, tests = [], leaks = [] }: Tested): string[] {
  const failed = tests.filter((test) => test.failed > 0);
  const unsimulated = tests.filter((test) => test.failed === 0 && test.unsimulated !== undefined);
  const passed = tests.filter(
    (test) => test.failed === 0 && test.unsimulated === undefined && test.passed > 0,
  );
  const skipped = tests.length - failed.length - unsimulated.length - passed.length;
  return [
    `${counted(tests.length, "test")}: ${passed.length} passed, ${failed.length} failed, ${skipped} skipped, ${unsimulated.length} not simulated`,
    ...failed.map((test) => `${test.name} failed in ${test.failed} of ${counted(runs, "seed")}`),
    ...unsimulated.map((test) => `${test.name} is not simulated: ${test.unsimulated}`),
    ...leaks.map((text) => `warning: ${text}`),
    ...(runs > 1 && failed.some((test) => test.passed === 0)
      ? [
          "A test that passes natively but in no seed may rely on a difference from Linux; docs/reference/go.md lists them.",
        ]
      : []),
  ].map(printable);
}

/** @param hasOthers - another package has a test that passed, so this one need not match `-test.run` */
export function testGaps(
  { tests = [] }: Tested,
  allowed: readonly string[],
  hasOthers: boolean,
): Gaps {
  const open = tests.filter(
    ({ name, unsimulated }) =>
      unsimulated !== undefined && !allowed.includes(name) && !allowed.includes("unsimulated"),
  );
  const untested = open.map(({ name }) =>
    printable(
      `${name} needs something that is not simulated. To accept that, pass --allow-untested ${quoteWord(name)}`,
    ),
  );
  if (open.length === 0 && !hasOthers && tests.every(({ passed }) => passed === 0))
    untested.push("no test has passed, because none ran or all were skipped");
  return { untested, warnings: [] };
}
