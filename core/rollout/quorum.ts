import type { HostStatus } from "../status/index.js";
import { type Context, isOpen, isServing, look, standingOf, type Tracked } from "./state.js";

/** So many of the hosts that were updated last are watched, in case the release fails late. */
const WATCHED = 3;

/** Whether a host was told to reboot, and has not been found healthy since. */
export function isAway({ status, note, leftBoot, silence }: Tracked): boolean {
  if (status === null || silence !== null || leftBoot === status.bootId) return true;
  if (note === null || !isOpen(note)) return false;
  return (
    note.phase === "rebooting" || note.phase === "rebooting-back" || note.bootId !== status.bootId
  );
}

/**
 * Looks at the hosts whose state decides whether `host` may go. Returns true once all have answered a look that was sent
 * after the question came up. Those that can't be asked count as down.
 */
export function isSurveyed(context: Context, host: Tracked): boolean {
  const { state } = context;
  host.survey ??= state.looks + 1;
  const { survey } = host;
  const updated = state.hosts
    .filter((other) => other.note?.driver === state.config.driver)
    .filter((other) => standingOf(state, other) === "done")
    .sort((left, right) => right.phaseSince - left.phaseSince)
    .slice(0, WATCHED)
    .map(({ name }) => name);
  const missing = state.hosts.filter((other) => {
    if (other.lookNo >= survey) return false;
    if (other.name === host.name) return true;
    if (isAway(other) || other.pending === "install") return false;
    return other.status?.etcd != null || updated.includes(other.name);
  });
  for (const other of missing) if (other.pending === null) look(context, other);
  return missing.length === 0;
}

function isVoter(status: HostStatus | null): status is HostStatus {
  return status?.etcd != null && status.etcd.role !== "learner";
}

/**
 * Says why the quorum needs a host; "" if it doesn't. Members that are not in the list count as down. One that doesn't name
 * its cluster counts against every cluster.
 */
export function quorumProblem(
  hosts: readonly Tracked[],
  host: Tracked,
  isDown: (other: Tracked) => boolean,
): string {
  if (!isVoter(host.status)) return "";
  const own = host.status.etcd?.cluster;
  const members = hosts.filter(({ status }) => {
    const cluster = status?.etcd?.cluster;
    return isVoter(status) && (own === undefined || cluster === undefined || cluster === own);
  });
  const voters = Math.max(...members.map(({ status }) => status?.etcd?.voters ?? 0));
  if (voters === 0) {
    return ["the members of etcd are unknown", ...(host.status.unknown ?? [])].join("; ");
  }
  const down = members.filter(
    (other) =>
      other.name !== host.name && (isDown(other) || !isServing(other.status as HostStatus)),
  );
  const unlisted = Math.max(0, voters - members.length);
  const left = voters - unlisted - down.length - 1;
  const needed = Math.floor(voters / 2) + 1;
  if (left >= needed) return "";
  const reasons = [
    ...down.map(({ name }) => `${name} is down or updating`),
    ...(unlisted > 0 ? [`${unlisted} not among the hosts that answer`] : []),
  ];
  const sum = `etcd needs ${needed} of ${voters} members, and would have ${Math.max(0, left)}`;
  return reasons.length === 0 ? sum : `${sum} (${reasons.join(", ")})`;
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
