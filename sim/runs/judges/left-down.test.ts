import { expect, test } from "vitest";
import { after, type Fact } from "../testing/facts.js";
import { LeftDown } from "./left-down.js";

const scenario = { allowUntested: ["cron"], procfile: { dependencies: ["db"] } };
const left = (host: string, code?: number): Fact => [20, host, "program.left-down", { code }];

test.each<[string, Fact[], boolean]>([
  ["a worker that has failed", [left("worker", 1)], true],
  ["a worker that has completed", [left("worker", 0)], false],
  ["a worker after a reboot", [left("worker")], false],
  [
    "a worker that a later fault has started",
    [left("worker", 1), [30, "worker", "program.started"]],
    false,
  ],
  ["a dependency", [left("db", 1)], false],
  ["a host that is allowed as untested", [left("cron", 1)], false],
])("Docker leaves down %s", (_, facts, fails) => {
  const judge = after(new LeftDown(scenario as never), facts);
  expect(judge.brokenAt(0, false)).toBeNull();
  expect(judge.brokenAt(0, true)?.detail).toEqual(
    fails ? expect.stringMatching(/^worker exited with status 1 at 0:00:20.*restart/) : undefined,
  );
});
