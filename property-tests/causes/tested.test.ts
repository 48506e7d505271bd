import { expect, onTestFinished, test, vi } from "vitest";
import { testCauses } from "../../adapters/explain/what-if/index.js";
import { MINUTE } from "../../core/kernel/index.js";
import { problemsIn, storyOf } from "../../viz/analysis/incident/index.js";
import { scenarioText } from "./incidents.js";
import { judgeStory, logOf, testedStory } from "./judge.js";

const os = { version: "1.0.0" };

/** Hosts that each run `db.service`, which takes 20 s to start. */
function run(count: number, scenario: object, settings = "") {
  const content = `[Service]\nType=notify\nExecStart=/opt/db\n${settings}\n`;
  const units = [{ name: "db.service", command: "start", content }];
  const cloud_config = `#cloud-config\ncoreos: ${JSON.stringify({ units })}\n`;
  const hosts = [{ group: "h", count, os, boot: "2s", cloud_config }];
  const processes = { db: { ready_after: "20s", exits: "never" } };
  return logOf(
    JSON.stringify({ orrery: 1, name: "s", duration: "5m", hosts, processes, ...scenario }),
    1,
  );
}

const restart = (at: string, hosts: string) => ({
  at,
  do: "systemctl",
  verb: "restart",
  unit: "db.service",
  hosts,
});

const update = (...defects: readonly object[]) => ({
  releases: [os, { version: "2.0.0", size: "1MB", defects }],
  update: { version: "1.0.0", first_check: "40s..60s", max_updates_per_period: 10 },
  reboot: { strategy: "reboot" },
  timeline: [{ at: "30s", do: "publish", version: "2.0.0" }],
});

test("all copies of a service being down is a problem, and needs each restart", () => {
  const story = testedStory(run(2, { timeline: [restart("60s", "h-1"), restart("65s", "h-2")] }));
  expect(story.sentence).toBe(
    "db.service ran on no host for 15.0 s, because it was restarted by an operator",
  );
  expect(story.rootCause.test?.needed).toEqual([
    [expect.stringContaining("h-1"), expect.stringContaining("h-2")],
  ]);
  expect(problemsIn(run(2, { timeline: [restart("60s", "h-1"), restart("90s", "h-2")] }))).toEqual(
    [],
  );
});

test("of two faults that are each enough, both are named", () => {
  const plan = [
    { at: "60s", for: "1s", kind: "kill-process", host: "h-1", unit: "db.service" },
    { at: "70s", for: "5m", kind: "out-of-memory", host: "h-1", unit: "db.service" },
  ];
  const { sentence, rootCause } = testedStory(run(1, { faults: { plan } }));
  expect(sentence).toMatch(/was killed.*memory ran short/);
  expect(rootCause.test?.needed).toHaveLength(2);
});

test("the cause is the defect that does the harm, and neither another nor the publication", () => {
  const defects = [
    { kind: "exit", unit: "other.service", after: "1s", code: 1 },
    { kind: "network", loss: "100%" },
  ];
  const log = run(4, { ...update(...defects), processes: {}, duration: "1h" });
  expect(testedStory(log)).toMatchObject({
    sentence: expect.stringMatching(
      /^h-1 to h-4 had no network for .* each, because they booted 2/,
    ),
    rootCause: {
      kind: "bad-release",
      basis: "seen",
      test: { needed: [["the defect network of 2.0.0"]] },
    },
  });
});

test("a fault is not blamed for a unit that fails without it too", () => {
  const plan = [{ at: "3s", for: "1s", kind: "kill-process", host: "h-1", unit: "db.service" }];
  const processes = { db: { exits: { after: "5s", code: 1 } } };
  const log = run(1, { processes, faults: { plan } });
  expect(storyOf(log).rootCause.kind).toBe("process-killed");
  const { sentence, rootCause, next } = testedStory(log);
  expect(sentence).toMatch(/; a run without any fault has that too, because it exited with 1/);
  expect(next).not.toContain("killed");
  expect(rootCause).toMatchObject({ kind: "process-failed", basis: "inferred" });
  expect(rootCause.test).toMatchObject({ isTested: true, needed: [] });
});

test("a log whose problem does not come back is not tested", () => {
  const crash = (length: string) =>
    run(1, { faults: { plan: [{ at: "60s", for: length, kind: "crash", host: "h-1" }] } });
  const log = crash("1m");
  // As if another version had made something else of the scenario.
  Object.assign(log.header.origin, crash("2m").header.origin);
  const tests = testCauses(log, problemsIn(log), { time: MINUTE, isStored: true });
  expect(storyOf(log, undefined, tests).rootCause).toMatchObject({
    basis: "inferred",
    test: { isTested: false, text: expect.stringContaining("does not come back") },
  });
});

test("the judge refuses another kind, other hosts, and a sentence without the cause", () => {
  const crash = { at: "40s", for: "30s", kind: "crash", host: "h-1" };
  const mark = { kinds: /^power-loss$/, words: /lost power/, hosts: ["h-1"] };
  const cluster = {
    orrery: 1,
    name: "s",
    duration: "2m",
    hosts: [{ name: "h-1", os }],
    timeline: [],
  };
  const incident = { cluster, events: [{ at: 40, fault: crash, mark }] };
  const log = logOf(scenarioText(incident, incident.events), 1);
  const story = testedStory(log);
  const { rootCause } = story;
  const verdicts = [
    story,
    { ...story, rootCause: { ...rootCause, kind: "disk-full" } },
    { ...story, rootCause: { ...rootCause, hosts: ["h-2"] } },
    { ...story, sentence: "h-1 was down" },
  ].map((one) => judgeStory(incident, 1, log, one));
  expect(verdicts).toEqual(["right", "false", "false", "unknown"]);
});

test("a drain that a dead node keeps from finishing is blamed on that node, not on the budget", () => {
  const { sentence, rootCause } = testedStory(
    logOf(
      `orrery: 1
name: dead-node
duration: 2h
hosts: [{ group: node, count: 4, os: { version: 1.0.0 } }]
releases: [{ version: 2.0.0 }]
update: { version: 1.0.0, check_every: 5m..8m }
kubernetes:
  controller: kured
  period: 5m
  workloads: { db: { kind: statefulset, replicas: 4, one_per: host, budget: { max_unavailable: 1 } } }
timeline:
  - { at: 8m, do: power-off, hosts: node-4 }
  - { at: 20m, do: publish, version: 2.0.0 }`,
      1,
    ),
  );
  expect(rootCause).toMatchObject({ kind: "switched-off", hosts: ["node-4"], basis: "seen" });
  expect(sentence).not.toContain("never allows");
});

test("a fault that meets an action is the cause, and a unit at its start limit needs a reset", () => {
  const unit =
    "[Service]\nRestart=always\nExecStartPre=/usr/bin/docker pull a/b\nExecStart=/opt/web\n";
  const units = [{ name: "web.service", command: "start", content: unit }];
  const host = {
    name: "box",
    os: { version: "1.0.0" },
    cloud_config: `#cloud-config\ncoreos: ${JSON.stringify({ units })}\n`,
  };
  const scenario = {
    orrery: 1,
    name: "registry",
    duration: "5m",
    hosts: [host],
    containers: { images: { "a/b": { layers: ["1MB"] } } },
    timeline: [{ at: "2m", do: "systemctl", verb: "restart", unit: "web.service", hosts: "box" }],
    faults: { plan: [{ at: "110s", for: "1m", kind: "registry-down" }] },
  };
  const { rootCause, next } = testedStory(logOf(JSON.stringify(scenario), 1));
  expect(rootCause.kind).toBe("service-unreachable");
  expect(next).toContain("reset-failed web.service");
});

const KILL = {
  plan: [{ at: "60s", for: "1s", kind: "kill-process", host: "h-1", unit: "db.service" }],
};

test("a budget in events gives the same answer on a slow machine", () => {
  const log = run(1, { faults: KILL });
  let now = 0;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => 3_600_000 * now++);
  onTestFinished(() => clock.mockRestore());
  const bases = [{}, { events: 1 }, { time: MINUTE }].map((limit) => {
    const tests = testCauses(log, problemsIn(log), { ...limit, isStored: true });
    return storyOf(log, undefined, tests).rootCause.basis;
  });
  expect(bases).toEqual(["seen", "inferred", "inferred"]);
});

test("only a unit that is not restarted is advised Restart=", () => {
  expect(storyOf(run(1, { faults: KILL })).next).toContain("Restart=always");
  expect(storyOf(run(1, { faults: KILL }, "Restart=always")).next).toBe(
    "find out what killed db.service",
  );
});

/** Three members of etcd in three zones. */
function members(scenario: object) {
  const url = `https://discovery.example.net/${"a".repeat(32)}`;
  const etcd2 = { discovery: url, "initial-advertise-peer-urls": "http://$private_ipv4:2380" };
  const units = [{ name: "etcd2.service", command: "start" }];
  const cloud_config = `#cloud-config\ncoreos: ${JSON.stringify({ etcd2, units })}\n`;
  const hosts = [{ group: "h", count: 3, zones: ["a", "b", "c"], os, cloud_config }];
  return run(3, {
    hosts,
    discovery: { url, size: 3 },
    processes: {},
    duration: "90s",
    ...scenario,
  });
}

test("of two changed settings, only the one that the problem needs is its cause", () => {
  const etcd = { heartbeat: "20ms", election: "100ms", snapshot_count: 500 };
  const log = members({ etcd, network: { between_zones: { latency: "120ms..140ms" } } });
  expect(testedStory(log).rootCause).toMatchObject({
    kind: "bad-configuration",
    basis: "seen",
    test: { needed: [[expect.stringContaining("election timeout")]] },
  });
});

test("a cluster with a reboot lock is not advised to get one", () => {
  const reboot = { strategy: "etcd-lock", max_reboots: 3 };
  const { next, rootCause } = testedStory(members({ ...update(), reboot, duration: "10m" }));
  expect(rootCause.kind).toBe("reboots-not-coordinated");
  expect(next).toBe("lower the number of hosts that may reboot at a time");
});
