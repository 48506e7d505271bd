import { expect, test } from "vitest";
import { HASH_DIFFERS } from "../../../models/fleet/index.js";
import { type SituationFact, SituationMonitor, type SituationName } from "./index.js";

/** A fact with only the fields that matter, and its host; null for a service. */
type Told = readonly [node: number | null, kind: SituationFact["kind"], fields?: object];

function reachedBy(facts: readonly Told[]): SituationName[] {
  const monitor = new SituationMonitor(Array.from({ length: 2 }));
  for (const [node, kind, fields] of facts)
    monitor.observe({ ...fields, kind } as SituationFact, node);
  return [...monitor.reached];
}

const leads = (node: number): Told => [node, "raft.became-leader"];
const joins = (node: number, cluster: string): Told => [node, "etcd.started", { cluster }];
const campaigns = (node: number, term: number): Told => [node, "raft.became-candidate", { term }];
const voters = (...ids: number[]): Told => [
  0,
  "raft.configuration-switched",
  { config: { voters: ids } },
];
const scheduled = (machine: string): Told => [0, "fleet.scheduled", { unit: "a", machine }];
const engine = (machine: string): Told => [0, "fleet.engine-leader", { machine }];
const status = (name: string): Told => [0, "update.status", { status: name }];
const granted = (version: string): Told => [null, "service.granted", { host: "a", version }];
const boots = (version: string): Told => [0, "host.up", { version }];
const waits = (reason: string): Told => [0, "lock.waiting", { reason }];
const slots = (tries: number): Told => {
  const old = { name: "USR-A", priority: 1, tries: 0, successful: true };
  const next = { name: "USR-B", priority: 2, tries, successful: false };
  return [0, "update.slots", { running: "USR-A", slots: [old, next] }];
};
const POWER_LOSS: Told = [0, "host.down", { reason: "power-loss" }];
const LOCKS: Told = [0, "lock.acquired"];
const ADDS: Told = [null, "operator.action", { do: "member-add" }];
const FAULT: Told = [null, "fault.begin", { id: 1 }];

/** A situation, facts that reach it, and similar facts that don't. */
const CASES: readonly (readonly [SituationName, readonly Told[], readonly Told[]])[] = [
  ["raft-leader-change", [leads(0), leads(1)], [joins(0, "a"), joins(1, "b"), leads(0), leads(1)]],
  ["raft-two-leaders", [leads(0), leads(1)], [leads(0), [0, "raft.became-follower"], leads(1)]],
  ["raft-two-leaders", [leads(0), leads(1)], [leads(0), POWER_LOSS, leads(1)]],
  ["raft-split-vote", [campaigns(0, 2), campaigns(1, 2)], [campaigns(0, 2), campaigns(1, 3)]],
  ["raft-even-voters", [voters(1, 2), leads(0)], [voters(1, 2, 3), leads(0)]],
  ["etcd-member-restarted", [[0, "raft.started", { term: 2 }]], [[0, "raft.started", { term: 0 }]]],
  ["etcd-healthy-change", [FAULT, [null, "fault.end", { id: 1 }], ADDS], [FAULT, ADDS]],
  ["fleet-engine-changed", [engine("a"), engine("b")], [engine("a"), engine("a")]],
  ["fleet-unit-moved", [scheduled("a"), scheduled("b")], [scheduled("a"), scheduled("a")]],
  ["fleet-unit-replaced", [[0, "fleet.task", { reason: HASH_DIFFERS }]], [[0, "fleet.task"]]],
  ["update-rolled-back", [slots(0)], [slots(1)]],
  [
    "update-interrupted",
    [status("FINALIZING"), POWER_LOSS],
    [status("FINALIZING"), status("IDLE"), POWER_LOSS],
  ],
  ["update-boot-cut-short", [POWER_LOSS], [boots("1"), POWER_LOSS]],
  ["rollout-granted-again", [granted("2"), granted("2")], [granted("2"), granted("3")]],
  [
    "reboot-lock-contended",
    [waits("semaphore is at 0")],
    [waits("window"), waits("release: timeout")],
  ],
  ["reboot-lock-rollback", [boots("1"), LOCKS, boots("1")], [boots("1"), LOCKS, boots("2")]],
  ["reboot-lock-holder-lost", [LOCKS, POWER_LOSS], [LOCKS, [0, "lock.released"], POWER_LOSS]],
];

test.each(CASES)("%s is told apart from a similar case", (name, reaching, similar) => {
  expect(reachedBy(reaching)).toContain(name);
  expect(reachedBy(similar)).not.toContain(name);
});
