import { expect, test } from "vitest";
import type { LogRecord } from "../../core/kernel/index.js";
import { LiveView } from "../../core/view/index.js";
import { drawFaultPlan } from "../faults/index.js";
import { scenarioFromJson } from "../scenario/index.js";
import { problemsOf, scenarioOf } from "../scenario/testing.js";
import { Simulation } from "./simulation.js";

const CLUSTER = `orrery: 1
name: start
duration: 20s
hosts:
  - group: h
    count: 3
    address: 10.0.0.1
    os: { version: 1.0.0 }
    boot: 1s..2s
    reboot: { strategy: etcd-lock }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: h-1=http://10.0.0.1:2380,h-2=http://10.0.0.2:2380,h-3=http://10.0.0.3:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units:
          - { name: etcd2.service, command: start }
          - { name: fleet.service, command: start }
units:
  web@.service: "[Service]\\nExecStart=/bin/web"
update: { version: 1.0.0, first_check: 1s..5s }
`;

function run(more: string, seed = 1) {
  const scenario = scenarioOf(CLUSTER + more);
  const records: LogRecord[] = [];
  const observer = { record: (record: LogRecord) => records.push(record), causes: true };
  const simulation = new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    observer,
  });
  const view = new LiveView({ orrery: 1, kind: "run", origin: { scenario } });
  for (const record of records) view.append(record);
  simulation.advance(scenario.duration);
  return { scenario, records, view, summary: simulation.finish() };
}

const START = `start:
  leader: h-2
  down: h-3
  lock_holders: h-3
  units: { "web@{1..2}.service": h-1 }
  hosts: { h-1: { staged: 2.0.0 } }
`;

test.each(["packets", "tcp"])(
  "a run over %s begins in its state, and its log with that state",
  (transport) => {
    const { scenario, records, view, summary } = run(`${START}network: { transport: ${transport} }
expect:
  - { leader: h-2, during: 0s.. }
  - { unit: "web@*", active: 2, on: h-1, during: 0s.. }
  - { lock_holders: 1, during: 0s.. }
  - { facts: host.up, count: 0, during: 0s.. }
  - { facts: lock.waiting, count: 1.., during: 0s.. }
`);
    expect(summary).toMatchObject({ verdict: "held", violations: [] });
    expect(records.every(({ at, seq, cause }) => at >= 0 && seq >= 0 && (cause ?? 0) >= 0)).toBe(
      true,
    );
    expect(view.latest).toMatchObject({
      leader: { host: "h-2" },
      lock: { holders: ["h-3"] },
      crashes: 0,
    });
    expect(["h-1", "h-3"].map((name) => view.host(name)?.power)).toEqual(["up", "down"]);
    expect(scenarioFromJson(JSON.parse(JSON.stringify(scenario)), "log")).toMatchObject({
      value: { start: scenario.start },
    });
  },
);

test("a staged release is booted by the host's own agent", () => {
  const { summary } = run(`releases: [{ version: 2.0.0 }]
start: { hosts: { h-1: { staged: 2.0.0 } } }
expect: [{ hosts_on: 2.0.0, count: 0, at: 0s }, { hosts_on: 2.0.0, count: 1, at: 20s }]
`);
  expect(summary).toMatchObject({ verdict: "held", violations: [] });
});

test("a start that cannot be reached ends the run, and says why", () => {
  const { summary } = run("start: { leader: h-1, down: [h-2, h-3] }\n");
  expect(summary).toMatchObject({ verdict: "violated", at: 0 });
  expect(summary.violations[0]?.detail).toContain("h-1 has no quorum to lead");
});

test.each([
  ["{ leader: h-1, down: h-1 }", "h-1, which is down"],
  ["{ leader: h-9 }", 'an unknown host "h-9"'],
  ["{ lock_holders: [h-1, h-2] }", "2 holders of one lock"],
  ["{ hosts: { h: { slots: [{ version: 2.0.0 }] } } }", "0 booted slots"],
  ["{ hosts: { h: { slots: [{ version: 2.0.0, booted: true }] } } }", "the booted version 2.0.0"],
  [
    "{ hosts: { h: { slots: [{ booted: true }, { state: good }] } } }",
    "an empty slot that is good",
  ],
])("start: %s is refused", (start, found) => {
  expect(problemsOf(`${CLUSTER}start: ${start}\n`).map((problem) => problem.found)).toEqual([
    found,
  ]);
});
