import { expect, test } from "vitest";
import { activeUnitIn, activeUnitText } from "./simulator.js";

test("the active unit is read back from the words of an expectation", () => {
  expect(activeUnitIn(`3 ${activeUnitText("web@1.service")} on core-1 at the end`)).toBe(
    "web@1.service",
  );
  expect(activeUnitIn("3 hosts on 2.0.0 at the end")).toBeUndefined();
});
