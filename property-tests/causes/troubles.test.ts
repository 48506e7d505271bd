import { expect, test } from "vitest";
import { drawFaultPlan } from "../../sim/faults/index.js";
import {
  counterfactual,
  createSimulation,
  judge,
  loadScenario,
  parseScenario,
} from "../../sim/index.js";
import { runHeader } from "../../sim/runs/index.js";
import { scenariosIn } from "../../sim/testing/sampled.js";
import { problemsIn, storyOf } from "../../viz/analysis/incident/index.js";
import { facts, Timeline } from "../../viz/analysis/timeline/index.js";
import { logOf } from "./judge.js";

const CAUSES: Readonly<Record<string, string>> = {
  "bad-certificate": "tls-expired",
  "boot-full": "boot-partition-full",
  "disk-error": "disk-error",
  "disk-full": "disk-full",
  "finalize-fails": "update-finalize-failed",
  hang: "process-hung",
  "hang-after-update": "bad-release",
  "out-of-memory": "oom-kill",
  "package-update": "package-update",
  "port-in-use": "port-in-use",
  "removed-before-upgrade": "removed-member-restarted",
  "updater-hangs": "bad-release",
  "upgraded-together": "package-update",
};

// The log lacks the records of faults, so a rule that reads only those finds nothing.
test.each(scenariosIn("scenarios/hosts"))(
  "%s is explained by what its hosts show, and its fix works",
  (file) => {
    const loaded = loadScenario(`scenarios/hosts/${file}`);
    if (!loaded.ok) throw new Error(`${file} does not parse`);
    const scenario = loaded.value;
    const origin = { scenario, seed: 1, plan: drawFaultPlan(scenario, 1) };
    const timeline = new Timeline(runHeader(origin));
    const run = createSimulation(origin, {
      record(record) {
        if (!record.kind.startsWith("fault.")) timeline.append(record);
      },
    });
    run.advance(scenario.duration);
    run.finish();
    const { violations, expectations } = timeline.chronicle;
    const failed = expectations.filter(({ kind }) => kind === "expectation.failed");
    expect([...loaded.warnings, ...violations, ...failed]).toEqual([]);
    expect(storyOf(timeline).rootCause.kind).toBe(CAUSES[scenario.name]);
    const fixed = counterfactual(scenario);
    expect(fixed && judge({ scenario: fixed, seed: 1 })).toMatchObject({ broken: [], crash: null });
  },
);

const os = { version: "1.0.0" };
const config = (coreos: object) => `#cloud-config\ncoreos: ${JSON.stringify(coreos)}\n`;
const text = (scenario: object) =>
  JSON.stringify({ orrery: 1, name: "s", duration: "1m", ...scenario });
const run = (scenario: object) => logOf(text(scenario), 1);
const plan = (...faults: readonly object[]) => ({
  faults: { plan: faults.map((fault) => ({ at: "10s", for: "1h", host: "box", ...fault })) },
});
const all = (timeline: Timeline, kind: string) =>
  [...facts(timeline, [kind])].map(({ data }) => data);

function box(settings: string, more: object = {}) {
  const content = `[Service]\nExecStart=${settings}\n`;
  const cloud_config = config({ units: [{ name: "a.service", command: "start", content }] });
  return { hosts: [{ name: "box", os, boot: "1s", cloud_config, ...more }] };
}

function etcd(...more: readonly string[]) {
  const etcd2 = {
    "initial-cluster": [1, 2, 3].map((n) => `e-${n}=http://10.1.0.${n}:2380`).join(),
    "initial-advertise-peer-urls": "http://$private_ipv4:2380",
  };
  const units = ["etcd2.service", ...more].map((name) => ({ name, command: "start" }));
  const cloud_config = config({ etcd2, units });
  const hosts = [{ group: "e", count: 3, address: "10.1.0.1", os, boot: "1s", cloud_config }];
  return { duration: "25s", hosts };
}

const DOCKER = "/usr/bin/docker run --rm -p 80:80 web";
const containers = { images: { web: { layers: ["1MB"], present: true } } };

test.each([
  ["/opt/a", "oom-kill"],
  ["/opt/a\nOOMPolicy=kill", "oom-kill"],
  ["/opt/a\nOOMPolicy=continue", "signal"],
  [DOCKER, "exit-code"],
])("a kill for memory fails %j with %s", (settings, result) => {
  const fault = { kind: "out-of-memory", unit: "a.service" };
  const timeline = run({ ...box(settings), containers, ...plan(fault) });
  const failed = all(timeline, "systemd.unit").filter(({ active }) => active === "failed");
  expect(failed.map((data) => data.result)).toEqual([result]);
  expect(storyOf(timeline).rootCause.kind).toBe("oom-kill");
});

test("an outage is traced to the faults that stopped two members", () => {
  const stop = { kind: "stop-unit", unit: "etcd2.service", for: "10s" };
  const timeline = run({ ...etcd(), ...plan({ ...stop, host: "e-1" }, { ...stop, host: "e-2" }) });
  expect(storyOf(timeline).rootCause).toMatchObject({
    kind: "stopped-from-outside",
    hosts: ["e-1", "e-2"],
  });
});

test("each new process is killed for memory, but none after the fault", () => {
  const fault = { kind: "out-of-memory", unit: "a.service", for: "12s", after: "4s" };
  const timeline = run({ ...box("/opt/a\nRestart=always\nRestartSec=1"), ...plan(fault) });
  expect(all(timeline, "host.out-of-memory")).toHaveLength(3);
});

test.each([
  ["/opt/a", { unit: "a.service" }],
  [DOCKER, {}],
])("%s keeps its port until it is restarted", (settings, unit) => {
  const timeline = run({
    ...box(settings),
    containers,
    ...plan({ kind: "port-in-use", port: 80, ...unit }),
    timeline: [{ at: "30s", do: "systemctl", verb: "restart", unit: "a.service", hosts: "box" }],
  });
  const { problem, rootCause } = storyOf(timeline);
  expect(problem?.from).toBeGreaterThanOrEqual(30e6);
  expect([problem?.to, rootCause.kind]).toEqual([null, "port-in-use"]);
});

test("a hung process holds up a shutdown until its timeout", () => {
  const timeline = run({
    ...box("/opt/a\nTimeoutStopSec=20m"),
    duration: "25m",
    ...plan({ kind: "hang", unit: "a.service" }),
    timeline: [{ at: "1m", do: "reboot", hosts: "box" }],
  });
  const down = problemsIn(timeline).find(({ kind }) => kind === "host");
  expect(storyOf(timeline, down).sentence).toMatch(
    /20 min .* shutdown for a\.service, which hung$/,
  );
});

test("a hung member is active but absent, until the operator restarts it", () => {
  const hang = (host: string) => ({ kind: "hang", unit: "etcd2.service", host, for: "8s" });
  const timeline = run({ ...etcd(), ...plan(hang("e-1"), hang("e-2")) });
  const quorum = problemsIn(timeline).find(({ kind }) => kind === "quorum");
  expect(quorum).toMatchObject({ from: 10e6, to: 18e6 });
  expect(storyOf(timeline, quorum).rootCause).toMatchObject({
    kind: "process-hung",
    hosts: ["e-1", "e-2"],
  });
});

test("a wrong peer certificate does nothing until connections are reset", () => {
  const bad = { kind: "bad-certificate", host: "e-1", problem: "wrong-name" };
  expect(storyOf(run({ ...etcd(), ...plan(bad) })).problem).toBeNull();
  const reset = { kind: "reset-connections", host: "e-1", at: "15s", for: "1s" };
  const { rootCause } = storyOf(run({ ...etcd(), ...plan(bad, reset) }));
  expect(rootCause).toMatchObject({ kind: "tls-wrong-certificate", hosts: ["e-1"] });
});

test.each(["server", "client"])("a bad %s certificate locks fleet out, but not the peers", (of) => {
  const timeline = run({
    ...etcd("fleet.service"),
    duration: "45s",
    ...plan({ kind: "bad-certificate", host: "e-1", of }),
  });
  const lost = [...facts(timeline, ["fleet.presence-lost"])].map(({ host }) => host);
  expect(new Set(lost)).toEqual(new Set(["e-1"]));
  expect(timeline.chronicle.reigns.at(-1)?.from).toBeLessThan(10e6);
  expect(storyOf(timeline).rootCause).toMatchObject({ kind: "tls-expired", hosts: ["e-1"] });
});

test.each([
  ["coreos", "disk-full", "none"],
  ["flatcar", "disk-full", "disk-full"],
  ["coreos", "disk-error", "disk-error"],
  ["coreos", "boot-full", "boot-partition-full"],
  ["flatcar", "finalize-fails", "update-finalize-failed"],
  ["fedora-coreos", "disk-full", "disk-full"],
  ["bottlerocket", "disk-error", "disk-error"],
  ["bottlerocket", "boot-full", "none"],
])("the update of %s with %s has the cause %s", (family, kind, cause) => {
  const timeline = run({
    duration: "20m",
    hosts: [{ name: "box", os: { ...os, family } }],
    releases: [os, { version: "2.0.0" }],
    update: { version: "2.0.0" },
    ...(/^(?:coreos|flatcar)$/.test(family) && { reboot: { strategy: "reboot" } }),
    ...plan({ kind, at: "0s" }),
  });
  expect(timeline.chronicle.violations).toEqual([]);
  expect(timeline.latest.hosts[0]?.version).toBe(cause === "none" ? "2.0.0" : "1.0.0");
  expect(storyOf(timeline).rootCause.kind).toBe(cause);
});

const updated = (package_updates: object, more: object = {}) =>
  run({
    duration: "10m",
    ...box("/opt/a", {
      package_updates: { on_calendar: "00:01", random_delay: "0s", ...package_updates },
      boot_setup: [{ name: "rules", lost_with: "a.service" }],
    }),
    timeline: [{ at: "5s", do: "publish-package", package: "a", restarts: "a.service" }],
    ...more,
  });

test("a package update spares the units of never_restart", () => {
  expect(all(updated({}), "host.setup-lost")).toHaveLength(1);
  expect(all(updated({ never_restart: "a.*" }), "host.setup-lost")).toEqual([]);
});

test("a reboot brings back what a restart has lost", () => {
  const timeline = [
    { at: "1m", do: "systemctl", verb: "restart", unit: "a.service", hosts: "box" },
    { at: "5m", do: "reboot", hosts: "box" },
  ];
  const { problem, rootCause } = storyOf(updated({}, { timeline }));
  expect(rootCause.kind).toBe("boot-setup-lost");
  expect(Math.round((problem?.to ?? 0) / 1e6)).toBe(300);
});

test.each([
  [box("/opt/a", { package_updates: { on_calendar: "06:00 Europe/Berlin" } }), /in UTC/],
  [box("/opt/a", { boot_setup: [{ name: "r", lost_with: "a.service", cuts: "bx" }] }), /bx/],
  [
    { ...box("/opt/a"), timeline: [{ at: "1s", do: "publish-package", package: "a" }] },
    /package_updates/,
  ],
])("a mistake in the keys for packages is refused (%#)", (scenario, message) => {
  const parsed = parseScenario(text(scenario), { file: "s.yaml" });
  expect(JSON.stringify(parsed.ok || parsed.diagnostics)).toMatch(message);
});
