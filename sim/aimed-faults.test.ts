import { expect, test } from "vitest";
import type { LogRecord } from "../core/kernel/index.js";
import type { Scenario } from "./index.js";
import { simulateHosts } from "./runs/index.js";
import { type Fault, parseFaultPlan } from "./scenario/index.js";
import { scenarioOf } from "./scenario/testing.js";

const URLS = [1, 2, 3].map((n) => `etcd-${n}=http://10.3.0.${n}:2380`).join(",");
const SCENARIO = scenarioOf(`orrery: 1
name: aimed
duration: 12s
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
          - name: web@1.service
            command: start
            content: |
              [Service]
              ExecStart=/bin/web
clients:
  - {group: app, mix: {put: 1}, pause: 30ms}
`);

/** Runs a plan, and returns the faults as they began, with their times and the role of each host then. */
function begun(text: string, scenario: Scenario = SCENARIO) {
  const plan = parseFaultPlan(text, "plan", scenario);
  if (!plan.ok) throw new Error(JSON.stringify(plan.diagnostics));
  const faults: { at: number; fault: Fault; roles: (string | undefined)[] }[] = [];
  const record = ({ kind, at, data }: LogRecord) => {
    if (kind !== "fault.begin") return;
    const { fault } = data as { readonly fault: Fault };
    const roles = simulation.hosts.map(({ member }) => member?.run?.node.role);
    faults.push({ at, fault, roles });
  };
  const simulation = simulateHosts({ scenario, seed: 3, plan: plan.value }, { record });
  simulation.advance(scenario.duration);
  return faults;
}

test("a fault aimed at the leader hits it, whichever host that is, and waits for one if there is none", () => {
  const faults = begun(
    `[{at: 4s, for: 2s, kind: crash, host: etcd-1, aim: leader},
      {at: 4s, for: 12s, kind: slow-disk, host: etcd-1, delay: 1ms, aim: candidate},
      {at: 9s, for: 1s, kind: pause, host: etcd-1, aim: leader},
      {at: 9s, for: 1s, kind: partition, between: [[etcd-1], [etcd-2, etcd-3]], aim: leader}]`,
  );
  const hit = faults.map(({ fault, roles }) => {
    if ("host" in fault) return roles[fault.host];
    return "from" in fault ? fault.from.map((node) => roles[node]).join() : "";
  });
  expect(hit).toEqual(["leader", expect.stringMatching(/candidate$/), "leader", "leader"]);
});

test("without a match an aimed fault hits its own host, after a quarter of its duration", () => {
  const [fault] = begun("[{at: 4s, for: 2s, kind: pause, host: etcd-2, aim: candidate}]");
  expect(fault).toMatchObject({ at: 4_500_000, fault: { host: 1 } });
});

test("a glob kills one of the units that run, and a writer is a member with writes that are not synced", () => {
  const [unit, writer] = begun(
    `[{at: 4s, for: 1s, kind: kill-process, host: etcd-2, unit: "web@*.service"},
      {at: 6s, for: 2s, kind: crash, host: etcd-2, aim: writer}]`,
  );
  expect(unit?.fault).toMatchObject({ host: 1, unit: "web@1.service" });
  expect(writer?.at).toBeLessThan(6_500_000);
});

test("two removals of one member that wait for a quorum never delete the data of the next member", () => {
  // Later versions let members change only after five quiet seconds.
  const etcd = { ...SCENARIO.etcd, version: "3.0", heartbeat: 50_000, election: 500_000 };
  const scenario: Scenario = { ...SCENARIO, etcd, clients: [], duration: 25_000_000 };
  for (const second of ["5500ms", "7s"]) {
    const plan = parseFaultPlan(
      `[{at: 4s, for: 5s, kind: pause, host: etcd-1}, {at: 4s, for: 5s, kind: pause, host: etcd-2},
        {at: 4100ms, for: 500ms, kind: member-change, host: etcd-3},
        {at: ${second}, for: 300ms, kind: member-change, host: etcd-3}]`,
      "plan",
      scenario,
    );
    if (!plan.ok) throw new Error(JSON.stringify(plan.diagnostics));
    const ends: number[] = [];
    const record = ({ kind, host, at }: LogRecord) => {
      if (kind === "host.down" && host === "etcd-3") ends.push(at);
    };
    const simulation = simulateHosts({ scenario, seed: 1, plan: plan.value }, { record });
    simulation.advance(scenario.duration);
    expect(ends, second).toHaveLength(1);
    expect(simulation.hosts[2]?.member?.run?.stores.membership.members.size, second).toBe(3);
  }
});
