import { afterAll, expect, test, vi } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { SECOND } from "../../../core/kernel/index.js";
import { buildImage } from "../../../sim/images/testing.js";
import { outageIn } from "../../../sim/runs/index.js";
import { rolesOf, type Scenario } from "../../../sim/scenario/index.js";
import { cluster } from "../../cluster/index.js";
import { PASSED, scriptedRunner, violating } from "../../search/testing/runner.js";
import { REQUESTS, scenarioWith } from "../testing/servers.js";
import { drillAt, drillsOf, runDrills } from "./drills.js";

const { at, file } = scratch();
afterAll(() => void vi.unstubAllEnvs());

const scenario = scenarioWith(["web", "db"]);
const drillsFor = (subject: Scenario, firstRun = {}) =>
  drillsOf(subject, { serving: ["web"], ...firstRun });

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
    ["db drops connections", "reset-connections db for 0.001 s"],
    ["db fails over", "forget-connections db for 0.001 s"],
    ["web loses power", "crash web for 3 s"],
    ["db starts 40 s late", "crash web for 1 s", "kill-process db for 41 s"],
  ]);
  expect(drillsFor(scenario)[0]?.plan.faults).toMatchObject([{ unit: "server.service" }]);
});

test.each([
  ["pause", undefined],
  ["kill-container", undefined],
  ["stop-unit", "server.service"],
] as const)("a new drill may use the fault %s, which gets the unit %s", (kind, unit) => {
  const strikes = rolesOf(scenario).map((role) => ({ kind, role, duration: SECOND }));
  const { plan } = drillAt(scenario, 10 * SECOND, { name: "new", kind: "kill", strikes });
  expect(plan.faults.map((fault) => ("unit" in fault ? fault.unit : undefined))).toEqual([
    unit,
    unit,
  ]);
});

test("a dependency to which nobody has connected gets no drills", () => {
  expect(plansOf(scenarioWith(["web", "db", "redis"]), { unused: ["redis"] })).toEqual(
    plansOf(scenario),
  );
});

test("without a database, each server is killed and each host loses power, unless several hosts serve", () => {
  const alone = scenarioWith(["web", "worker"]);
  expect(plansOf(alone)).toEqual([
    ["web is killed", "kill-process web for 3 s"],
    ["worker is killed", "kill-process worker for 3 s"],
    ["web loses power", "crash web for 3 s"],
    ["worker loses power", "crash worker for 3 s"],
  ]);
  expect(plansOf(alone, { serving: ["web", "worker"] })).toEqual([]);
});

test("databases fail one by one, and are late together for all servers", () => {
  expect(
    plansOf(scenarioWith(["web", "api", "db", "redis"]), { serving: ["web", "api"] }).slice(4),
  ).toEqual([
    ["redis is killed", "kill-process redis for 3 s"],
    ["redis loses power", "crash redis for 3 s"],
    ["redis drops connections", "reset-connections redis for 0.001 s"],
    ["redis fails over", "forget-connections redis for 0.001 s"],
    [
      "db and redis start 40 s late",
      "crash api for 1 s",
      "crash web for 1 s",
      "kill-process db for 41 s",
      "kill-process redis for 41 s",
    ],
  ]);
});

test("containers are also replaced in their order, and rebooted together, but jobs are left alone", async () => {
  vi.stubEnv("XDG_CACHE_HOME", at("cache"));
  const image = at("app.tar");
  await buildImage(image, { name: "app", layers: [{ "/a": "" }] });
  const text = `services:
  db: { image: app, restart: always, stop_grace_period: 20s }
  job: { image: app }
  web: { build: ., restart: always, ports: ["8000:80"], depends_on: { job: { condition: service_completed_successfully } } }`;
  const composed = cluster()
    .compose(file("compose.yaml", text), { images: { app: image, web: image } })
    .workload(REQUESTS);
  expect(plansOf(composed.scenario)).toEqual([
    ...plansOf(scenario),
    ["containers are replaced", "recreate-container db for 3 s", "recreate-container web for 6 s"],
    ["the host reboots", "restart-engine db for 21 s", "restart-engine web for 21 s"],
  ]);
});

test("the client writes for 4 s before a drill, and for 4 s after its longest fault, but for 100 s after a failover", () => {
  const times = drillsFor(scenario, { readyAt: 19.2 * SECOND }).map(({ plan, calmFrom, auditAt }) =>
    [...plan.faults.map((fault) => fault.at), calmFrom, auditAt ?? 0].map((time) => time / SECOND),
  );
  expect(times).toEqual([
    [24, 27, 31],
    [24, 27, 31],
    [24, 24.001, 28],
    [24, 24.001, 124],
    [24, 27, 31],
    [24, 24, 65, 69],
  ]);
});

test("a drill does not begin before the faults of a seed may", () => {
  expect(scenario.faults).toMatchObject({
    budget: { from: drillsFor(scenario)[0]?.plan.faults[0]?.at },
  });
});

const budget = scenario.faults.kind === "budget" && scenario.faults.budget;

test.each<[string, object]>([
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
  const verdicts = [PASSED, violating("a"), PASSED, violating("b"), PASSED, PASSED];
  const runner = scriptedRunner(...verdicts);
  const drills = drillsFor(scenario);
  await runDrills(runner, { scenario }, drills, {});
  expect(drills.map(({ verdict }) => verdict)).toEqual(verdicts);
  expect(runner.tasks).toMatchObject(
    drills.map(({ plan, auditAt }) => ({
      plan,
      ends: "failure",
      scenario: { workload: { auditAt, endsWhenKept: true } },
    })),
  );
  const calmTimes = runner.tasks.map(
    ({ scenario: { duration, workload } }) => duration - Number(workload?.auditAt),
  );
  expect(calmTimes).toEqual(Array(6).fill(budget && scenario.duration - budget.until));
});

const began = (beginningHash?: string) => ({ ...PASSED, ...(beginningHash && { beginningHash }) });
const lost = (factsHash: string) => ({ ...violating("lost"), factsHash });
const DIFFERS = { ...PASSED, doubts: { difference: "they differ", untested: [] } };
const [A, B] = [began("a"), began("b")];

test.each([
  ["begin alike", 3, [A, A, A], [], null],
  ["begin differently, and so do two runs of one", 3, [A, B, DIFFERS], [2], 1],
  ["begin differently, but each repeats", 3, [A, B, PASSED, A], [2], null],
  ["have no hashes", 2, [PASSED, PASSED, PASSED], [2], null],
  ["fail, and the first repeats", 4, [A, A, lost("x"), lost("x"), lost("y")], [], null],
  ["fail, but not twice alike", 4, [A, A, lost("x"), lost("y"), DIFFERS], [4], 2],
  ["are only one", 1, [DIFFERS], [0], 0],
])("the determinism of drills that %s", async (_, count, verdicts, tried, doubted) => {
  const runner = scriptedRunner(...verdicts);
  const drills = drillsFor(scenario).slice(0, count);
  await runDrills(runner, { scenario }, drills, { triesPrograms: true });
  expect(runner.tasks).toHaveLength(verdicts.length);
  expect(runner.tasks.flatMap((task, i) => (task.triesPrograms ? i : []))).toEqual(tried);
  expect(drills.findIndex(({ verdict }) => verdict?.doubts)).toBe(doubted ?? -1);
});

test("side by side, the late start begins first, and the rows keep their order", async () => {
  const runner = { ...scriptedRunner(violating("late"), ...Array(5).fill(PASSED)), size: 2 };
  const drills = drillsFor(scenario);
  const done: number[] = [];
  const onDrills = () => done.push(drills.findLastIndex(({ verdict }) => verdict));
  await runDrills(runner, { scenario }, drills, { lanes: 2, onDrills });
  expect(drills.find(({ verdict }) => verdict?.failed)?.name).toBe("db starts 40 s late");
  expect(done).toEqual([-1, 0, 1, 2, 3, 4, 5]);
});

test("the drills end at a rate limit, because they must begin again", async () => {
  const runner = scriptedRunner({ ...PASSED, audit: { room: { maxWrites: 3 } } as never });
  await runDrills(runner, { scenario }, drillsFor(scenario), {});
  expect(runner.tasks).toHaveLength(1);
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
    ...Array(5).fill(undefined),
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
  expect(runner.tasks).toMatchObject([{ seed }]);
});

test.each([
  ["the same cause", "waits", "at db.js:9"],
  ["another cause", "gave-up", "without a line"],
])("an outage of a real Node is repeated for its lines, and then has %s", async (_, kind, text) => {
  const outage = (fields: object) => ({
    ...violating("a"),
    audit: {
      outcome: "unavailable",
      lacksNodeLines: true,
      outage: { kind: "waits", ...fields },
    } as never,
  });
  const plain = outage({ text: "without a line" });
  const runner = scriptedRunner(plain, outage({ kind, text: "at db.js:9" }), plain);
  const drills = drillsFor(scenario).slice(0, 2);
  await runDrills(runner, { scenario }, drills, {});
  expect(drills.map(({ verdict }) => outageIn(verdict?.audit)?.text)).toEqual([
    text,
    "without a line",
  ]);
  expect(runner.tasks.map((task) => task.scenario.workload?.findsNodeLines)).toEqual([
    undefined,
    true,
    undefined,
  ]);
});
