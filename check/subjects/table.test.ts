import { expect, test } from "vitest";
import { type Runner, type RunVerdict, WORKS_WITHOUT_FAULTS } from "../../sim/runs/index.js";
import { lacksRollbacks } from "../../sim/scenario/index.js";
import { scenarioWith } from "../programs/testing/servers.js";
import { entryWarnings } from "../report/entries.js";
import { PASSED, violating } from "../search/testing/runner.js";
import { findingOf, verdictWith } from "../web/phases/testing/trials.js";
import type { CheckLimits } from "./row.js";
import { runCheck } from "./table.js";

interface Script {
  /** By trial, the verdict of its run. Runs without a trial pass. */
  readonly verdicts: Readonly<Record<string, RunVerdict>>;
  readonly workload?: object;
  readonly fields?: object;
  readonly limits?: CheckLimits;
}

/** A check with one seed. Its findings look like `accepted failure POST /a: race`. */
async function checked({ verdicts, workload, fields, limits }: Script) {
  const plain = scenarioWith(["web"]);
  const scenario = {
    ...plain,
    workload: plain.workload && { ...plain.workload, ...workload },
    ...fields,
  };
  const ran: string[] = [];
  const runner: Runner = {
    size: 1,
    async run({ scenario }) {
      const { trial = "plain" } = scenario.workload ?? {};
      ran.push(trial);
      return verdicts[trial] ?? PASSED;
    },
  };
  const usual = { seeds: 1, sweeps: true, hasOneSubject: true };
  const { rows } = await runCheck({ seeds: runner, again: runner }, [{ scenario }], {
    ...usual,
    ...limits,
  });
  const [row] = rows;
  const findings = row?.findings.map(
    ({ isAccepted, level, name }) => `${isAccepted ? "accepted " : ""}${level} ${name}`,
  );
  // The phase that ends a check leaves its result in `trials` too.
  const hasEnded = row?.trials !== undefined && [row.routes, row.deploy].includes(row.trials);
  return {
    row,
    findings,
    trials: ran.filter((each) => each !== "plain"),
    hasEnded,
  };
}

const [RACE, HALF] = [
  findingOf("POST /a: race", { route: "POST /a" }),
  findingOf("POST /a: half-done", { route: "POST /a" }),
];
const routes = [{ name: "POST /a", position: 0, trials: 1, notes: [] }];
const ofRoutes = (verdict: RunVerdict, workload: object = { tests: "./smoke" }): Script => ({
  verdicts: { routes: verdict },
  workload,
});
const NO_VERDICT = verdictWith({}, "no rows could be put back");

test.each<[string, Script, string[], boolean]>([
  ["routes that pass leave the verdict to the seeds", ofRoutes(verdictWith({ routes })), [], false],
  [
    "routes without a write give the verdict alone",
    ofRoutes(verdictWith({ routes }), { tests: "./smoke", trial: "routes" }),
    [],
    true,
  ],
  [
    "each failure of a route is a finding, and ends the check",
    ofRoutes(verdictWith({ routes, failures: [RACE, HALF] })),
    ["failure POST /a: race", "failure POST /a: half-done"],
    true,
  ],
  [
    "a warning of a route does not end the check",
    ofRoutes(verdictWith({ routes, warnings: [HALF] })),
    ["warning POST /a: half-done: warning"],
    false,
  ],
  [
    "accepted findings of routes do not end the check",
    {
      ...ofRoutes(verdictWith({ routes, failures: [RACE], warnings: [HALF] })),
      limits: { accepted: [RACE.trial, HALF.trial] },
    },
    ["accepted failure POST /a: race", "accepted warning POST /a: half-done: warning"],
    false,
  ],
  [
    "the entry of a warning accepts no failure",
    {
      ...ofRoutes(verdictWith({ routes, failures: [RACE], warnings: [HALF] })),
      limits: { accepted: [`${RACE.trial}: warning`, `${HALF.trial}: warning`] },
    },
    ["failure POST /a: race", "accepted warning POST /a: half-done: warning"],
    true,
  ],
  ["chosen routes without a verdict end the check", ofRoutes(NO_VERDICT), [], true],
  [
    "chosen routes whose servers do not work end the check without a finding",
    ofRoutes(violating(WORKS_WITHOUT_FAULTS)),
    [],
    true,
  ],
  [
    "the routes of a found document may lack a verdict",
    ofRoutes(NO_VERDICT, { openapi: "api.json" }),
    [],
    false,
  ],
])("%s", async (_, script, findings, hasEnded) => {
  const check = await checked(script);
  expect(check).toMatchObject({ findings, hasEnded });
  expect(check.trials[0]).toBe("routes");
  expect(check.row?.routes).toBeDefined();
});

const NAME = "new replaces old";
const LOST = verdictWith({
  deploy: [{ name: NAME, outcome: "failed", text: "lost" }],
  failures: [findingOf("deploy", { row: NAME })],
});
const KEPT = verdictWith({ deploy: [{ name: NAME, outcome: "passed", text: "kept" }] });
const ofUpgrade = (deploy: RunVerdict, hosts = ["web"], accepted: string[] = []): Script => ({
  verdicts: { deploy },
  fields: { procfile: { hosts: ["web"], next: { hosts, units: {} } } },
  limits: { alwaysDrills: true, accepted },
});

test.each<[string, Script, string[], boolean]>([
  ["seeds follow an upgrade that passes", ofUpgrade(KEPT), [], false],
  ["only the drills run if an entry is added", ofUpgrade(KEPT, ["web", "worker"]), [], true],
  [
    "a failed drill of an upgrade is a finding, and ends the check",
    ofUpgrade(LOST),
    [`failure ${NAME}`],
    true,
  ],
  [
    "no seed follows an accepted failure of the new version",
    ofUpgrade(LOST, ["web"], [NAME]),
    [`accepted failure ${NAME}`],
    true,
  ],
  ["an upgrade without a verdict ends the check", ofUpgrade(NO_VERDICT), [], true],
])("%s", async (_, script, findings, hasEnded) => {
  const check = await checked(script);
  expect(check).toMatchObject({ findings, hasEnded });
  expect(check.trials[0]).toBe("deploy");
  expect(check.row?.deploy).toBeDefined();
});

test.each<[string, object, object]>([
  ["a Procfile", {}, {}],
  ["a Procfile that gets an entry", {}, { hosts: ["web", "mail"] }],
  ["a Procfile without a write", { trial: "routes" }, {}],
  ["a Compose file", {}, { services: [] }],
])(
  "the routes of %s are tried on its next version, after the upgrade",
  async (_, workload, own) => {
    const next = { hosts: ["web"], folders: ["next"], units: { web: "the next unit" }, ...own };
    const procfile = { hosts: ["web"], folders: ["old"], ...("services" in own && own), next };
    const { row, trials, findings } = await checked({
      verdicts: { deploy: KEPT, routes: verdictWith({ routes, failures: [RACE] }) },
      workload: { tests: "./smoke", ...workload },
      fields: { procfile },
      limits: { alwaysDrills: true },
    });
    expect([trials.slice(0, 2), findings]).toEqual([
      ["deploy", "routes"],
      ["failure POST /a: race"],
    ]);
    const scenario = row?.routes?.subject.scenario;
    expect([scenario?.procfile?.folders, scenario?.procfile?.next]).toEqual([["next"], undefined]);
    expect(scenario?.hosts.find(({ name }) => name === "web")?.cloudConfig).toContain(
      "the next unit",
    );
  },
);

test("trials that cannot get the next version of a program say so", async () => {
  const timeline = [{ at: 1, action: { kind: "upgrade-program" } }];
  const { row } = await checked({ ...ofRoutes(verdictWith({ routes })), fields: { timeline } });
  expect(row?.routes?.result?.gaps).toEqual([
    expect.stringMatching(/have run on the first version/),
  ]);
});

test.each([
  ["old comes back", false, "the rollbacks of the seeds", []],
  [
    "new starts again",
    true,
    "the later drills and phases",
    [expect.stringMatching(/^nothing was/)],
  ],
])(
  "after an accepted %j, seeds follow only without rollbacks",
  async (name, hasEnded, phase, gaps) => {
    const failed = verdictWith({
      deploy: [{ name, outcome: "failed", text: "lost" }],
      failures: [findingOf("deploy", { row: name })],
    });
    const script = ofUpgrade(failed, ["web"], [name]);
    const timeline = [{ at: 1, action: { kind: "upgrade-program", settings: {}, rollback: true } }];
    const { row, ...check } = await checked({ ...script, fields: { ...script.fields, timeline } });
    expect(check).toMatchObject({ findings: [`accepted failure ${name}`], hasEnded });
    expect(row?.notRun).toContainEqual({
      phase,
      reason: `the accepted drill "${name}" has failed`,
    });
    expect(row && entryWarnings(row, [name])).toEqual(gaps);
    expect(row && lacksRollbacks(row.tally.subject.scenario)).toBe(!hasEnded);
  },
);

test.each<[string, Script]>([
  ["without --tests or a next version", { verdicts: {} }],
  [
    "after a first run that has failed",
    { verdicts: { plain: violating(WORKS_WITHOUT_FAULTS) }, workload: { tests: "./smoke" } },
  ],
])("no routes and no upgrade are tried %s", async (_, script) => {
  expect((await checked(script)).trials).toEqual([]);
});
