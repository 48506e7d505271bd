import { expect, test } from "vitest";
import { sampled } from "../../sim/testing/sampled.js";
import { goldenRuns, hashesOf, readGolden } from "./golden.js";

const recorded = readGolden();

test("every shipped scenario has golden hashes", () => {
  expect(Object.keys(recorded)).toEqual([...goldenRuns().keys()]);
});

test.each(sampled([...goldenRuns()]))("%s runs as recorded", (name, run) => {
  expect(hashesOf(run), "if this is intended: npm run golden -- --write").toBe(recorded[name]);
});
