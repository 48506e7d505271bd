import { expect, test } from "vitest";
import { modelOf } from "../adapters/explain/compare/model.js";
import { LiveWorld, Recorder } from "../adapters/live/index.js";
import { rederive } from "../adapters/live/testing/rederive.js";
import { HostRecorder } from "../adapters/twin/status/index.js";
import { compareWithModel } from "../core/checks/compare/index.js";
import { statusOf } from "../core/host/index.js";
import {
  DAY,
  LOG_VERSION,
  type LogHeader,
  type LogRecord,
  MINUTE,
  SECOND,
} from "../core/kernel/index.js";
import { idle, member, silent } from "../core/operate/status/testing/statuses.js";
import { drawFaultPlan } from "../sim/faults/index.js";
import { parseScenario, type Scenario } from "../sim/scenario/index.js";
import { Simulation } from "../sim/simulation/index.js";
import { Timeline } from "../viz/analysis/timeline/index.js";
import { reportOf } from "../viz/report/index.js";

const USUAL = {
  count: 3,
  heartbeat: "200ms",
  election: "2s",
  boot: "8s..10s",
  ttl: "10s",
  restart: "3",
  maxReboots: 1,
  lockers: ["n-2"],
};

/** A service crashes, a host reboots, and the leader loses power. */
function cluster(changes: Partial<typeof USUAL> = {}): Scenario {
  const { count, heartbeat, election, boot, ttl, restart, maxReboots, lockers } = {
    ...USUAL,
    ...changes,
  };
  const peers = Array.from({ length: count }, (_, i) => `n-${i + 1}=http://10.0.0.1${i + 1}:2380`);
  const text = `orrery: 1
name: cluster
duration: 98s
etcd: { version: "3.4", heartbeat: ${heartbeat}, election: ${election} }
fleet: { agent_ttl: ${ttl} }
safeguards: { max_reboots: ${maxReboots} }
hosts:
  - group: n
    count: ${count}
    address: 10.0.0.11
    os: { version: 1000.0.0 }
    boot: ${boot}
    cloud_config: |
      #cloud-config
      coreos:
        etcd2:
          initial-cluster: ${peers.join(",")}
          advertise-client-urls: http://$private_ipv4:2379
          initial-advertise-peer-urls: http://$private_ipv4:2380
          listen-client-urls: http://0.0.0.0:2379
          listen-peer-urls: http://$private_ipv4:2380
        update: { reboot-strategy: etcd-lock }
        units:
          - { name: etcd2.service, command: start }
          - { name: fleet.service, command: start }
units:
  web@.service: "[Service]\\nExecStart=/opt/web\\n[X-Fleet]\\nConflicts=web@*"
  job.service: "[Service]\\nExecStart=/opt/job\\nRestart=always\\nRestartSec=${restart}"
processes:
  job: { exits: { after: 4s, code: 1 } }
timeline:
  - { at: 26s, do: reboot, hosts: n-3 }
${lockers.map((host) => `  - { at: 50s, do: lock, host: ${host} }`).join("\n")}
  - { at: 40s, do: fleet-start, units: "web@{1..${count}}.service" }
  - { at: 41s, do: fleet-start, units: job.service }
faults:
  plan:
    - { at: 60s, for: 37s, kind: crash, host: n-1, aim: leader }
`;
  const parsed = parseScenario(text, { file: "cluster.yaml" });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
  return parsed.value;
}

interface Log {
  readonly header: LogHeader;
  readonly records: readonly LogRecord[];
}

/** A recorder of hosts with a clock that the test sets. */
function recording(names: readonly string[]) {
  const records: LogRecord[] = [];
  const clock = { at: 0, now: () => clock.at, after: () => () => {} };
  const sink = { write: (record: LogRecord) => void records.push(record), flush() {}, close() {} };
  const world = new LiveWorld(new Recorder(sink), clock, (error) => {
    throw error;
  });
  const header: LogHeader = { orrery: LOG_VERSION, kind: "recording", origin: { hosts: names } };
  return { header, records, clock, recorder: new HostRecorder(world, names, { gapFrom: MINUTE }) };
}

/** The log of a run, and the recording that looks at its hosts every second would give. */
function logsOf(scenario: Scenario, seed: number): Record<"run" | "recording", Log> {
  const records: LogRecord[] = [];
  const observer = { record: (record: LogRecord) => void records.push(record) };
  const simulation = new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    observer,
  });
  const polled = recording(scenario.hosts.map(({ name }) => name));
  for (let at = 24 * SECOND; simulation.advance(at); at += SECOND) {
    polled.clock.at = at;
    for (const host of simulation.hosts) {
      const { name } = host.config;
      const status = statusOf(host);
      // What the journal of a real host tells. Only one host boots again before the crash.
      const journal = { lastShutdown: at < 60 * SECOND ? "orderly" : "crash" } as const;
      polled.recorder.saw(
        status === null ? silent(name) : { name, status: { ...status, ...journal } },
        at,
      );
    }
  }
  const header: LogHeader = { orrery: LOG_VERSION, kind: "run", origin: { scenario } };
  return { run: { header, records }, recording: polled };
}

const MODELLED = cluster();
const MODEL = modelOf(MODELLED);

const compared = ({ header, records }: Log) => compareWithModel(header, () => records, MODEL);

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
  "seed %i of the model itself has no difference",
  (seed) => {
    const logs = logsOf(MODELLED, seed);
    const [run, polled] = [compared(logs.run), compared(logs.recording)];
    expect([...run.differences, ...polled.differences]).toEqual([]);
    const kinds = ({ durations }: typeof run) =>
      [...new Set(durations.flatMap(({ kind, fits }) => (fits ? kind : [])))].sort();
    expect(kinds(run)).toEqual(["boot", "election", "failover", "restart"]);
    expect(kinds(polled)).toEqual(["boot", "election"]);
    // What polling allows for a duration contains what it really took.
    for (const kind of ["boot", "election"]) {
      const [real, seen] = [run, polled].map(({ durations }) =>
        durations.findLast((one) => one.kind === kind),
      );
      expect(real?.min).toBeGreaterThanOrEqual(seen?.min ?? Infinity);
      expect(real?.min).toBeLessThanOrEqual(seen?.max ?? 0);
    }
    expect(rederive(logs.recording.records).ok).toBe(true);
  },
);

test.each<[string, Partial<typeof USUAL>, "run" | "recording", string]>([
  ["a longer election timeout", { election: "10s" }, "run", "etcd.election"],
  ["a shorter election timeout", { heartbeat: "50ms", election: "500ms" }, "run", "etcd.election"],
  ["another heartbeat", { heartbeat: "100ms" }, "recording", "etcd.heartbeat"],
  ["a slow boot", { boot: "15s..17s" }, "recording", "boot"],
  ["a fast boot", { boot: "2s..4s" }, "recording", "boot"],
  ["a later restart", { restart: "6" }, "run", "RestartSec= of job.service"],
  ["an earlier restart", { restart: "1" }, "run", "RestartSec= of job.service"],
  ["a longer TTL", { ttl: "30s" }, "run", "fleet.agent_ttl"],
  [
    "a second lock holder",
    { maxReboots: 2, lockers: ["n-1", "n-2"] },
    "recording",
    "safeguards.max_reboots",
  ],
  ["five members", { count: 5 }, "recording", "the number of etcd's members"],
])("%s is the first difference", (_, changes, kind, setting) => {
  expect(compared(logsOf(cluster(changes), 1)[kind]).differences[0]?.setting).toBe(setting);
});

test("without a scenario, more holders than the lock allows and a member with its own timeout differ", () => {
  const { header, records, recorder } = recording(["a", "b", "c"]);
  const lock = {
    kind: "locksmith",
    group: "",
    max: 1,
    holders: ["id-a", "id-b"],
    revision: 1,
  } as const;
  for (const name of "abc") {
    const election = name === "b" ? 5 * SECOND : SECOND;
    recorder.saw(idle(name, { lock, ...member("follower", { id: name, election }) }), 0);
  }
  expect(compareWithModel(header, () => records, null).differences.map(({ text }) => text)).toEqual(
    [
      "reboot-lock-bound is violated: 2 hosts hold the reboot lock, whose maximum is 1",
      "etcd.election is 5.0 s on b, but 1.0 s on a and c",
    ],
  );
});

test("a day of an idle host is a small recording, in which nothing can be compared", () => {
  const { header, records, clock, recorder } = recording(["h"]);
  for (; clock.at < DAY; clock.at += 10 * SECOND)
    recorder.saw(idle("h", { uptime: clock.at }), clock.at);
  expect(JSON.stringify(records).length).toBeLessThan(50_000);
  expect(compareWithModel(header, () => records, null).verdict).toBe("unknown");
});

test("the report of a recording counts a reboot, no crash, and the time that is unknown", () => {
  const { header, records, clock, recorder } = recording(["h"]);
  const looks = [
    idle("h"),
    silent("h"),
    idle("h", { bootId: "2", lastShutdown: "orderly" }),
    silent("h"),
  ];
  for (const [i, reading] of looks.entries()) {
    clock.at += i === 3 ? 5 * MINUTE : SECOND;
    recorder.saw(reading, clock.at);
  }
  const timeline = Timeline.of(header, records);
  expect(timeline.latest).toMatchObject({ reboots: 1, crashes: 0 });
  expect(reportOf(timeline).unobserved).toBe(5 * MINUTE);
});
