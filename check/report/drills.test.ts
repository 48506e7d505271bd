import { expect, test } from "vitest";
import { violating } from "../search/testing/runner.js";
import { drillReport } from "./drills.js";

const PLAN = { faults: [{ at: 9 }] };

test.each([
  [{}, "a confirmed write was lost"],
  [{ delete: "DELETE /{key}" }, "the delete was undone"],
])("the row of a loss with the requests %j says %j", (workload, text) => {
  const broken = violating("no confirmed write is lost", { detail: "the delete was undone" });
  const verdict = { ...broken, at: 20, audit: { outcome: "lost" } };
  const drill = { name: "web is killed", plan: PLAN, verdict };
  expect(drillReport(drill as never, { workload } as never)).toMatchObject({
    outcome: "failed",
    text,
  });
});

test("a failure before the event is not blamed on it", () => {
  const verdict = { ...violating("linearizable", { detail: "a stale read" }), at: 4 };
  const drill = { name: "db is killed", plan: PLAN, verdict };
  expect(drillReport(drill as never, {} as never)).toMatchObject({
    text: "before the event: a stale read",
    isBeforeEvent: true,
  });
});

const OUTAGE = { requests: { sent: 90, failed: 20 }, outage: { time: 2_000_000 } };
const COST = "20 of 90 requests failed in the rollout; the longest outage was 2.0 s";

test.each([
  [0, { done: 1 }, "unknown", "not tested, because that write did not come again"],
  [1, { done: 1 }, "passed", "no request failed"],
  [1, { done: 1, ...OUTAGE }, "passed", COST],
  [1, { done: 0, ...OUTAGE }, "passed", `${COST}; the rollout did not update all nodes`],
])("a drill with %i kills of the operator and %j is %s", (struck, rollouts, outcome, text) => {
  const faults = [
    { kind: "crash", struck: 1 },
    { kind: "kill-operator", struck },
  ];
  const verdict = { audit: { outcome: "kept", detail: "" }, tested: { faults, rollouts } };
  const drill = { name: "", event: { kind: "operator-kill", strikes: [] }, plan: PLAN, verdict };
  expect(drillReport(drill as never, {} as never)).toMatchObject({ outcome, text });
});
