import { expect, test } from "vitest";
import { runs } from "../../core/kernel/testing/sample.js";
import { TEST_SEED } from "../testing/seed.js";
import { tryBalancer, tryFlannel } from "./network/daemons.js";
import { MANUAL_TOPICS, tryManual } from "./systemd/manual.js";

/** Each runs a model with random inputs, and returns its first difference from the manual. The number is that of its seeds. */
const MODELS: readonly (readonly [string, (seed: number) => string | null, number])[] = [
  ["flannel", tryFlannel, 20],
  ["confd", tryBalancer, 50],
  ["systemd's manual", tryManual, 50 * MANUAL_TOPICS],
];

test.each(MODELS)("random cases of %s find no difference", (_, differenceOf, count) => {
  const seeds = Array.from({ length: runs(count) }, (_, index) => (TEST_SEED ?? 0) + index);
  const found = seeds.map((seed) => ({ seed, difference: differenceOf(seed) }));
  expect(found.filter(({ difference }) => difference !== null)).toEqual([]);
});
