import { expect, test } from "vitest";
import { DAY, MILLISECOND, MINUTE, SECOND } from "../core/kernel/index.js";
import { drawFaultPlan } from "./faults/index.js";
import { judge } from "./index.js";
import { START } from "./scenario/index.js";
import { scenarioOf } from "./scenario/testing.js";
import { Simulation } from "./simulation/index.js";

const parse = (text: string) => scenarioOf(`orrery: 1\nname: hosts\n${text}`);

/** How far the clock of the first host is ahead when the run ends. */
function errorAtEnd(duration: string, clock: string, more = ""): number {
  const scenario = parse(
    `duration: ${duration}\nhosts: [{ name: a, os: { version: 1.0.0 }, clock: ${clock} }]\n${more}`,
  );
  const simulation = new Simulation({ scenario, seed: 1, plan: drawFaultPlan(scenario, 1) });
  simulation.advance(scenario.duration);
  return (simulation.clocks[0]?.read(simulation.at) ?? 0) - START - simulation.at;
}

test("a clock that is corrected stays within the drift of one interval", () => {
  expect(errorAtEnd("1d", "{ drift: 50ppm }")).toBe((DAY * 50) / 1_000_000);
  const error = errorAtEnd("1d", "{ offset: 200ms, drift: 50ppm, sync: 10m }");
  expect(Math.abs(error - 30 * MILLISECOND)).toBeLessThan(MILLISECOND);
});

test("a small error is corrected gradually, and a large one at once", () => {
  expect(errorAtEnd("5m", "{ offset: -300ms, sync: 10m }")).toBe(-150 * MILLISECOND);
  expect(errorAtEnd("1m", "{ offset: 1h, sync: 10m }")).toBe(0);
});

test("a host that is off doesn't correct its clock", () => {
  const off = "timeline: [{ at: 1m, do: power-off, hosts: a }]";
  expect(errorAtEnd("100m", "{ drift: 0.1%, sync: 10m }", off)).toBe(6 * SECOND);
});

test("a fault's step lasts as long as the fault, although the host corrects its clock", () => {
  const step = "faults: { plan: [{ at: 1m, for: 10m, kind: clock-step, host: a, by: 1m }] }";
  expect(errorAtEnd("12m", "{ sync: 1m }", step)).toBe(0);
  const lasting = step.replace("for: 10m", "for: 1h");
  expect(errorAtEnd("12m", "{ sync: 1m }", lasting)).toBe(MINUTE);
});

test("a member whose clock was set back still gives up its requests, without a false alarm", () => {
  const scenario = parse(`duration: 61s
etcd: { heartbeat: 500ms, election: 2500ms }
hosts:
  - group: m
    count: 2
    address: 10.0.0.1
    os: { version: 1.0.0 }
    boot: 1s..2s
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: m-1=http://10.0.0.1:2380,m-2=http://10.0.0.2:2380
          initial-advertise-peer-urls: http://$private_ipv4:2380
        units: [{ name: etcd2.service, command: start }]
probe: { every: 1s }
faults:
  plan:
    - { at: 15s, for: 30s, kind: partition, isolate: m-1 }
    - { at: 18s, for: 20s, kind: clock-step, host: m-1, by: -1h }`);
  expect(judge({ scenario, seed: 1 })).toMatchObject({
    broken: [],
    crash: null,
  });
});

test("Flatcar takes its update group and its reboot strategy from /etc/flatcar/update.conf", () => {
  const scenario = parse(`duration: 20m
hosts:
  - name: a
    os: { family: flatcar, version: 1.0.0 }
    cloud_config: |
      #cloud-config
      write_files: [{ path: /etc/flatcar/update.conf, content: "GROUP=beta\\nREBOOT_STRATEGY=off\\n" }]
releases: [{ version: 1.0.0 }, { version: 2.0.0, size: 1MB }]
update: { version: 1.0.0, groups: { beta: { channel: beta, version: 2.0.0 } } }
timeline: [{ at: 1m, do: systemctl, verb: restart, unit: locksmithd.service, hosts: a }]
expect:
  - { facts: service.granted, count: 1, during: 0s.. }
  - { hosts_on: 1.0.0, count: 1, at: 20m }`);
  expect(judge({ scenario, seed: 1 })).toMatchObject({
    failed: false,
    crash: null,
  });
});
