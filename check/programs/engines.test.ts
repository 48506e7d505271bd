import { expect, test } from "vitest";
import type { TestedProgram } from "../../sim/runs/counts/tested.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { withAddonsMoved } from "./engines.js";

function serverAfter(addons: string[], hasStrayed: boolean) {
  const scenario = { programs: [{ module: "index.js" }], procfile: { hosts: ["web"] } };
  const tested = [{ name: "index.js", addons }] as unknown as TestedProgram[];
  return withAddonsMoved(scenario as unknown as Scenario, tested, hasStrayed).programs?.[0];
}

test("a server whose addon calls back from a real thread moves to the native engine", () => {
  expect(serverAfter(["bcrypt.node"], true)).toMatchObject({
    engine: "native-node",
    reason: "its addon bcrypt.node works in real threads",
  });
});

test("it stays if it has no addon, or if no code has run outside of the simulated time", () => {
  expect(serverAfter([], true)?.engine).toBeUndefined();
  expect(serverAfter(["bcrypt.node"], false)?.engine).toBeUndefined();
});
