import { afterAll, expect, test, vi } from "vitest";
import { cluster } from "../../../adapters/check/cluster/index.js";
import { scratch } from "../../../bin/testing/program.js";
import { SECOND } from "../../../core/kernel/index.js";
import { buildImage } from "../../images/testing.js";
import type { Scenario } from "../../scenario/index.js";
import { PASSED, scriptedRunner, violating } from "../testing/runner.js";
import { REQUESTS, scenarioWith } from "../testing/servers.js";
import { drillsOf, runDrills } from "./drills.js";

const { at, file } = scratch();
afterAll(() => void vi.unstubAllEnvs());

const scenario = scenarioWith(["web", "db"]);
const drillsFor = (subject: Scenario, firstRun = {}) =>
  drillsOf(subject, { outcome: "ready", detail: "", servers: [], serving: ["web"], ...firstRun });

/** Each drill's name, and then its faults in alphabetical order. */
function plansOf(subject: Scenario, firstRun = {}): string[][] {
  return drillsFor(subject, firstRun).map(({ name, plan }) => {
    const faults = plan.faults.map((fault) => {
      const host = "host" in fault ? subject.hosts[Number(fault.host)]?.name : "";
      return `${fault.kind} ${host} for ${fault.duration / SECOND} s`;
    });
    return [name, ...faults.sort()];
  });
}

test("each drill of an application with a database does what its name says", () => {
  expect(plansOf(scenario)).toEqual([
    ["db is killed", "kill-process db for 3 s"],
    ["db loses power", "crash db for 3 s"],
    ["web loses power", "crash web for 3 s"],
    ["db starts 40 s late", "crash web for 1 s", "kill-process db for 41 s"],
  ]);
  expect(drillsFor(scenario)[0]?.plan.faults).toMatchObject([{ unit: "server.service" }]);
});

test("without a database, each host loses power, unless several hosts serve", () => {
  const alone = scenarioWith(["web", "worker"]);
  expect(plansOf(alone)).toEqual([
    ["web loses power", "crash web for 3 s"],
    ["worker loses power", "crash worker for 3 s"],
  ]);
  expect(plansOf(alone, { serving: ["web", "worker"] })).toEqual([]);
});

test("databases fail one by one, and are late together for all servers", () => {
  expect(
    plansOf(scenarioWith(["web", "api", "db", "redis"]), { serving: ["web", "api"] }).slice(2),
  ).toEqual([
    ["redis is killed", "kill-process redis for 3 s"],
    ["redis loses power", "crash redis for 3 s"],
    [
      "db and redis start 40 s late",
      "crash api for 1 s",
      "crash web for 1 s",
      "kill-process db for 41 s",
      "kill-process redis for 41 s",
    ],
  ]);
});

test("containers are also replaced, and jobs are left alone", async () => {
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  const image = at("app.tar");
  await buildImage(image, { name: "app", layers: [{ "/a": "" }] });
  const text = `services:
  db: { image: app, restart: always }
  job: { image: app }
  web: { build: ., restart: always, ports: ["8000:80"], depends_on: { job: { condition: service_completed_successfully } } }`;
  const composed = cluster()
    .compose(file("compose.yaml", text), { images: { app: image, web: image } })
    .workload(REQUESTS);
  expect(plansOf({ ...composed.scenario, programRules: 4 })).toEqual([
    ...plansOf(scenario),
    ["containers are replaced", "recreate-container db for 3 s", "recreate-container web for 3 s"],
  ]);
});

test("the client writes for 4 s before a drill, and for 4 s after its longest fault", () => {
  const times = drillsFor(scenario, { readyAt: 19.2 * SECOND }).map(({ plan, calmFrom, auditAt }) =>
    [...plan.faults.map((fault) => fault.at), calmFrom, auditAt].map((time) => time / SECOND),
  );
  expect(times).toEqual([...Array(3).fill([24, 27, 31]), [24, 24, 65, 69]]);
});

test("a drill does not begin before the faults of a seed may", () => {
  expect(scenario.faults).toMatchObject({
    budget: { from: drillsFor(scenario)[0]?.plan.faults[0]?.at },
  });
});

const budget = scenario.faults.kind === "budget" && scenario.faults.budget;

test.each<[string, object]>([
  ["rules 2", { programRules: 2 }],
  ["no client", { workload: undefined }],
  ["a rollout", { rehearsal: {} }],
  ["a timeline", { timeline: [{ action: { kind: "mark" } }] }],
  ["no faults", scenarioWith(["web", "db"], { faults: "none" })],
  [
    "faults that the user has chosen",
    { faults: { kind: "budget", budget: { ...budget, optional: false } } },
  ],
  ["all faults in each seed", { faults: { kind: "budget", budget: { ...budget, swarm: false } } }],
])("a scenario with %s has no drills", (_, fields) => {
  expect(drillsFor({ ...scenario, ...fields })).toEqual([]);
});

test("each drill runs with its own plan and audit, also after a failure", async () => {
  const verdicts = [PASSED, violating("a"), PASSED, violating("b")];
  const runner = scriptedRunner(...verdicts);
  const drills = drillsFor(scenario);
  await runDrills(runner, { scenario }, drills, { triesPrograms: true });
  expect(drills.map(({ verdict }) => verdict)).toEqual(verdicts);
  expect(runner.tasks).toMatchObject(
    drills.map(({ plan, auditAt }, i) => ({
      plan,
      ends: "failure",
      triesPrograms: i === 0,
      scenario: { workload: { auditAt, endsWhenKept: true } },
    })),
  );
  const calmTimes = runner.tasks.map(
    ({ scenario: { duration, workload } }) => duration - Number(workload?.auditAt),
  );
  expect(calmTimes).toEqual(Array(4).fill(budget && scenario.duration - budget.until));
});

test("the drills end at a limit of the simulation, which blames nobody", async () => {
  const drills = drillsFor(scenario);
  await runDrills(
    scriptedRunner(violating("program-limit"), PASSED, PASSED, PASSED),
    { scenario },
    drills,
    {},
  );
  expect(drills.map(({ verdict }) => verdict?.failed)).toEqual([
    false,
    undefined,
    undefined,
    undefined,
  ]);
});

test.each([
  [undefined, 2],
  [2, 2],
  [3, 4],
  [5, 6],
  [8, 8],
  [9, 12],
  [20, 22],
])("from the seed %s, drills use %i, which is even and no multiple of five", async (from, seed) => {
  const runner = scriptedRunner(PASSED);
  await runDrills(runner, { scenario }, drillsFor(scenario).slice(0, 1), { from });
  expect(runner.tasks).toMatchObject([{ seed, triesPrograms: false }]);
});
