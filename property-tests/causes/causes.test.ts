import { expect, test } from "vitest";
import { problemsIn, storyOf, storyOfUnit } from "../../viz/analysis/incident/index.js";
import { reportOf } from "../../viz/report/index.js";
import { logOf } from "./judge.js";

const os = { version: "1.0.0" };
const config = (coreos: object) => `#cloud-config\ncoreos: ${JSON.stringify(coreos)}\n`;
const run = (scenario: object) =>
  logOf(JSON.stringify({ orrery: 1, name: "s", duration: "3m", ...scenario }), 1);

function service(name: string, settings = "", unit = "") {
  return {
    name: `${name}.service`,
    command: "start",
    content: `[Unit]\n${unit}\n[Service]\nExecStart=/opt/${name}\n${settings}\n`,
  };
}

const box = (...units: readonly object[]) => ({
  hosts: [{ name: "box", os, boot: "5s", cloud_config: config({ units }) }],
});
const exits = (name: string, code: number) => ({
  processes: { [name]: { exits: { after: "1s", code } } },
});
const systemctl = (at: string, verb: string, unit: string) => ({
  at,
  do: "systemctl",
  verb,
  unit,
  hosts: "box",
});
const plan = (...faults: readonly object[]) => ({
  faults: { plan: faults.map((fault) => ({ at: "20s", for: "15s", ...fault })) },
});

function etcd(count: number) {
  const members = Array.from({ length: count }, (_, i) => `e-${i + 1}=http://10.1.0.${i + 1}:2380`);
  const etcd2 = {
    "initial-cluster": members.join(),
    "initial-advertise-peer-urls": "http://$private_ipv4:2380",
  };
  const cloud_config = config({ etcd2, units: [{ name: "etcd2.service", command: "start" }] });
  return {
    duration: "50s",
    hosts: [{ group: "e", count, address: "10.1.0.1", os, boot: "1s", cloud_config }],
  };
}

const releases = (defect: object) => ({
  releases: [os, { version: "2.0.0", defects: [defect] }],
  update: { version: "2.0.0", first_check: "10s" },
  reboot: { strategy: "reboot" },
});

test.each<
  readonly [name: string, scenario: object, sentence: RegExp, cause: string, state: string]
>([
  [
    "a crash loop",
    { ...box(service("a", "Restart=always\nRestartSec=20")), ...exits("a", 1) },
    /^a\.service was down .* failed 9 times, because it exited with 1 after .* as set in the scenario's `processes`$/,
    "process-failed",
    "unhealthy",
  ],
  [
    "a crash loop that ended",
    {
      ...box(service("a", "Restart=always\nRestartSec=5")),
      ...plan({ kind: "kill-process", host: "box", unit: "a.service" }),
    },
    /because it was killed$/,
    "process-killed",
    "recovered",
  ],
  [
    "the start limit",
    { ...box(service("a", "Restart=always")), ...exits("a", 3) },
    /exited with 3 .*, and systemd gave up on it/,
    "process-failed",
    "unhealthy",
  ],
  [
    "a unit that is stopped along with another",
    {
      ...box(service("a"), service("b", "", "BindsTo=a.service\nAfter=a.service")),
      timeline: [systemctl("1m", "stop", "a.service")],
    },
    /^b\.service .* bound to a\.service, which was stopped by an operator, and nothing started it again$/,
    "stopped-from-outside",
    "unhealthy",
  ],
  [
    "a failed dependency",
    {
      ...box(service("b", "", "Requires=a.service\nAfter=a.service"), service("a", "Type=oneshot")),
      ...exits("a", 2),
    },
    /a\.service.* exited with 2/,
    "process-failed",
    "unhealthy",
  ],
  [
    "a wrong path",
    box(service("a", "EnvironmentFile=/etc/absent")),
    /EnvironmentFile=\/etc\/absent/,
    "bad-configuration",
    "unhealthy",
  ],
  [
    "a unit that was started by hand",
    {
      ...box({ ...service("a"), command: "" }),
      timeline: [systemctl("10s", "start", "a.service"), { at: "20s", do: "reboot", hosts: "box" }],
    },
    /is not started at boot, and box was rebooted/,
    "reboot-by-operator",
    "unhealthy",
  ],
  [
    "a release without a network",
    { ...box(), ...releases({ kind: "network", loss: "100%" }) },
    /^box had no network .* booted 2\.0\.0/,
    "bad-release",
    "unhealthy",
  ],
  [
    "a drain that never ends",
    {
      duration: "1h",
      hosts: [{ group: "n", count: 2, os: { ...os, family: "bottlerocket" } }],
      releases: [os, { version: "2.0.0" }],
      update: { version: "2.0.0", operator: { max_concurrent: 1, drain: "never" } },
    },
    /drain/,
    "drain-blocked",
    "unhealthy",
  ],
  [
    "a paused majority",
    { ...etcd(3), ...plan({ kind: "pause", host: "e-1" }, { kind: "pause", host: "e-2" }) },
    /^etcd had no quorum for 15\.0 s, because e-1 and e-2 stopped executing$/,
    "member-frozen",
    "recovered",
  ],
  [
    "a lost disk",
    { ...etcd(3), ...plan({ kind: "crash", host: "e-3", for: "2s", lose_disk: true }) },
    /e-3 lost its disk/,
    "data-dir-wiped",
    "unhealthy",
  ],
  [
    "faults that the outage did not need",
    {
      ...etcd(3),
      ...plan(
        { kind: "slow-disk", host: "e-1", delay: "10ms" },
        { at: "15s", kind: "kill-process", host: "e-1", unit: "etcd2.service", for: "8s" },
      ),
      timeline: [{ at: "21s", do: "power-off", hosts: ["e-2", "e-3"] }],
    },
    /because e-2 and e-3 were switched off by an operator$/,
    "switched-off",
    "unhealthy",
  ],
])(
  "%s: the sentence, the root cause and the verdict agree",
  (_, scenario, sentence, cause, state) => {
    const log = run(scenario);
    const story = storyOf(log);
    expect(story.sentence).toMatch(sentence);
    expect(story.rootCause.kind).toBe(cause);
    expect(story.rootCause.evidence).not.toEqual([]);
    expect(story.next).not.toBe("");
    expect(reportOf(log).cluster.state).toBe(state);
  },
);

test("a crash loop is dated from its first failure", () => {
  const { steps } = storyOf(
    run({ ...box(service("a", "Restart=always\nRestartSec=20")), ...exits("a", 1) }),
  );
  expect(steps.find(({ role }) => role === "loss")?.at).toBe(6_000_000);
});

test("a unit that an operator stopped, and a job that is done, are no problem", () => {
  const log = run({
    ...box(service("a"), service("b")),
    ...exits("b", 0),
    timeline: [systemctl("1m", "stop", "a.service")],
  });
  expect(problemsIn(log)).toEqual([]);
  expect(storyOfUnit(log, "a.service")?.sentence).toBe(
    "a.service does not run, because it was stopped by an operator",
  );
});
