import type { HostState } from "../../../host/index.js";
import { HASH_DIFFERS } from "../../../models/fleet/index.js";
import type { SlotName, SlotView } from "../../../models/update/index.js";
import { type Situation, when } from "./situation.js";

/** Values from this size on fill the messages between members. */
const LARGE_VALUE_BYTES = 100_000;

/** The situations that runs can reach, by name. */
export const SITUATIONS = {
  "raft-leader-change": when(
    "raft.became-leader",
    "another leader was elected",
    (_, { past, host }) => past.ledClusters.has(host?.cluster ?? ""),
  ),
  "raft-two-leaders": when(
    "raft.became-leader",
    "a leader was elected while an earlier one still believed to lead",
    (_, { past, host }) =>
      past.hosts.some(
        (other) => other !== host && other.member === "leads" && other.cluster === host?.cluster,
      ),
  ),
  "raft-split-vote": when(
    "raft.became-candidate",
    "two members campaigned in the same term",
    ({ term }, { past, host }) => past.campaigns.has(`${host?.cluster} ${term}`),
  ),
  "raft-conflicting-logs": when(
    "raft.conflict-found",
    "a follower replaced entries of its log by those of a new leader",
  ),
  "raft-snapshot-sent": when(
    "raft.snapshot-restored",
    "a follower that was too far behind restored a leader's snapshot",
  ),
  "raft-snapshot-lost": when(
    "raft.snapshot-reported",
    "a snapshot did not reach its follower",
    ({ succeeded }) => !succeeded,
  ),
  "raft-even-voters": when(
    "raft.became-leader",
    "a leader was elected while the number of voters was even",
    (_, { host }) => host !== undefined && host.voters % 2 === 0,
  ),
  "raft-change-at-election": when(
    "raft.became-leader",
    "a leader was elected whose log had a pending membership change",
    (_, { state }) => hasPendingChange(state),
  ),
  "raft-overlapping-changes": when(
    "raft.conf-change-refused",
    "a membership change was requested while another one was pending",
    ({ reason }) => reason.check === "pending",
  ),
  "raft-transfer": when("raft.timeout-now-received", "a leader handed its lead over"),
  "raft-read-without-leader": when(
    "raft.read-dropped-without-leader",
    "a linearizable read reached a member that knew no leader",
  ),
  "etcd-member-restarted": when(
    "raft.started",
    "a member restarted with what was on its disk",
    ({ term }) => term > 0,
  ),
  "etcd-lease-renewed": when(
    "client.returned",
    "a client renewed a lease",
    ({ response }) =>
      response.ok && response.result.op === "lease-keep-alive" && response.result.ttl > 0,
  ),
  "etcd-lease-expired": when(
    "client.returned",
    "a client missed the end of its lease",
    ({ response }) =>
      response.ok && response.result.op === "lease-keep-alive" && response.result.ttl <= 0,
  ),
  "etcd-watch-compacted": when(
    "client.watch-told",
    "a watch started at a revision that was compacted",
    ({ told }) => told.compactRevision > 0,
  ),
  "etcd-read-compacted": when(
    "client.returned",
    "a client read a revision that was compacted",
    ({ response }) => !response.ok && response.message.endsWith("has been compacted"),
  ),
  "etcd-large-value": when(
    "client.invoked",
    "a client wrote a large value",
    ({ request }) => request.op === "kv-put" && request.value.length >= LARGE_VALUE_BYTES,
  ),
  "etcd-learner-promoted": when("etcd.member-promoted", "a learner became a voter"),
  "etcd-full": when("client.unknown", "a member had no space left for a write", ({ message }) =>
    message.endsWith("space exceeded"),
  ),
  "etcd-healthy-change": when(
    "operator.action",
    "an operator changed the members of a cluster without any fault",
    (action, { past }) =>
      (action.do === "member-add" || action.do === "member-remove") &&
      past.activeFaults.size === 0 &&
      past.hosts.every(({ member }) => member !== "stopped"),
  ),
  "fleet-engine-changed": when(
    "fleet.engine-leader",
    "another engine took over the lead",
    ({ machine }, { past }) => past.engineLeader !== null && past.engineLeader !== machine,
  ),
  "fleet-unit-moved": when(
    "fleet.scheduled",
    "a unit was scheduled to another machine than before",
    ({ unit, machine }, { past }) =>
      past.machineOfUnit.has(unit) && past.machineOfUnit.get(unit) !== machine,
  ),
  "fleet-unit-replaced": when(
    "fleet.task",
    "the file of a running unit was replaced",
    ({ reason }) => reason === HASH_DIFFERS,
  ),
  "discovery-late-member": when(
    "discovery.failed",
    "a host came too late for its discovery token",
    ({ error }) => error === "full-cluster",
  ),
  "discovery-retried": when(
    "discovery.retrying",
    "a host had to retry because the discovery service didn't reply",
  ),
  "systemd-start-limit": when(
    "systemd.unit",
    "a unit was given up because it started too often",
    ({ result }) => result === "start-limit-hit",
  ),
  "systemd-killed": when(
    "systemd.unit",
    "a unit was killed because it didn't stop in time",
    ({ sub }) => sub === "stop-sigkill" || sub === "final-sigkill",
  ),
  "systemd-dependency-failed": when(
    "systemd.job",
    "a unit didn't start because a dependency failed",
    ({ result }) => result === "dependency",
  ),
  "systemd-cycle": when("systemd.cycle-broken", "an ordering cycle was broken"),
  "systemd-fails-along": when(
    "systemd.job",
    "a unit didn't start because one that it requires could not",
    ({ result }) => result === "dependency",
  ),
  "update-rolled-back": when(
    "update.slots",
    "a host returned to its old slot because the new one failed",
    ({ running, slots }) => prefersFailedSlot(slots, running),
  ),
  "update-interrupted": when(
    "host.down",
    "a host went down while it wrote its other slot",
    (_, { host }) => host?.isWriting === true,
  ),
  "update-installed": when(
    "update.status",
    "a host installed an update, and needs a reboot",
    ({ status }) => status === "UPDATED_NEED_REBOOT",
  ),
  "update-boot-cut-short": when(
    "host.down",
    "a host lost power while it booted",
    ({ reason }, { host }) => reason === "power-loss" && host?.isUp === false,
  ),
  "update-failed": when(
    "update.failed",
    "update_engine gave up an update",
    (_, { host }) => host?.hasFoundUpdate === true,
  ),
  "update-engine-restarted": when(
    "systemd.unit",
    "update_engine was restarted during an update",
    ({ unit, active }, { host }) =>
      unit === "update-engine.service" && active !== "active" && host?.isWriting === true,
  ),
  "rollout-grant-refused": when(
    "service.denied",
    "the policy refused a host that wanted to update",
  ),
  "rollout-refused-concurrent": when(
    "service.denied",
    "a host was refused because others were still updating",
    ({ reason }) => reason === "max-concurrent",
  ),
  "rollout-halted": when(
    "service.rollout",
    "safe mode stopped a rollout",
    ({ rollout }) => rollout === "disabled",
  ),
  "rollout-finished": when(
    "service.rollout",
    "all hosts had the version of a rollout",
    ({ rollout }) => rollout === "finished",
  ),
  "rollout-granted-again": when(
    "service.granted",
    "a host was granted the same version again after its update had failed",
    ({ host, version }, { past }) => past.grants.get(host) === version,
  ),
  "rollout-next-release-early": when(
    "service.channel",
    "a release was published while hosts installed the one before",
    (_, { past }) => past.hosts.some(({ isWriting }) => isWriting),
  ),
  "reboot-lock-contended": when(
    "lock.waiting",
    "a host had to wait for the reboot lock",
    ({ reason }) => reason !== "window" && reason !== "healthy" && !reason.startsWith("release: "),
  ),
  "reboot-lock-rollback": when(
    "host.up",
    "a host rolled back while it held the reboot lock",
    ({ version }, { host }) => host?.holdsRebootLock === true && host.version === version,
  ),
  "reboot-lock-release-failed": when(
    "lock.waiting",
    "a host could not release the reboot lock at once after its reboot",
    ({ reason }) => reason.startsWith("release: "),
  ),
  "reboot-lock-holder-lost": when(
    "host.down",
    "a host lost power while it held the reboot lock",
    ({ reason }, { host }) => reason === "power-loss" && host?.holdsRebootLock === true,
  ),
} as const satisfies Record<string, Situation>;

export type SituationName = keyof typeof SITUATIONS;

/** Whether the log of a host's member has a membership change that is not applied yet. */
function hasPendingChange(host: HostState | undefined): boolean {
  const log = host?.member?.run?.node.log;
  if (log === undefined) return false;
  return [...log.storage.entries, ...log.unstable.entries].some(
    ({ index, type }) => index > log.applied && type !== "EntryNormal",
  );
}

/** Whether a slot has a higher priority than the running one, but has spent its tries without success. */
function prefersFailedSlot(slots: readonly SlotView[], running: SlotName): boolean {
  const own = slots.find(({ name }) => name === running);
  if (own === undefined) return false;
  return slots.some(
    ({ priority, tries, successful }) => priority > own.priority && tries === 0 && !successful,
  );
}
