import { HOUR, type Micros } from "../../../core/kernel/index.js";

/** Deliberate protocol bugs that a run can contain, with descriptions. */
export const BUGS = {
  "raft-vote-not-persisted":
    "a member sends its vote before the vote is on disk, so a crash loses it",
  "etcd-14370": "a write is acknowledged before it is on disk, so a crash loses it",
  "etcd-stale-read":
    "a linearizable read is answered from the member's own store, which may be stale",
} as const;

export type BugName = keyof typeof BUGS;

/**
 * Which behaviour of fleet is modelled: with its bugs (`faithful`), as documented, or with the bugs
 * fixed.
 */
export type FleetProfile = "faithful" | "documented" | "fixed";

/**
 * Named switches that make a cluster safer than the real one was. With all of them off a run shows
 * history, with one of them on a counterfactual.
 */
export interface Safeguards {
  /** The reboot lock is released only when the rebooted host's etcd member is healthy again. */
  readonly rebootHealthGate: boolean;
  /** The reboot lock is granted only if the cluster keeps its quorum without the host. */
  readonly quorumGate: boolean;
  /**
   * A new slot is marked good only if etcd is healthy and systemd never restarted it. Otherwise the
   * host returns to the old slot.
   */
  readonly markGoodGate: boolean;
  /** A dead member is removed before its replacement is added. */
  readonly removeBeforeAdd: boolean;
  /** etcd's `--pre-vote`. The default depends on `etcd.version`. */
  readonly preVote: boolean;
  /** Raft's CheckQuorum, for which etcd has no flag. The default depends on `etcd.version`. */
  readonly checkQuorum: boolean;
  readonly fleetProfile: FleetProfile;
  /** The update service is `orrery update-service`. Absent for Nebraska. */
  readonly updateProfile?: "fixed" | undefined;
  /** Maximum number of hosts that hold the reboot lock at once. */
  readonly maxReboots: number;
  /** fleet's `agent_ttl` on every host; 0 to use the scenario's `fleet.agent_ttl`. */
  readonly agentTtl: Micros;
}

/** Safeguards by their names in scenario files and flags, with descriptions. */
export const SAFEGUARDS = {
  reboot_health_gate: "a host releases the reboot lock only when its etcd member is healthy",
  quorum_gate: "a host gets the reboot lock only if a quorum remains without it",
  mark_good_gate:
    "a new slot is marked good only if the host's etcd is healthy and was never restarted",
  remove_before_add: "a dead member is removed before its replacement is added",
  pre_vote: "etcd's --pre-vote",
  check_quorum:
    "a leader without a quorum steps down, and followers of a live leader ignore vote requests",
  fleet_profile:
    "fleet with its bugs (faithful), as documented (documented) or with the bugs fixed (fixed)",
  update_profile: "the update service with its bugs (faithful) or with the bugs fixed (fixed)",
  max_reboots: "maximum number of hosts that hold the reboot lock at once",
  agent_ttl: "how long a machine can miss heartbeats before fleet moves its units",
} as const;

/**
 * The real system's behaviour. Its election settings depend on its version: see `electionDefaults`.
 */
export const NO_SAFEGUARDS: Omit<Safeguards, "preVote" | "checkQuorum"> = {
  rebootHealthGate: false,
  quorumGate: false,
  markGoodGate: false,
  removeBeforeAdd: false,
  fleetProfile: "faithful",
  maxReboots: 1,
  agentTtl: 0,
};

/**
 * Returns how members of this version elect. CheckQuorum is on since 3.0 (before, only with
 * `--experimental-v3demo`), PreVote by default since 3.5 (etcdserver/raft.go of these versions).
 */
export function electionDefaults(version: string): Pick<Safeguards, "preVote" | "checkQuorum"> {
  return { preVote: isAtLeast(version, 3, 5), checkQuorum: isAtLeast(version, 3, 0) };
}

/** Whether a version such as `3.4` or `3.4.23` is at least `major.minor`. */
export function isAtLeast(version: string, major: number, minor: number): boolean {
  const [first = 0, second = 0] = version.split(".").map(Number);
  return first > major || (first === major && second >= minor);
}

/** What a run does with the time in which etcd and fleet only send heartbeats. */
export const QUIET_TIMES = ["simulate", "skip", "audit"] as const;

export type QuietTimeMode = (typeof QUIET_TIMES)[number];

/** Longer scenarios should skip quiet time. */
export const WORTH_SLEEPING: Micros = HOUR;

/** Returns the lines with which a new scenario of this duration does so, each after a line break. */
export function quietTimeLines(duration: Micros): string {
  return duration > WORTH_SLEEPING
    ? "\nquiet_time: skip # etcd and fleet sleep while nothing happens"
    : "";
}
