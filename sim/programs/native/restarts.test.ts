import { expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import { Retries } from "./restarts.js";

test("a container that fails each second uses up its retries as slowly as in Docker", () => {
  const retries = new Retries();
  const counted = Array.from({ length: 60 }, (_, second) => second).filter((second) =>
    retries.fail(second * SECOND, 0),
  );
  expect(counted).toEqual([0, 1, 2, 3, 4, 6, 10, 17, 30, 56]);
  expect(retries.count).toBe(10);
});

test("after ten seconds of uptime the delay begins anew, but the count goes on", () => {
  const retries = new Retries();
  for (let second = 0; second <= 56; second++) retries.fail(second * SECOND, 0);
  expect([retries.fail(70 * SECOND, 10 * SECOND), retries.fail(71 * SECOND, 0)]).toEqual([
    true,
    true,
  ]);
  expect(retries.count).toBe(12);
});
