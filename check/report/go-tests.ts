import type { JudgedProperty } from "../../core/kernel/index.js";
import { quoteWord } from "../../core/models/shell/index.js";
import { counted, printable } from "../../core/view/index.js";
import type { Tested } from "../../sim/runs/index.js";
import { type Gaps, openProperty } from "./untested.js";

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
          "A test that passes natively but in no seed may rely on a difference from Linux; docs/reference/programs.md lists them.",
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
  const open = tests.flatMap(({ name, unsimulated }): JudgedProperty | [] => {
    if (unsimulated === undefined) return [];
    const detail = printable(`${name} needs something that is not simulated`);
    if (allowed.includes(name) || allowed.includes("unsimulated"))
      return { name, state: "open", detail, isAccepted: true };
    return openProperty(
      name,
      `${detail}. To accept that, pass --accept ${printable(quoteWord(name))}`,
    );
  });
  const isExplained = open.some(({ isAccepted }) => !isAccepted);
  if (!isExplained && !hasOthers && tests.every(({ passed }) => passed === 0))
    open.push(
      openProperty(
        "tests",
        "no test has passed, because none ran or all were skipped; check the package and the filter",
      ),
    );
  return { open, warnings: [] };
}
