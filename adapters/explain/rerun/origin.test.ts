import { expect, test } from "vitest";
import { runHeader } from "../../../sim/runs/index.js";
import { SMALL, scenarioOf } from "../../../sim/scenario/testing.js";
import { originOf } from "./rerun.js";

test.each([
  [undefined, []],
  ["cluster", []],
  ["trials", ["invariants: trials, which is no longer checked"]],
])("a log with the stored mode %s is read with the warnings %j", (invariants, warnings) => {
  const written = runHeader({ scenario: scenarioOf(SMALL), seed: 1 });
  const header = JSON.parse(
    JSON.stringify({ ...written, origin: { ...written.origin, invariants } }),
  );
  expect(originOf({ header }, "old.orlog")).toMatchObject({
    ok: true,
    warnings: warnings.map((found) => ({ code: "E_RETIRED", found })),
  });
});
