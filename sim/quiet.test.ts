import { expect, test } from "vitest";
import { type LogRecord, SECOND } from "../core/kernel/index.js";
import { fieldsOf } from "../core/view/index.js";
import { runToEnd } from "./runs/index.js";
import { scenarioOf } from "./scenario/testing.js";

const TOKEN = "https://discovery.etcd.io/00112233445566778899aabbccddeeff";

function run(mode: string, duration: string, more = "") {
  const scenario = scenarioOf(`orrery: 1
name: quiet
duration: ${duration}
quiet_time: ${mode}
discovery: { url: "${TOKEN}", size: 1 }
safeguards: { fleet_profile: fixed }
hosts:
  - group: core
    count: 4
    os: { version: 1000.0.0 }
    cloud_config: |
      #cloud-config
      coreos:
        etcd2: { discovery: "${TOKEN}" }
        units: [{ name: etcd2.service, command: start }, { name: fleet.service, command: start }]
units:
  all.service: "[Service]\\nExecStart=/opt/all\\nRestart=always\\nRestartSec=5\\n[X-Fleet]\\nGlobal=true\\n"
timeline: [{ at: 40s, do: fleet-start, units: [all.service] }]
${more}`);
  const records: LogRecord[] = [];
  const summary = runToEnd(
    { scenario, seed: 1 },
    { record: (record) => void records.push(record) },
  );
  return { ...summary, all: (kind: string) => records.filter((record) => record.kind === kind) };
}

test("a quiet day costs fewer events than ten minutes in the full mode, and repeats exactly", () => {
  const day = run("skip", "24h");
  expect(day.verdict).toBe("held");
  expect(day.events).toBeLessThan(run("simulate", "10m").events);
  expect(run("skip", "24h").hash).toBe(day.hash);
});

test("an audit changes nothing in a run", () => {
  const audit = run("audit", "3m");
  expect(audit.all("quiet.began").length).toBeGreaterThan(0);
  expect([audit.verdict, audit.hash]).toEqual(["held", run("simulate", "3m").hash]);
});

test("fleet publishes each restart of a unit in time, and no key of a sleeping host expires", () => {
  const { all, verdict } = run("skip", "30m", "processes: { all: { exits: { after: 1m..3m } } }");
  const isRestart = ({ data }: LogRecord) => fieldsOf(data).sub === "auto-restart";
  const restarts = all("systemd.unit").filter(
    (record) => isRestart(record) && record.at < 1_790 * SECOND,
  );
  const published = all("fleet.unit-state").filter(isRestart);
  expect(restarts.length).toBeGreaterThan(30);
  for (const { host, at } of restarts) {
    expect(
      published.some((each) => each.host === host && each.at >= at && each.at < at + 2 * SECOND),
    ).toBe(true);
  }
  expect([verdict, all("fleet.registered").length]).toEqual(["held", 4]);
});

/** Two units on many hosts, in the default profile. */
function large(mode: string, count: number, more: string) {
  const config = (units: string) =>
    `"#cloud-config\\ncoreos: { etcd2: { discovery: '${TOKEN}' }, units: [${units}] }"`;
  const etcd = "{ name: etcd2.service, command: start }";
  const scenario = scenarioOf(`orrery: 1
name: large
duration: 10m
quiet_time: ${mode}
discovery: { url: "${TOKEN}", size: 1 }
hosts:
  - group: idle
    count: ${count}
    os: { version: 1000.0.0 }
    boot: 20s..25s
    cloud_config: ${config(count > 60 ? etcd : `${etcd}, { name: fleet.service, command: start }`)}
  - name: core
    os: { version: 1000.0.0 }
    boot: 2s
    cloud_config: ${config(`${etcd}, { name: fleet.service, command: start }`)}
units: { web.service: "[Service]\\nExecStart=/opt/web\\n" }
${more}`);
  return runToEnd({ scenario, seed: 1 });
}

const START = "{ at: 12s, do: fleet-start, units: [web.service] }";
const machines = (count: number, when: string) =>
  `{ keys: "*/machines/*/object", count: ${count}, ${when} }`;

test("the operator finds the member behind more proxies than it has attempts", () => {
  const more = `timeline: [${START.replace("12s", "1m")}]
expect: [{ unit: web.service, active: 1, at: 3m }]`;
  expect(large("skip", 62, more).verdict).toBe("held");
});

test("the reboot of a host without units wakes no other worker, and misses nothing", () => {
  const costOf = (count: number, mode = "skip") => {
    const reboot = "{ at: 5m, do: reboot, hosts: idle-1 }";
    const expected = `expect: [${machines(count + 1, "at: 10m")}]`;
    const rebooted = large(mode, count, `timeline: [${START}, ${reboot}]\n${expected}`);
    expect(rebooted.verdict).toBe("held");
    return rebooted.events - large(mode, count, `timeline: [${START}]`).events;
  };
  expect(costOf(20)).toBeLessThan(1.5 * costOf(2));
  costOf(2, "audit");
});

test("the key of a crashed host without units expires, and is seen to after a sleep", () => {
  const crashed = (expected: string) =>
    large(
      "skip",
      2,
      `faults: { plan: [{ at: 5m, for: 4m, kind: crash, host: idle-1 }] }\nexpect: [${expected}]`,
    ).verdict;
  expect(crashed(machines(2, "during: 5m40s..9m"))).toBe("held");
  expect(crashed(machines(3, "during: 2m.."))).not.toBe("held");
});

test.each(["skip", "audit"])(
  "a worker that is cut off lets all sleep, and returns (%s)",
  (mode) => {
    const { verdict, events } = large(
      mode,
      2,
      `timeline: [${START}]
faults: { plan: [{ at: 2m, for: 6m, kind: partition, isolate: idle-1 }] }
expect: [${machines(2, "during: 3m..8m")}, ${machines(3, "at: 10m")}]`,
    );
    expect(verdict).toBe("held");
    if (mode === "skip") expect(events).toBeLessThan(large("simulate", 2, "").events * 0.6);
  },
);

test.each([
  ["probe: {}", "the scenario has a probe"],
  [
    "faults: { plan: [{ at: 1m, for: 3m, kind: slow-disk, host: core-1, delay: 1ms }] }",
    "a fault of the kind slow-disk lasts",
  ],
  [
    "faults: { plan: [{ at: 1m, for: 3m, kind: partition, between: [[core-1], [core-2, core-3, core-4]], one_way: true }] }",
    "links are cut or disturbed",
  ],
])("a run with %s says why it stays awake", (more, reason) => {
  const { all } = run("skip", "3m30s", more);
  expect(all("quiet.prevented").map(({ data }) => fieldsOf(data).reason)).toEqual([reason]);
  expect(all("quiet.began")).toEqual([]);
});

test("a trouble of a host keeps the cluster awake, unless only updates run into it", () => {
  const reasonsWith = (kind: string) =>
    run("skip", "5m", `faults: { plan: [{ at: 2m, for: 2m, kind: ${kind}, host: core-4 }] }`)
      .all("quiet.prevented")
      .map(({ data }) => fieldsOf(data).reason);
  expect(reasonsWith("disk-full")).toEqual(["a fault of the kind disk-full lasts"]);
  expect(reasonsWith("boot-full")).toEqual([]);
});

test("the log of a long run has the results of checks for updates, and the hosts that change", () => {
  const more = "releases: [{ version: 1000.0.0 }]\nupdate: { version: 1000.0.0 }";
  const { all } = run("skip", "30h", more);
  expect(all("update.checked").length).toBeGreaterThan(10);
  expect(all("update.status").length).toBeLessThanOrEqual(4 * 2);
  expect(all("checkpoint").at(-1)?.data).toEqual({
    hosts: [expect.objectContaining({ etcd: expect.objectContaining({ role: "leader" }) })],
  });
});
