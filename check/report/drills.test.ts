import { expect, test } from "vitest";
import { violating } from "../search/testing/runner.js";
import { drillReport } from "./drills.js";

test.each([
  [{}, "a confirmed write was lost"],
  [{ delete: "DELETE /{key}" }, "the delete was undone"],
])("the row of a loss with the requests %j says %j", (workload, text) => {
  const broken = violating("no confirmed write is lost", { detail: "the delete was undone" });
  const drill = { name: "web is killed", verdict: { ...broken, audit: { outcome: "lost" } } };
  expect(drillReport(drill as never, { workload } as never)).toMatchObject({
    outcome: "failed",
    text,
  });
});
