import { expect, test } from "vitest";
import { SERVES_AGAIN } from "../../sim/runs/judges/audits.js";
import { parseFaultPlan } from "../../sim/scenario/index.js";
import { findingOfRun } from "../search/findings.js";
import { singleFaultFailure } from "../search/shrink/shrink.js";
import { PASSED, scriptedRunner, violating } from "../search/testing/runner.js";
import { AcceptedRuns } from "./accepted.js";
import { drillsOf } from "./drills/drills.js";
import { scenarioWith } from "./testing/servers.js";

const LOST = "no confirmed write is lost";
const scenario = scenarioWith(["web", "db"]);

/** Of faults such as `crash web`. */
function planOf(...faults: string[]) {
  const entries = faults.map((words, i) => {
    const [kind, host] = words.split(" ");
    return {
      kind,
      host,
      at: `${10 + 2 * i}s`,
      for: "1s",
      ...(kind === "kill-process" && { unit: "server.service" }),
    };
  });
  const plan = parseFaultPlan(JSON.stringify(entries), "", scenario);
  if (!plan.ok) throw new Error(plan.diagnostics[0]?.found);
  return plan.value;
}

/** After a check in which two drills have failed. */
function accepting(name: string): AcceptedRuns {
  const failed = { "db is killed": violating(SERVES_AGAIN), "web loses power": violating(LOST) };
  const drills = drillsOf(scenario, {});
  return new AcceptedRuns(
    [name],
    drills.map((drill) => ({ ...drill, verdict: Object(failed)[drill.name] ?? PASSED })),
  );
}

test.each([
  ["db is killed", SERVES_AGAIN, "crash db", true],
  ["db is killed", SERVES_AGAIN, "reset-connections web", true],
  ["db is killed", SERVES_AGAIN, "crash web", false],
  ["db is killed", LOST, "kill-process db", false],
  ["db loses power", SERVES_AGAIN, "crash db", false],
  ["web loses power", LOST, "crash web", true],
  ["web loses power", LOST, "kill-process web", false],
  ["web loses power", LOST, "crash db", false],
  [`kill breaks "${LOST}"`, LOST, "kill-process web", true],
  [`kill breaks "${LOST}"`, SERVES_AGAIN, "kill-process web", false],
  [`kill + pause breaks "${LOST}"`, LOST, "kill-process web", false],
])("%j covers a violation of %j after %s: %s", (name, property, fault, covers) => {
  const cover = accepting(name).coverOf(scenario, planOf(fault), violating(property));
  expect(cover?.name).toBe(covers ? name : undefined);
});

test("the printed name of a failure accepts it, whatever the order and number of its faults", () => {
  const failure = singleFaultFailure(
    { scenario },
    violating(LOST),
    planOf("pause db", "crash web"),
  );
  const { name } = findingOfRun("seeds", failure);
  const plan = planOf("crash db", "kill-process db", "pause web", "crash web");
  expect(accepting(name).coverOf(scenario, plan, violating(LOST))?.rest).toMatchObject([
    { kind: "kill-process" },
  ]);
});

test.each([
  ["passes", PASSED, ["db is killed"]],
  ["still fails", violating(SERVES_AGAIN), []],
])("a covered seed is repeated without those faults, and then %s", async (_, second, found) => {
  const runner = scriptedRunner(violating(SERVES_AGAIN), second);
  const names: string[] = [];
  const run = accepting("db is killed").around(runner.run, runner.run, ({ name }) =>
    names.push(name),
  );
  expect(
    await run({ scenario, seed: 1, plan: planOf("crash db", "kill-process web"), ends: "failure" }),
  ).toBe(second);
  expect(runner.tasks[1]?.plan?.faults).toMatchObject([{ kind: "kill-process" }]);
  expect(names).toEqual(found);
});

test.each([
  ["db is killed", { staysDown: true }, true],
  ["db is killed", { staysDown: true, sparesConnections: true }, false],
  ["db is killed", {}, false],
  ["web loses power", { staysDown: true }, false],
  ["POST /a took effect twice", {}, true],
])("%j covers a trial with %j: %s", (name, fields, covers) => {
  const what = '"POST /a" took effect twice, for up to 3 min';
  const finding = { trial: "1", what, cause: "", rows: [], evidence: [], ...Object(fields) };
  expect(accepting(name).nameFor(scenario, finding)).toBe(covers ? name : undefined);
});

test("a service that is known to stay down is restarted in a further drill, to show what was lost", () => {
  expect(accepting("db is killed").furtherDrills(scenario)).toMatchObject([
    {
      name: "db is killed and web restarts",
      plan: {
        faults: [
          { kind: "kill-process", host: 1 },
          { kind: "stop-unit", host: 0 },
        ],
      },
    },
  ]);
  expect(accepting("web loses power").furtherDrills(scenario)).toEqual([]);
});
