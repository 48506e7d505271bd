import { expect, test } from "vitest";
import { type KnownJob, oldestWithin, stateOf, withEvenShards } from "./order.js";

const version = { commit: "c", tree: "t", base: "b", sources: "s" };
const job = (name: string, record?: object, passedOn = {}): KnownJob => ({
  name,
  step: "tests",
  area: "checks",
  version,
  isRecent: false,
  record: record && {
    hasFailed: false,
    endedAtMs: 5,
    seconds: 60,
    ...record,
    passedOn: { ...version, ...passedOn },
  },
});

test.each([
  ["has passed on this tree", "done", job("a", {})],
  ["has failed since then", "due", job("a", { hasFailed: true })],
  ["has other sources", "due", job("a", {}, { sources: "old" })],
  ["has passed on another tree", "waiting", { ...job("a", {}, { tree: "old" }), isRecent: true }],
  ["has no record", "waiting", job("a")],
  ["has no record, but recent changes", "due", { ...job("a"), isRecent: true }],
])("a job that %s is %s", (_, state, given) => {
  expect(stateOf(given)).toBe(state);
});

test("a round takes the oldest jobs that fit, and a pass with other packages counts as old", () => {
  const jobs = [
    job("young", { endedAtMs: 8 }, { tree: "old" }),
    job("done", { endedAtMs: 1 }),
    job("old", { endedAtMs: 2 }, { tree: "old" }),
    job("other packages", { endedAtMs: 9 }, { tree: "old", base: "old" }),
    job("never run"),
  ];
  const within = (seconds: number) => oldestWithin(jobs, seconds).map(({ name }) => name);
  expect(within(999)).toEqual(["never run", "other packages", "old", "young"]);
  expect(within(30)).toEqual(["never run", "other packages"]);
  expect(within(0)).toEqual([]);
});

test("without records, each commit begins with other jobs", () => {
  const firstAt = (commit: string) =>
    oldestWithin(
      [..."abcd"].map((name) => ({ ...job(name), version: { ...version, commit } })),
      1,
    )[0]?.name;
  expect(new Set(Array.from({ length: 40 }, (_, i) => firstAt(String(i)))).size).toBe(4);
});

test("a long live test gets a shard of its own, and other jobs keep their steps", () => {
  const live = [10, 90, 20].map((seconds) => ({ ...job("a", { seconds }), step: "live-2" }));
  const steps = withEvenShards([...live, job("b")]).map(({ step }) => step);
  expect(steps).toEqual(["live-1", "live-2", "live-2", "tests"]);
});
