import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { Grace } from "./grace.js";

const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000);

function interrupted(graceMs: number): Grace {
  const interruption = new AbortController();
  const grace = new Grace(interruption.signal, graceMs);
  interruption.abort();
  return grace;
}

test("quick work is still done after an interruption, and its errors are passed on", async () => {
  const grace = interrupted(60_000);
  expect([await grace.run(() => 1), await grace.wait(async () => 2)]).toEqual([1, 2]);
  await expect(grace.run(() => JSON.parse("{"))).rejects.toThrow(SyntaxError);
  expect(grace.hasCut).toBe(false);
});

test("work that blocks the thread ends with the time, and no further work begins", async () => {
  const grace = interrupted(50);
  expect([await grace.run(block), await grace.run(() => 1)]).toEqual([undefined, undefined]);
  expect(grace.hasCut).toBe(true);
});

test("the wait for another thread ends with the time", async () => {
  const grace = interrupted(50);
  const result = await grace.wait((signal) => sleep(60_000, 1, { signal }));
  expect([result, grace.hasCut]).toEqual([undefined, true]);
});
