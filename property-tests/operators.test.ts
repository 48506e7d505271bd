import { expect, test } from "vitest";
import { drawFaultPlan } from "../sim/faults/index.js";
import {
  counterfactual,
  createSimulation,
  judge,
  loadScenario,
  parseScenario,
  type Scenario,
} from "../sim/index.js";
import { runHeader } from "../sim/runs/index.js";
import { problemsIn, storyOf } from "../viz/analysis/incident/index.js";
import { Timeline } from "../viz/analysis/timeline/index.js";

/** The root causes of all problems of a run, and what it has broken. */
function outcomeOf(scenario: Scenario) {
  const origin = { scenario, seed: 1, plan: drawFaultPlan(scenario, 1) };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  simulation.advance(scenario.duration);
  simulation.finish();
  const problems = problemsIn(timeline);
  return {
    causes: problems.map((problem) => storyOf(timeline, problem).rootCause.kind),
    broken: problems.filter(({ kind }) => kind === "invariant" || kind === "expectation"),
  };
}

test.each([
  ["old-backup", "backup-restored"],
  ["force-flag-left", "force-new-cluster"],
  ["wiped-member", "data-dir-wiped"],
  ["still-no-space", "quota-exceeded"],
  ["no-way-back", "etcd-downgraded"],
  ["skipped-migration", "release-skipped"],
  ["cancelled-update", "update-not-cancelled"],
  ["backup-script", "stopped-by-unit"],
  ["cold-cache", "restore-failed"],
  ["untried-kernel", "kernel-not-tried"],
])("%s is explained as %s, and its counterfactual holds", (name, cause) => {
  const loaded = loadScenario(`scenarios/operators/${name}.yaml`);
  const fixed = loaded.ok ? counterfactual(loaded.value) : null;
  if (!loaded.ok || fixed === null) throw new Error(`${name} is not valid`);
  const { causes, broken } = outcomeOf(loaded.value);
  expect(broken).toEqual([]);
  expect(causes).toContain(cause);
  expect(judge({ scenario: fixed, seed: 1 })).toMatchObject({ broken: [], crash: null });
});

const parse = (text: string) => parseScenario(`orrery: 1\nname: s\n${text}`, { file: "s.yaml" });

function scenarioOf(text: string): Scenario {
  const parsed = parse(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

const MEMBER = `duration: 20s
hosts:
  - name: m
    os: { version: 1.0.0 }
    boot: 1s
    cloud_config: "#cloud-config\\ncoreos: { units: [{ name: etcd2.service, command: start }] }"
`;

test("clients that see revisions go back are explained by the restore", () => {
  const { causes, broken } = outcomeOf(
    scenarioOf(`${MEMBER}clients: [{ group: app, count: 1, from: 4s, pause: 200ms, mix: { put: 1, get: 1 } }]
timeline: [{ at: 6s, do: etcd-snapshot, host: m }, { at: 9s, do: etcd-restore, host: m }]`),
  );
  expect(broken).toHaveLength(1);
  expect(causes[0]).toBe("backup-restored");
});

test("a restore of a backup that is saved only later is refused", () => {
  const parsed = parse(
    `${MEMBER}timeline: [{ at: 9s, do: etcd-snapshot, host: m }, { at: 6s, do: etcd-restore, host: m }]`,
  );
  expect(parsed).toMatchObject({ ok: false, diagnostics: [{ code: "E_SCENARIO_REFERENCE" }] });
});

test("Zincati stops at a floor too", () => {
  const scenario = scenarioOf(`duration: 1h
hosts: [{ name: w, os: { version: 1.0.0, family: fedora-coreos } }]
releases: [{ version: 2.0.0 }, { version: 3.0.0 }]
update: { version: 3.0.0, floors: [2.0.0] }
expect: [{ hosts_on: 2.0.0, count: 1, by: 1h }, { hosts_on: 3.0.0, count: 1 }]`);
  expect(judge({ scenario, seed: 1 })).toMatchObject({ broken: [], crash: null });
});

test.each([
  ["/usr/bin/systemctl restart db", "{ unit: db.service, jobs: [start], during: 5s.. }"],
  ["/usr/bin/systemctl kill -s KILL db.service", "{ unit: db.service, active: 0 }"],
  ["/usr/bin/systemctl mask --now db", "{ unit: db.service, active: 0 }"],
  [
    "/bin/sh -c 'systemctl is-active -q db || systemctl stop db'",
    "{ unit: db.service, active: 1 }",
  ],
  ["/bin/sh -c 'systemctl start missing || systemctl stop db'", "{ unit: db.service, active: 0 }"],
  ["/bin/sh -c 'systemctl start bad || systemctl stop db'", "{ unit: db.service, active: 0 }"],
  [
    "/bin/sh -c 'systemctl --no-block start bad || systemctl stop db'",
    "{ unit: db.service, active: 1 }",
  ],
  ["/bin/sh -c 'sleep 30; systemctl stop db'", "{ unit: db.service, active: 1 }"],
  ["/usr/sbin/shutdown -r now", "{ facts: host.rebooting, count: 1, during: 0s.. }"],
  ["/usr/bin/systemctl poweroff", "{ hosts_down: 1 }"],
  ["/bin/sh -c 'systemctl stop db | cat'", "{ facts: host.not-modelled, count: 1, during: 0s.. }"],
])("a timer runs `%s`", (command, expectation) => {
  const units = [
    { name: "db.service", command: "start", content: "[Service]\nExecStart=/opt/db" },
    { name: "bad.service", content: "[Service]\nType=oneshot\nExecStart=/opt/bad" },
    { name: "job.service", content: `[Service]\nType=oneshot\nExecStart=${command}` },
    { name: "job.timer", command: "start", content: "[Timer]\nOnActiveSec=10\nAccuracySec=1" },
  ];
  const config = JSON.stringify(`#cloud-config\n${JSON.stringify({ coreos: { units } })}`);
  const scenario = scenarioOf(`duration: 20s
hosts: [{ name: box, os: { version: 1.0.0 }, boot: 1s, cloud_config: ${config} }]
processes: { bad: { exits: { after: 1s, code: 1 } } }
expect: [${expectation}${command.includes("bad") ? ", { unit: bad.service, active: 0 }" : ""}]`);
  expect(judge({ scenario, seed: 1 })).toMatchObject({ broken: [], crash: null });
});
