import { expect, test } from "vitest";
import type { LogRecord } from "../../../core/kernel/index.js";
import { fakeLog } from "../../testing/fake-log.js";
import { Timeline } from "../timeline/index.js";
import { leaderOutages, storyOf } from "./index.js";

type Line = readonly [ms: number, host: string, kind: string, data: object];

const HOSTS = ["a1", "a2", "a3"];

/** Three members, of which a1 leads, and then these facts. */
function recordsOf(...lines: readonly Line[]): LogRecord[] {
  const start = HOSTS.flatMap((host): Line[] => [
    [0, host, "host.up", { boot: 1, version: "1", slot: "A" }],
    [0, host, "etcd.started", { member: host, cluster: "c" }],
  ]);
  return [...start, role(1000, "a1", "leader", 2), ...lines].map(
    ([ms, host, kind, data], seq): LogRecord => ({
      seq,
      at: ms * 1000,
      host,
      type: "fact",
      kind,
      data,
      cause: null,
    }),
  );
}

const timelineOf = (...lines: readonly Line[]): Timeline =>
  Timeline.of(fakeLog({ hosts: 3 }).header, recordsOf(...lines));

const role = (ms: number, host: string, role: string, term: number): Line => [
  ms,
  host,
  "etcd.role",
  { role, term, lead: role === "leader" ? host : "" },
];

const STOP: Line = [
  5000,
  "",
  "operator.action",
  { do: "systemctl", verb: "stop", unit: "etcd2.service", hosts: ["a1"] },
];
const HANDOVER: Line = [5000, "a1", "etcd.handover", { to: "a2" }];

test("a handover is no time without a leader, unless it is slow", () => {
  const outages = (ms: number) =>
    leaderOutages(
      timelineOf(STOP, HANDOVER, role(5002, "a1", "follower", 3), role(ms, "a2", "leader", 3)),
    );
  expect(outages(5005)).toEqual([]);
  expect(outages(7000)).toEqual([{ from: 5_002_000, to: 7_000_000 }]);
});

test("polls that come late show no time without a leader, unless a member reported one", () => {
  const header = { orrery: 2, kind: "recording", origin: { program: "orrery rollout" } } as const;
  const stopped: Line = [5000, "a1", "etcd.stopped", { reason: "stopped" }];
  const outages = (...lines: readonly Line[]) =>
    leaderOutages(Timeline.of(header, recordsOf(stopped, ...lines, role(9000, "a2", "leader", 3))));
  expect(outages()).toEqual([]);
  expect(outages(role(6000, "a3", "follower", 2))).toEqual([{ from: 6_000_000, to: 9_000_000 }]);
  const restart: Line[] = [
    [5000, "a2", "etcd.stopped", { reason: "stopped" }],
    [8000, "a2", "etcd.started", { member: "a2", cluster: "c" }],
  ];
  expect(outages(...restart)).toEqual([{ from: 5_000_000, to: 9_000_000 }]);
});

test("a stop that waited in vain for a successor is still traced to the operator", () => {
  const { sentence, steps } = storyOf(
    timelineOf(
      STOP,
      HANDOVER,
      [12_000, "a1", "etcd.stopped", { reason: "stopped" }],
      role(14_000, "a2", "leader", 3),
    ),
  );
  expect(sentence).toBe(
    "etcd had no leader for 2.0 s, because etcd on the leader a1 was stopped by an operator",
  );
  expect(steps.map(({ text }) => text)).toContain(
    "a1 asked a2 to take over as leader before it stops",
  );
});

test("an outage that outlasts its partition is blamed on TCP's backoff", () => {
  const timeline = timelineOf(
    [5000, "", "operator.action", { do: "partition", from: ["a1"], to: ["a2", "a3"] }],
    [5000, "", "cluster.quorum", { is: "lost", cluster: "c" }],
    [22_000, "", "operator.action", { do: "heal" }],
    [31_000, "a1", "network.resumed", { to: "a2" }],
    [31_000, "", "cluster.quorum", { is: "held", cluster: "c" }],
  );
  expect(storyOf(timeline).sentence).toContain(
    "TCP's backoff kept the members apart for 9.0 s after that",
  );
});

test.each([
  [400_000, "unknown"],
  [600_000, "bad-configuration"],
])("with a latency of %i us and a timeout of 1 s, a lost leader has the cause %s", (low, kind) => {
  const { header } = fakeLog({ hosts: 3 });
  const scenario = { hosts: HOSTS, network: { default: { latency: { low, high: low } } } };
  const records = recordsOf(role(5000, "a1", "follower", 3), role(30_000, "a2", "leader", 9));
  expect(storyOf(Timeline.of({ ...header, origin: { scenario } }, records)).rootCause.kind).toBe(
    kind,
  );
});
