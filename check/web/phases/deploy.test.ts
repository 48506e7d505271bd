import { expect, test } from "vitest";
import type { DeployRow, RunVerdict } from "../../../sim/runs/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { scenarioWith } from "../../programs/testing/servers.js";
import { scriptedRunner, violating } from "../../search/testing/runner.js";
import { hasDeploy, isBlocked, runDeploy } from "./deploy.js";
import { findingOf, verdictWith } from "./testing/trials.js";

const PLAIN = scenarioWith(["web"]);
const scenarioOf = (workload: object = {}, fields: object = {}): Scenario => ({
  ...PLAIN,
  workload: PLAIN.workload && { ...PLAIN.workload, ...workload },
  ...fields,
});
const PROCFILE = { procfile: { hosts: ["web"], next: { hosts: ["web"] } } };
const PODS = { pods: { next: {} } };

test.each([
  [
    "a check without a next version has no drills of an upgrade",
    scenarioOf({ trial: "deploy" }),
    true,
    false,
  ],
  [
    "a check without a client has no drills of an upgrade",
    scenarioOf({}, { ...PODS, workload: undefined }),
    true,
    false,
  ],
  ["a Procfile is drilled beside its seeds", scenarioOf({}, PROCFILE), true, true],
  [
    "a Procfile is drilled beside its routes",
    scenarioOf({ trial: "routes" }, PROCFILE),
    true,
    true,
  ],
  ["a Procfile is not drilled in a run of one seed", scenarioOf({}, PROCFILE), false, false],
  [
    "a Procfile is not drilled beside a rollout",
    scenarioOf({}, { ...PROCFILE, rehearsal: {} }),
    true,
    false,
  ],
  [
    "manifests are always drilled, because no seed upgrades them",
    scenarioOf({}, PODS),
    false,
    true,
  ],
  ["--trial deploy asks for the drills", scenarioOf({ trial: "deploy" }, PROCFILE), false, true],
  ["another --trial leaves the drills out", scenarioOf({ trial: "POST /a" }, PODS), true, false],
])("%s", (_, scenario, mayDrill, expected) => {
  expect(hasDeploy(scenario, mayDrill)).toBe(expected);
});

const row = (name: string, outcome: DeployRow["outcome"] = "passed"): DeployRow => ({
  name,
  outcome,
  text: "",
});
const MIGRATES = {
  trials: 1,
  deploy: [row("new"), row("table", "not-run")],
  writesAtStart: true,
} as const;
const failing = (fields: object = {}, trials = 1) =>
  verdictWith({ ...MIGRATES, trials, failures: [findingOf("deploy", { row: "new", ...fields })] });
const IN_STEP = failing({ isOfStep: true });
const PASSES = verdictWith({ trials: 1, deploy: [row("new")] });

async function drilled(
  verdicts: RunVerdict[],
  { trial = undefined as string | undefined, accepts = false } = {},
) {
  const runner = scriptedRunner(...verdicts);
  const trials = await runDeploy(
    runner,
    { scenario: scenarioOf({ trial }) },
    {},
    null,
    () => accepts,
  );
  return { ...trials, ran: runner.tasks.map(({ scenario }) => scenario.workload?.trial).join(" ") };
}

test.each<[string, RunVerdict[], string, boolean, object?]>([
  ["a pass without a migration needs one run", [PASSES], "deploy", false],
  ["a failure needs no kills", [failing()], "deploy", true],
  ["an accepted failure does not fail the check", [failing()], "deploy", false, { accepts: true }],
  ["a run without a verdict needs no kills", [verdictWith(MIGRATES, "refused")], "deploy", false],
  ["a run without a result stands", [violating("unfit")], "deploy", true],
  ["--trial makes only its own run", [IN_STEP], "deploy:killed", true, { trial: "deploy:killed" }],
  ["a release fails if the old one can run twice", [IN_STEP, PASSES], "deploy deploy:same", true],
  [
    "a release fails if the old version fails elsewhere",
    [IN_STEP, failing()],
    "deploy deploy:same",
    true,
  ],
  [
    "a release that fails only in a later drill needs no control",
    [failing({ isOfStep: true }, 2)],
    "deploy",
    true,
  ],
])("%s", async (_, verdicts, ran, failed, options = {}) => {
  expect(await drilled(verdicts, options)).toMatchObject({ ran, verdict: { failed } });
});

test("a release leaves no verdict if the old one fails at its second run too", async () => {
  const { verdict, result, limit } = await drilled([
    IN_STEP,
    failing({ isOfStep: true, what: "ann exists" }),
  ]);
  expect([verdict.failed, result]).toEqual([false, undefined]);
  expect(limit).toMatch(/^even the old version cannot be deployed twice: ann exists\./);
});

test("a migration is killed in a second run, whose row comes before the untested tables", async () => {
  const [own, ofKills] = [findingOf("deploy"), findingOf("deploy:killed")];
  const { ran, verdict, result } = await drilled([
    verdictWith({ ...MIGRATES, warnings: [own] }),
    verdictWith({ deploy: [row("killed")], warnings: [ofKills] }),
  ]);
  expect([ran, verdict.failed]).toEqual(["deploy deploy:killed", false]);
  expect(result).toMatchObject({
    trials: 2,
    deploy: [row("new"), row("killed"), row("table", "not-run")],
    warnings: [own, ofKills],
  });
});

test("the migration is still killed after an accepted rollback", async () => {
  const name = "old comes back";
  const failures = [findingOf("deploy", { row: name })];
  const back = verdictWith({ ...MIGRATES, deploy: [row(name, "failed")], failures });
  expect(
    await drilled([back, verdictWith({ deploy: [row("killed")] })], { accepts: true }),
  ).toMatchObject({
    ran: "deploy deploy:killed",
    verdict: { failed: false },
    result: { failures: [] },
  });
});

test("kills without a verdict are a gap, and a write that they lose fails", async () => {
  const open = await drilled([
    verdictWith(MIGRATES),
    verdictWith({ deploy: [row("killed", "unknown")] }, "a limit"),
  ]);
  expect([open.limit, open.result?.trials, open.result?.gaps]).toEqual([
    undefined,
    1,
    ["the drill that kills the migration has no verdict: a limit"],
  ]);
  const unfit = await drilled([verdictWith(MIGRATES), violating("unfit")]);
  expect([unfit.verdict.failed, unfit.result?.gaps.length]).toEqual([false, 1]);
  const failures = [findingOf("deploy:killed")];
  const lost = await drilled([
    verdictWith(MIGRATES),
    verdictWith({ deploy: [row("killed", "failed")], failures }),
  ]);
  expect(lost).toMatchObject({
    verdict: { failed: true },
    result: { failures },
    subject: { scenario: { workload: { trial: "deploy:killed" } } },
  });
});

test("an accepted loss in the killed migration blocks no later phase", async () => {
  const name = "the migration is killed";
  const failures = [findingOf("deploy:killed", { row: name })];
  const lost = verdictWith({ deploy: [row(name, "failed")], failures });
  const trials = await drilled([verdictWith(MIGRATES), lost], { accepts: true });
  expect([trials.verdict.failed, isBlocked(trials)]).toEqual([false, false]);
});
