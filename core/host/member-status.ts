import { type Micros, type NodeIndex, SECOND } from "../kernel/index.js";
import type { MemberStatus, MemberTrouble } from "../operate/status/index.js";
import type { HostState } from "./state.js";

/** What decides whether a member can serve a read, and lies outside its host. */
export interface Surroundings {
  readonly hosts: readonly HostState[];
  /** How long a message of etcd would take now; Infinity if it would not be processed. */
  linkDelay(from: NodeIndex, to: NodeIndex): Micros;
  /** The time that faults add to a sync. */
  syncDelay(node: NodeIndex): Micros;
}

/** A look at a real host waits so long for a linearizable read. */
const READ_TIMEOUT: Micros = SECOND;

const runOf = ({ member, etcd }: HostState) =>
  etcd?.serving === true ? (member?.run ?? null) : null;

/** Returns what a look would show of a host's member. Without `around`, it has no `trouble`. */
export function memberStatusOf(host: HostState, around?: Surroundings): MemberStatus | null {
  if (host.member === null) return null;
  const run = runOf(host);
  if (run === null) return { id: "", role: "down", term: 0, voters: null };
  const { role, lead, term, tracker } = run.node;
  const voters = tracker.config.incoming;
  const follows = voters.includes(run.id) ? "follower" : "learner";
  const { version, heartbeat, election } = host.config.etcd;
  const trouble = around && troubleOf(host, around);
  const alarms = new Set([...run.stores.alarms.values()].map(({ alarm }) => alarm.toUpperCase()));
  return {
    id: run.memberId.padStart(16, "0"),
    role: role === "leader" ? role : lead === 0 ? "no-leader" : follows,
    term,
    voters: voters.length,
    cluster: run.clusterId.padStart(16, "0"),
    version,
    heartbeat,
    election,
    ...(trouble !== undefined && { trouble }),
    ...(alarms.size > 0 && { alarms: [...alarms].sort() }),
  };
}

/**
 * Estimates a linearizable read, because a real one would change the run. The member asks its leader for the commit index,
 * the leader has a quorum confirm its leadership, and the member applies the entries up to that index (Raft thesis, 6.4).
 */
function troubleOf(host: HostState, around: Surroundings): MemberTrouble | undefined {
  const run = runOf(host);
  if (run === null || run.node.lead === 0 || run.node.isLearner) return undefined;
  const members = around.hosts.flatMap((other) => {
    const its = runOf(other);
    return its?.clusterId === run.clusterId ? { index: other.config.index, run: its } : [];
  });
  const leader = members.find((other) => other.run.id === run.node.lead);
  if (leader?.run.node.role !== "leader") return "no-read";
  const roundTrip = (index: NodeIndex): Micros =>
    index === leader.index
      ? 0
      : around.linkDelay(leader.index, index) + around.linkDelay(index, leader.index);
  const { tracker, log } = leader.run.node;
  const voters = tracker.config.incoming;
  const replies = members
    .filter((other) => voters.includes(other.run.id))
    .map(({ index }) => roundTrip(index))
    .sort((a, b) => a - b);
  const confirmation = replies[Math.floor(voters.length / 2)] ?? Infinity;
  const { index } = host.config;
  const lacksEntries = run.stores.applied.index < log.committed;
  const write = lacksEntries || run.saving !== null ? around.syncDelay(index) : 0;
  const needsSnapshot = tracker.progress.some(
    ({ id, state }) => id === run.id && state === "snapshot",
  );
  if (!needsSnapshot && roundTrip(index) + confirmation + write <= READ_TIMEOUT) return undefined;
  return lacksEntries ? "behind" : "no-read";
}
