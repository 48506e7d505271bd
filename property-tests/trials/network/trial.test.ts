import { expect, test } from "vitest";
import { tryBalancer, tryFlannel } from "./trial.js";

const upTo = (count: number) => Array.from({ length: count }, (_, seed) => seed);

test("flannel and confd follow their rules in all trials", () => {
  expect(upTo(20).flatMap((seed) => tryFlannel(seed) ?? [])).toEqual([]);
  expect(upTo(50).flatMap((seed) => tryBalancer(seed) ?? [])).toEqual([]);
});
