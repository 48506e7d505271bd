/** What the driver knows of a host, by the phases that index.ts draws. testing/invariants.ts asserts what holds in each. */

import type { Micros } from "../../kernel/index.js";
import type { MovedWorkload } from "../../models/kubernetes/index.js";
import type { HostStatus } from "../status/index.js";
import type { Gate, HookTime, RolloutConfig } from "./config.js";
import type {
  Claim,
  HostUpdateFailure,
  LateHealth,
  NodeLook,
  Note,
  Step,
  WaitReason,
} from "./events.js";

/** Steps are derived from `status` and `note`; the rest only paces them. */
export interface Tracked extends LastLook, Pace {
  readonly name: string;
  readonly claiming: Claiming;
  readonly update: Update;
  readonly trial: Probation;
  readonly soak: Soak;
  readonly checkup: Checkup;
  /** Its latest answer to the policy's `last`, with the time and the number of the look before. Absent until it is asked. */
  last?: { readonly isLast: boolean; readonly at: Micros; readonly lookNo: number };
  /** Absent unless the driver drains nodes. */
  readonly node?: TrackedNode;
}

/** In every phase: the host's last answers. They are kept while it is silent. */
interface LastLook {
  status: HostStatus | null;
  /** Whether that status has a newer release than the rollout's. */
  isAhead: boolean;
  claim: Claim | null;
  note: Note | null;
  /** Whether a change was sent since that look. */
  isChanged: boolean;
  /** Since when its member of etcd knows no leader; null if it does. */
  leaderlessSince: Micros | null;
  /** The result of the last checkup, with the number and the time of its look. An `outage` keeps it from serving its groups. */
  health: {
    readonly lookNo: number;
    readonly at: Micros;
    readonly symptom: Symptom | null;
    readonly outage: Symptom | null;
  } | null;
}

/** In every phase: what the driver waits for. A host has one request at a time. */
interface Pace {
  /** The request that awaits its reply. */
  pending: "look" | "check" | "last" | "hook" | "claim" | "release" | "node" | Step["kind"] | null;
  /** When to look again. Nothing is decided about the host until then. */
  dueAt: Micros | null;
  /** Number and time of the last look that was sent, and the number of the last one that ended. */
  askedNo: number;
  askedAt: Micros;
  lookNo: number;
  /** Null unless the host asks whether it may go. */
  survey: Survey | null;
  waiting: { readonly reason: WaitReason; readonly detail: string } | null;
  /** Since when it doesn't answer, why, and what it waited for until then. */
  silence: {
    readonly since: Micros;
    readonly error: string;
    readonly isLoginError: boolean;
    readonly waited: Pace["waiting"];
  } | null;
}

/** Until the driver holds the host's claim. It sends no step and no hook before that. */
interface Claiming {
  /** Since when the claim on the host is the same. */
  unchangedSince: Micros;
  /** Since when a way back asks for the claim in vain. */
  askedSince?: Micros;
  /** How often another driver's claim was seen to change. */
  beats: number;
}

/** From the first step until the note is closed, on the way there or back. */
interface Update {
  /** Since when the boot and the phase of the note are unchanged. */
  phaseSince: Micros;
  /** When this driver sent the last installation or reboot. */
  stepAt: Micros | null;
  /** Since when a step is awaited, or gets no result. */
  stuckSince: Micros | null;
  /** The cluster could spare the host, so it is being taken out of service. */
  isCleared: boolean;
  hooks: HookProgress | null;
  /** What was installed when this driver sent the command of a patch. Absent once the changes are reported. */
  packagesBefore?: readonly string[];
  /** A boot that this driver has told to end. */
  leftBoot: string;
  /** A pause has begun to disarm it. That is finished even after a resume, because its drain is void. */
  isWithdrawn?: true;
  /** A failure that the note may not have yet. */
  failure: HostUpdateFailure | null;
  /** The failure as the guard unit noted it, if `failure` explains that one. */
  guardFailure?: HostUpdateFailure;
  /** Whether the way back failed too, so that no step is left. */
  isAbandoned: boolean;
}

/** The part of the update between the boot of the release and its confirmation. Both times are null outside it. */
interface Probation {
  healthySince: Micros | null;
  /** Since when nothing could be learned of its health. */
  unjudgedSince: Micros | null;
  /** Since when a service of its baseline has failed for good. */
  brokenSince?: Micros;
  /** The boots that were seen in the present phase. */
  boots: number;
}

/** Once the host is done. It is healthy, `unhealthy`, or has a `lateFailure`, which is final for this driver. */
interface Soak {
  /** Since when it has run without trouble: its boot, by its uptime, or the last trouble that its gates showed. */
  since: Micros;
  /** The result of its first checkup that said anything about it. */
  wasHealthy: boolean | null;
  /** `since`: when that was first its own fault. */
  unhealthy: { readonly detail: string; readonly since: Micros | null } | null;
  /** When it last had trouble from which it recovered. */
  flappedAt: Micros | null;
  lateFailure: HostUpdateFailure | null;
  /** Present if the host could not store that failure. The failure's detail tells the operator so. */
  isFailureUnstored?: true;
  /** This driver's last verdict, for the next driver. No tries are left once the host has stored it, or cannot. */
  judged?: { readonly verdict: LateHealth; triesLeft: number; sentAtLook: number };
}

/** In every phase: the round of gates that follows a look. It ends at the first gate that doesn't pass. */
interface Checkup {
  /** Whether the gates follow the look at once, and its node the gates. Otherwise they are asked when a step needs them. */
  isRunning: boolean;
  /** How many gates were checked since the last look, and the first that did not pass. */
  checked: number;
  problem: Symptom | null;
  /** How often the gate that is being asked was repeated. Absent until the first time. */
  repeats?: number;
  /** By gate, the number of restarts of its unit in this boot, as of the last check. */
  restarts: number[];
}

/** How many commands of a list have succeeded, and whether the next one has failed. */
interface HookProgress {
  readonly when: HookTime;
  done: number;
  hasFailed: boolean;
  /** How long the host had been stuck when the running command was sent. That clock stands meanwhile. */
  stuckFor?: Micros;
  /** Follows `before`: the gates that are still to be asked, and the keys of those that failed. */
  probe?: { readonly left: Gate[]; readonly failed: string[]; isAsking: boolean };
  /** `after` runs although a spoiled gate fails, to see whether that ends it. `since`: when the commands had run. */
  suspect?: { readonly detail: string; since: Micros | null };
}

/** Why a host is not healthy. */
export interface Symptom {
  readonly detail: string;
  /** False if the cause may be elsewhere, as for a member without a leader. */
  readonly isOwn: boolean;
  /** A gate could not be asked. */
  readonly isUnknown?: true;
  /** systemd has given a service up, so waiting will not help. */
  readonly isFinal?: true;
  /** The gate already failed between `before` and the reboot. */
  readonly isSpoiled?: true;
}

/** The question whether the cluster is well. It is answered by looks from the number `from` on. */
export interface Survey {
  readonly from: number;
  readonly since: Micros;
  /** The hosts that need a checkup. */
  readonly examined: readonly string[];
  /** As `from`, for the members of etcd. It is set when the checkups are over. */
  membersFrom: number | null;
}

/** What the driver knows of a host's node. */
interface TrackedNode {
  /** Null unless it is fresh. */
  sight: NodeLook | null;
  /** Whether the last look asked for the pods. If not, the node may have some that `sight` lacks. */
  withPods?: boolean;
  /** `pods`: the uids of those that have to leave; null until they are listed under the cordon. */
  drain: {
    readonly since: Micros;
    pods: string[] | null;
    obstacle: string;
    isOver: boolean;
    /** See `awaitedVolumes`. */
    emptiedAt?: Micros;
    /** Those that were ready at its last look. Absent if the node has none. */
    residents?: readonly string[];
  } | null;
  /** Why its drain has timed out, if the host is to be left out. */
  gaveUp: string | null;
  /** The node's name, and the nodes that counted as away, at the last forecast. */
  name?: string;
  askedWith?: readonly string[];
  /** Since when forecasts hold the host, when the last one did, and which other nodes it drained too. */
  hold?: { readonly since: Micros; readonly at: Micros; readonly beside: readonly string[] };
  /** A forecast allows the cordon. Any wait outdates that. */
  mayCordon?: true;
  /** What its drain has moved, until a later cordon has found that whole. */
  moved?: readonly MovedWorkload[];
}

export function track(name: string, { drain }: RolloutConfig): Tracked {
  return {
    name,
    status: null,
    isAhead: false,
    claim: null,
    note: null,
    isChanged: false,
    leaderlessSince: null,
    health: null,
    pending: null,
    dueAt: null,
    askedNo: 0,
    askedAt: 0,
    lookNo: 0,
    survey: null,
    waiting: null,
    silence: null,
    claiming: { unchangedSince: 0, beats: 0 },
    update: {
      phaseSince: 0,
      stepAt: null,
      stuckSince: null,
      isCleared: false,
      hooks: null,
      leftBoot: "",
      failure: null,
      isAbandoned: false,
    },
    trial: { healthySince: null, unjudgedSince: null, boots: 0 },
    soak: { since: 0, wasHealthy: null, unhealthy: null, flappedAt: null, lateFailure: null },
    checkup: { isRunning: false, checked: 0, problem: null, restarts: [] },
    ...(drain && { node: { sight: null, drain: null, gaveUp: null } }),
  };
}
