import { expect, test } from "vitest";
import { drawFaultPlan } from "./faults/index.js";
import type { Scenario } from "./index.js";
import { simulateHosts } from "./runs/index.js";
import { scenarioOf } from "./scenario/testing.js";

const URLS = [1, 2, 3].map((n) => `etcd-${n}=http://10.3.0.${n}:2380`).join(",");
const scenarioWith = (budget: string): Scenario =>
  scenarioOf(`orrery: 1
name: recovery
duration: 14s
etcd: {heartbeat: 20ms, election: 200ms}
hosts:
  - group: etcd
    count: 3
    address: 10.3.0.1
    os: {version: 1.0.0}
    boot: 100ms..200ms
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: ${URLS}
          initial-advertise-peer-urls: http://$private_ipv4:2380
          advertise-client-urls: http://$private_ipv4:2379
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        units:
          - {name: etcd2.service, command: start}
faults: {budget: {from: 1s, until: 4s, ${budget}}}
`);

test("a member that stays down long after the last fault violates cluster-progress, one that returns does not", () => {
  const scenario = scenarioWith("crash: {count: 1, for: 1s}");
  for (const stopped of [false, true]) {
    const simulation = simulateHosts({ scenario, seed: 1 });
    simulation.advance(5_000_000);
    if (stopped) {
      const what = { verb: "stop", unit: "etcd2.service", hosts: [1] } as const;
      simulation.intervene({ kind: "action", action: { kind: "systemctl", ...what } });
    }
    simulation.advance(scenario.duration);
    const found = simulation.finish().violations.map(({ invariant, hosts }) => [invariant, hosts]);
    expect(found).toEqual(stopped ? [["cluster-progress", [1]]] : []);
  }
});

test("a member whose log is damaged does not start, and is replaced", () => {
  const scenario = scenarioWith("damaged-log: {count: 1, for: 2s}");
  const facts: string[] = [];
  const simulation = simulateHosts(
    { scenario, seed: 1 },
    { record: ({ kind }) => void facts.push(kind) },
  );
  const ids = () => simulation.hosts.map(({ member }) => member?.run?.memberId);
  simulation.advance(1_000_000);
  const before = ids();
  simulation.advance(scenario.duration);
  expect(facts).toContain("host.data-damaged");
  expect(ids().filter((id) => id !== undefined && before.includes(id))).toHaveLength(2);
  expect(new Set(ids())).toHaveLength(3);
  expect(simulation.finish().violations).toEqual([]);
});

test("faults that last leave a quorum, which goes on without the host", () => {
  const scenario = scenarioWith("lasting: 100%, crash: {count: 3, for: 1s}");
  const plan = drawFaultPlan(scenario, 1);
  expect(plan.faults.map(({ at, duration }) => at + duration > scenario.duration)).toEqual([true]);
  const simulation = simulateHosts({ scenario, seed: 1 });
  simulation.advance(scenario.duration);
  expect(simulation.hosts.filter(({ power }) => power === "up")).toHaveLength(2);
  expect(simulation.finish().violations).toEqual([]);
});
