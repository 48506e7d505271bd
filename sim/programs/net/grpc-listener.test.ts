import { expect, test } from "vitest";
import { runCase } from "./testing/run.js";

// The client calls every 2 s from about 6.5 s on, with a deadline of 1.5 s.
test.each([
  ["lose-replies", { host: "app-2" }, 4, true],
  ["partition", { between: [["app-1"], ["app-2"]] }, 4, true],
  ["kill-process", { host: "app-1", unit: "app.service" }, 14, false],
])("the fault %s reaches the calls between programs", async (kind, where, code, recovers) => {
  const run = await runCase(
    "grpc.mjs",
    "adds",
    [{ at: "8s", for: "3500ms", kind, ...where }],
    "25s",
  );
  const codes = run.said("saw").map((said) => (said as [string, number])[1]);
  expect([codes[0], codes[1], codes.at(-1)]).toEqual([0, code, recovers ? 0 : code]);
  // A call that has timed out is applied all the same.
  expect(run.said("added").includes(2)).toBe(recovers);
});
