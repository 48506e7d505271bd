import { expect, test } from "vitest";
import { type LogHeader, SECOND } from "../../../kernel/index.js";
import { violationsIn } from "./index.js";

const HEADER: LogHeader = { orrery: 2, kind: "recording", origin: {} };

type Fact = readonly [seconds: number, host: string, kind: string, data: object];

function found(...facts: readonly Fact[]): string[] {
  const records = facts.map(([seconds, host, kind, data], seq) => ({
    seq,
    at: seconds * SECOND,
    host,
    kind,
    data,
    type: "fact" as const,
  }));
  return violationsIn(HEADER, records).map(({ invariant, hosts }) =>
    `${invariant} ${hosts}`.trim(),
  );
}

/** A key as `orrery observe` records it. */
const put = (seconds: number, key: string, value: unknown): Fact => [
  seconds,
  "",
  "observed.put",
  { key, value: typeof value === "string" ? value : JSON.stringify(value) },
];
const LOCK = "/coreos.com/updateengine/rebootlock/semaphore";
const state = (seconds: number, machine: string, activeState: string) =>
  put(seconds, `/_coreos.com/fleet/states/web.service/${machine}`, { activeState });

test("a recording of etcd shows a reboot lock with too many holders, but a lower maximum is no violation", () => {
  const two = { holders: ["a", "b"] };
  expect(found(put(1, LOCK, { ...two, max: 1 }))).toEqual(["reboot-lock-bound"]);
  expect(found(put(1, LOCK, { ...two, max: 2 }), put(2, LOCK, { ...two, max: 1 }))).toEqual([]);
});

test("a recording of etcd shows two copies of a unit, unless one ends within the handover", () => {
  const both = [
    put(0, "/_coreos.com/fleet/job/web.service/target", "a"),
    state(1, "a", "active"),
    state(2, "b", "active"),
  ];
  expect(found(...both, state(60, "a", "inactive"))).toEqual(["fleet-single-copy a,b"]);
  expect(found(...both, state(10, "a", "inactive"), state(60, "b", "inactive"))).toEqual([]);
});

test("two leaders of one term are a violation only within one cluster", () => {
  const leads = (host: string, cluster: string): Fact[] => [
    [1, host, "etcd.started", { member: host, cluster }],
    [1, host, "etcd.role", { role: "leader", term: 2 }],
  ];
  expect(found(...leads("a", "x"), ...leads("b", "x"))).toEqual(["raft-election-safety a,b"]);
  expect(found(...leads("a", "x"), ...leads("b", "y"))).toEqual([]);
});

test("facts without their fields violate nothing", () => {
  const kinds = [
    "etcd.role",
    "lock.semaphore",
    "update.slots",
    "host.down",
    "systemd.unit",
    "flannel.leased",
  ];
  expect(
    found(...kinds.flatMap((kind) => ["a", "b"].map((host): Fact => [1, host, kind, {}]))),
  ).toEqual([]);
});
