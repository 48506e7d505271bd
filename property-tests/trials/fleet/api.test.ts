import { expect, test } from "vitest";
import { tryApi } from "./api.js";

test("fleet's API follows its rules in all trials", () => {
  expect(Array.from({ length: 30 }, (_, seed) => tryApi(seed) ?? []).flat()).toEqual([]);
});
