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
