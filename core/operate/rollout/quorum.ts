import { type Micros, SECOND } from "../../kernel/index.js";
import { quorumOf } from "../../rules/policy/index.js";
import {
  describeUnread,
  type HostStatus,
  type MemberStatus,
  type MemberTrouble,
} from "../status/index.js";
import { alarmText } from "./health.js";
import { type Context, isOpen, isServing } from "./state.js";
import type { Tracked } from "./tracked.js";

/** An election that has not ended after so long won't. */
const ELECTION: Micros = 10 * SECOND;

const USELESS: Partial<Record<MemberStatus["role"] | MemberTrouble, string>> = {
  behind: "is behind",
  "no-read": "fails a linearizable read",
  unknown: "cannot be asked",
};

/** Whether a host was told to reboot or to patch itself, and has not been found healthy since. */
export function isAway({ status, note, update, silence }: Tracked): boolean {
  if (status === null || silence !== null || update.leftBoot === status.bootId) return true;
  if (note === null || !isOpen(note)) return false;
  const hasSentStep = (update.stepAt ?? -1) >= update.phaseSince;
  if (note.patch !== undefined && (note.phase !== "prepared" || hasSentStep)) return true;
  return (
    note.phase === "rebooting" || note.phase === "rebooting-back" || note.bootId !== status.bootId
  );
}

function isVoter(status: HostStatus | null): status is HostStatus {
  return status?.etcd != null && status.etcd.role !== "learner";
}

/** The voters of a host's cluster. One that doesn't name its cluster counts against every cluster. */
export function peersOf(hosts: readonly Tracked[], host: Tracked): Tracked[] {
  const own = host.status?.etcd?.cluster;
  return hosts.filter(({ status }) => {
    const cluster = status?.etcd?.cluster;
    return isVoter(status) && (own === undefined || cluster === undefined || cluster === own);
  });
}

/** Names an alarm of a host's cluster; "" if it has none. */
export function alarmProblem(hosts: readonly Tracked[], host: Tracked): string {
  if (host.status?.etcd == null) return "";
  const alarms = peersOf(hosts, host)
    .filter(({ silence }) => silence === null)
    .flatMap(({ status }) => status?.etcd?.alarms ?? []);
  return alarms.length === 0 ? "" : alarmText([...new Set(alarms)].sort());
}

/** Whether a host's member gives the quorum nothing: it is down, or its cluster has had no leader for long. */
export function isLost({ state, now }: Context, host: Tracked): boolean {
  if (host.status?.etcd?.role === "down") return true;
  if (host.leaderlessSince === null) return false;
  const peers = peersOf(state.hosts, host).filter(({ silence }) => silence === null);
  if (peers.some(({ status }) => status?.etcd?.role === "leader")) return false;
  return now - Math.max(host.leaderlessSince, ...peers.map(({ soak }) => soak.since)) >= ELECTION;
}

/**
 * Says why the quorum needs a host; "" if it doesn't. Members that are not in the list count as down.
 */
export function quorumProblem(
  hosts: readonly Tracked[],
  host: Tracked,
  isDown: (other: Tracked) => boolean,
): string {
  if (!isVoter(host.status)) return "";
  const members = peersOf(hosts, host);
  const voters = Math.max(...members.map(({ status }) => status?.etcd?.voters ?? 0));
  if (voters === 0 || host.status.etcd?.role === "unknown") {
    return ["the members of etcd are unknown", ...describeUnread(host.status)].join("; ");
  }
  const down = members.filter(
    (other) =>
      other.name !== host.name && (isDown(other) || !isServing(other.status as HostStatus)),
  );
  const unlisted = Math.max(0, voters - members.length);
  const left = voters - unlisted - down.length - 1;
  const needed = quorumOf(voters);
  if (left >= needed) return "";
  const reasons = [
    ...down.map(({ name, status }) => {
      const { trouble, role } = status?.etcd ?? {};
      return `${name} ${USELESS[trouble ?? role ?? "down"] ?? "is down or updating"}`;
    }),
    ...(unlisted > 0 ? [`${unlisted} not among the hosts that answer`] : []),
  ];
  const sum = `etcd needs ${needed} of ${voters} members, and would have ${Math.max(0, left)}`;
  return reasons.length === 0 ? sum : `${sum} (${reasons.join(", ")})`;
}

/** The member to which a leader hands over before its reboot, because not every etcd does that when it stops. */
export function successorOf(hosts: readonly Tracked[], host: Tracked): { successor?: string } {
  if (host.status?.etcd?.role !== "leader") return {};
  const peer = peersOf(hosts, host).find(
    (other) => other.name !== host.name && !isAway(other) && isServing(other.status as HostStatus),
  );
  const successor = peer?.status?.etcd?.id;
  return successor ? { successor } : {};
}

/** While a leader is away, looks at the other members until one of them leads. Otherwise the log would show no leader. */
export function followLeader({ state, now }: Context): void {
  const members = state.hosts.filter(({ status }) => isVoter(status));
  const leaders = members.filter(({ status }) => status?.etcd?.role === "leader");
  if (!leaders.every(isAway) || !members.some((host) => isOpen(host.note) && isAway(host))) return;
  for (const host of members) {
    if (host.pending === null) host.dueAt ??= now + state.config.policy.poll;
  }
}
