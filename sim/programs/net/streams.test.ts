import { expect, test } from "vitest";
import { runCase } from "./testing/run.js";

const sum = (sizes: unknown[]) => sizes.reduce((total: number, size) => total + Number(size), 0);

test("small writes arrive one by one, but together after a pause of the reader", async () => {
  const pause = { at: "20s", for: "5s", kind: "pause", host: "app-1" };
  const reads = (await runCase("streams.mjs", "small", [pause])).said("read");
  expect(reads.filter((size) => size !== 10)).toEqual([50]);
});

test("a large write arrives in order, in reads of several sizes", async () => {
  const run = await runCase("streams.mjs", "large");
  const reads = run.said("read");
  expect([sum(reads), run.said("whole")]).toEqual([300_000, [true]]);
  expect(Math.max(...reads.map(Number))).toBeLessThanOrEqual(65_536);
  expect(new Set(reads).size).toBeGreaterThan(2);
});

test("a writer waits until its peer reads", async () => {
  const run = await runCase("streams.mjs", "unread");
  const early = run.times("sent").filter((seconds) => seconds < 20).length;
  expect(early).toBeGreaterThanOrEqual(10);
  expect(early).toBeLessThanOrEqual(12);
  expect(sum(run.said("read"))).toBe(4_000_000);
});

test("a writer that waits learns that its peer is gone", async () => {
  const crash = { at: "15s", for: "2s", kind: "crash", host: "app-1" };
  expect((await runCase("streams.mjs", "unread", [crash])).said("error")).toEqual(["ECONNRESET"]);
});
