import { expect, test } from "vitest";
import { type LogRecord, MILLISECOND, SECOND } from "../../core/kernel/index.js";
import { drawFaultPlan } from "../faults/index.js";
import { scenarioOf } from "../scenario/testing.js";
import { Simulation } from "./index.js";

const NAMES = ["a", "b", "c"];
const urlOf = (name: string) => `http://10.0.0.${NAMES.indexOf(name) + 1}:2380`;

/** Three members. `a` leads, because its election timeout is half as long. `settings` are flags of a host's etcd. */
function run(
  seconds: number,
  rest: object,
  { seed = 1, settings = {} as Readonly<Record<string, object>> } = {},
) {
  const hosts = NAMES.map((name, index) => {
    const flags = Object.entries({
      name,
      "initial-advertise-peer-urls": urlOf(name),
      "initial-cluster": NAMES.map((each) => `${each}=${urlOf(each)}`).join(),
      "election-timeout": name === "a" ? 1000 : 2000,
      ...settings[name],
    }).map(([flag, value]) => `--${flag}=${value}`);
    const content = `[Service]\nExecStart=\nExecStart=/usr/bin/etcd2 ${flags.join(" ")}\n`;
    const dropIns = [{ name: "flags.conf", content }];
    const units = [{ name: "etcd2.service", command: "start", "drop-ins": dropIns }];
    const coreos = { etcd2: { name }, update: { "reboot-strategy": "off" }, units };
    const cloud_config = `#cloud-config\n${JSON.stringify({ coreos })}`;
    const address = `10.0.0.${index + 1}`;
    return { name, address, os: { version: "1000.0.0" }, boot: "100ms..150ms", cloud_config };
  });
  const scenario = scenarioOf(
    JSON.stringify({ orrery: 1, name: "members", duration: `${seconds}s`, hosts, ...rest }),
  );
  const records: LogRecord[] = [];
  const observer = { record: (record: LogRecord) => void records.push(record) };
  const simulation = new Simulation({
    scenario,
    seed,
    plan: drawFaultPlan(scenario, seed),
    observer,
  });
  simulation.advance(seconds * SECOND);
  const summary = simulation.finish(false);
  /** The facts of a kind from 8 s on, with their data. */
  const facts = (kind: string, from = 8 * SECOND): Record<string, unknown>[] =>
    records
      .filter((record) => record.kind === kind && record.at >= from)
      .map(({ at, host, data }) => ({ ...(data as object), at, host }));
  const elections = facts("etcd.role").filter(({ role }) => role === "leader");
  return { simulation, summary, facts, elections };
}

const systemctl = (at: string, verb: string, hosts: string) =>
  ({ at, do: "systemctl", verb, unit: "etcd2.service", hosts }) as const;

const TCP = { transport: "tcp" };

test("a leader that is stopped hands over within 300 ms, and every round of writes succeeds", () => {
  for (let seed = 1; seed <= 50; seed++) {
    const { summary, facts, elections } = run(
      10,
      {
        probe: { every: "100ms" },
        timeline: [systemctl(`${8000 + seed}ms`, "stop", "a")],
        // One failed round would make it 200 ms.
        expect: [{ outage: "..150ms", during: "7s..10s" }],
      },
      { seed },
    );
    const [handover] = facts("etcd.handover");
    expect(elections).toMatchObject([{ host: handover?.to }]);
    expect(elections[0]?.at).toBeLessThan((8000 + seed + 300) * MILLISECOND);
    expect(facts("etcd.stopped")).toMatchObject([{ host: "a", reason: "stopped" }]);
    expect(summary.verdict, `seed ${seed}`).toBe("held");
  }
});

test.each(["b", "c"])("a leader does not hand over to %s, which has just been stopped", (gone) => {
  const timeline = [systemctl("8s", "stop", gone), systemctl("8100ms", "stop", "a")];
  const { facts } = run(10, { timeline });
  expect(facts("etcd.handover")).toMatchObject([{ to: gone === "b" ? "c" : "b" }]);
});

test("a leader whose successor does not answer stops after its request timeout", () => {
  const cut = { at: "8s", do: "partition", between: [["a"], ["b", "c"]] };
  const { facts } = run(17, { timeline: [cut, systemctl("8100ms", "stop", "a")] });
  expect(facts("etcd.stopped")[0]?.at).toBeCloseTo(15.1 * SECOND, -5.5);
});

test("a leader of etcd 2.3 stops without a handover", () => {
  const { facts, elections } = run(20, {
    etcd: { version: "2.3" },
    timeline: [systemctl("8s", "stop", "a")],
  });
  expect(facts("etcd.stopped")).toMatchObject([{ at: 8 * SECOND, reason: "stopped" }]);
  expect(elections[0]?.at).toBeGreaterThan(8.9 * SECOND);
});

test("a founding member that has lost its data is refused at its start", () => {
  const plan = [{ at: "8s", for: "1s", kind: "crash", host: "a", lose_disk: true }];
  const { facts } = run(25, { faults: { plan } });
  expect(facts("etcd.started")).toEqual([]);
  expect(facts("etcd.stopped").at(-1)?.reason).toMatch(
    /^member \w{16} has already been bootstrapped$/,
  );
});

test.each([
  ["token", { "initial-cluster-token": "another" }],
  ["member list", { "initial-cluster": `a=${urlOf("a")},c=${urlOf("c")}` }],
])("a member with another %s follows no leader of the cluster", (_, c) => {
  const { facts, simulation } = run(10, {}, { settings: { c } });
  expect(facts("etcd.cluster-mismatch", 0).map(({ host }) => host)).toContain("c");
  expect(simulation.hosts.map(({ member }) => member?.run?.node.lead !== 0)).toEqual([
    true,
    true,
    false,
  ]);
});

test("the other members exit when one is restarted with force-new-cluster", () => {
  const content = "[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n";
  const edit = { at: "8s", do: "systemctl-edit", hosts: "c", unit: "etcd2.service", content };
  const { facts, elections } = run(15, { timeline: [edit, systemctl("9s", "restart", "c")] });
  const removed = facts("etcd.stopped").filter(({ reason }) =>
    /permanently removed/.test(`${reason}`),
  );
  expect(removed.map(({ host }) => host).sort()).toEqual(["a", "b"]);
  expect(elections.at(-1)?.host).toBe("c");
});

test("the probe counts writes that the quota refuses as an outage", () => {
  const quota = { "quota-backend-bytes": "500000" };
  const { summary } = run(
    12,
    {
      probe: { every: "250ms" },
      clients: [
        {
          group: "filler",
          count: 1,
          from: "7s",
          until: "8s",
          value_size: "200000B",
          mix: { put: 1 },
        },
      ],
      expect: [{ outage: "3s..", during: "7s..12s" }],
    },
    { settings: { a: quota, b: quota, c: quota } },
  );
  expect(summary.verdict).toBe("held");
});

test.each([
  ["3.4", 17, 18.1],
  ["3.6", 26, 27.5],
])(
  "over TCP, members of etcd %s that are cut off for 17 s meet again after %d s or so",
  (version, low, high) => {
    const plan = [{ at: "8s", for: "17s", kind: "partition", isolate: "c" }];
    const { facts, summary } = run(40, { network: TCP, etcd: { version }, faults: { plan } });
    const resumed = facts("network.resumed").find(({ host, to }) => host === "a" && to === "c");
    expect(resumed?.at).toBeGreaterThanOrEqual((8 + low) * SECOND);
    expect(resumed?.at).toBeLessThan((8 + high) * SECOND);
    expect(summary.verdict).toBe("held");
  },
);

test.each(["tcp", "packets"])(
  "over %s, reset connections end watches, and histories stay right",
  (transport) => {
    const { facts, summary, elections } = run(12, {
      network: { transport },
      clients: [
        { group: "writer", count: 2, from: "7s", until: "11s" },
        {
          group: "watcher",
          count: 1,
          members: ["a"],
          from: "7s",
          until: "11s",
          watch: { from: "list", lasts: "1m" },
        },
      ],
      faults: { plan: [{ at: "8s", for: "1500ms", kind: "reset-connections", host: "a" }] },
    });
    const ended = facts("client.watch-ended").map(({ at }) =>
      Math.floor(Number(at) / (10 * MILLISECOND)),
    );
    expect(ended.slice(0, 2)).toEqual([800, 900]);
    expect([summary.verdict, elections]).toEqual(["held", []]);
  },
);

test.each([
  [{ kind: "kill-process", unit: "etcd2.service" }, true],
  [{ kind: "crash" }, false],
])("over TCP, the leader notices %j of a follower at once: %s", (fault, notices) => {
  const plan = [{ at: "8s", for: "1s", host: "c", ...fault }];
  const { simulation } = run(9, { network: TCP, faults: { plan } });
  expect(simulation.hosts[0]?.member?.run?.connections.size).toBe(notices ? 1 : 2);
});
