import type { Micros, TimerEffect, TimerFired } from "../../kernel/index.js";
import type { MovedWorkload, Outlook } from "../../models/kubernetes/index.js";
import type { Baseline, HostReading, NodeReading } from "../status/index.js";
import type { Gate, Hook, HookTime } from "./config.js";
import type { Resident } from "./residents.js";

/**
 * Says which driver may change a host. A driver that is alive raises `beat`. Another one takes over if it has seen no
 * new beat for `expires`, so no clocks are compared.
 */
export interface Claim {
  readonly driver: string;
  readonly beat: number;
  readonly expires: Micros;
  /** Present if the driver patches hosts: the `rolloutAt` of its notes. Such a claim shows that this rollout has not ended. */
  readonly rolloutAt?: Micros;
}

/** Why a release failed on a host. */
export type FailureCause =
  | "install-failed"
  | "install-interrupted"
  | "wrong-version"
  | "fell-back"
  | "unhealthy"
  | "step-failed"
  /** The host was done, and is not healthy any more. A note has this as its `verdict`. */
  | "failed-late"
  /** An operator has asked for the old slot. */
  | "taken-back";

export interface HostUpdateFailure {
  readonly cause: FailureCause;
  readonly detail: string;
}

/** What a driver last saw of a host that was done and then had trouble. */
export type LateHealth =
  /** `unhealthy`: not yet for long enough to have failed. */
  | { readonly state: "unhealthy" | "failed"; readonly detail: string }
  /** Its soak time counts from `at`: UTC in µs since 1970. */
  | { readonly state: "recovered"; readonly at: Micros };

/**
 * How far the last update of a host got. The host stores it outside its slots, and only the controller reads it. It is
 * all that the next driver needs.
 */
export interface Note {
  readonly phase:
    | "prepared"
    | "installing"
    | "installed"
    | "rebooting"
    | "confirmed"
    | "returning"
    | "rebooting-back"
    | "failed";
  readonly version: string;
  /** The slot that was good before; "" on a host without slots. */
  readonly from: string;
  /** Present if the update patches the host in place: the hash of the command. */
  readonly patch?: string;
  /** The host is patched, but was not to reboot then. */
  readonly owesReboot?: true;
  /** What the host ran before the update. Absent if it didn't say. */
  readonly baseline?: Baseline;
  /** The parts of that which were down after the policy's `before`. It counts only with `isOut`. */
  readonly stopped?: readonly string[];
  /** The release that a plain reboot must boot again. Present if no slot was armed, and the host can fall back. */
  readonly staysOn?: string;
  /** What `--back` needs after a plain reboot. It is apart from `from`, which would make a failed reboot roll back. */
  readonly lastUpdate?: Pick<Note, "phase" | "version" | "from" | "hostAt">;
  /** The boot in which the phase began. */
  readonly bootId: string;
  readonly driver: string;
  /** Whether the host had a member of etcd. */
  readonly isMember: boolean;
  /** The `installError` that the host showed before. */
  readonly oldError: string;
  /** When the rollout and this host's update began: UTC in µs since 1970. */
  readonly rolloutAt: Micros;
  readonly hostAt: Micros;
  readonly failure: HostUpdateFailure | null;
  /** Other releases that have failed on the host, the latest first. Absent if there is none. */
  readonly earlier?: readonly (HostUpdateFailure & { readonly version: string })[];
  /** The node that the rollout has cordoned, or is about to. Absent if it was cordoned before. */
  readonly cordoned?: string;
  /** The residents of its node that were ready before the reboot. Absent if there were none, and once it is confirmed. */
  readonly residents?: readonly string[];
  /** Present if the policy's `before` commands may have run, and its `after` commands have not. */
  readonly isOut?: true;
  /** Hashes of the gates that failed between `before` and the reboot. It counts only with `isOut`. */
  readonly spoiled?: readonly string[];
  /** The update has ended without `after`, because the host was not healthy. Its next update owes them. */
  readonly isLeftOut?: true;
  /** Only in the phase `confirmed`. Absent if the host has had no trouble. */
  readonly verdict?: LateHealth;
}

/** One look at a host. Claim and note are null if it has none or doesn't answer. */
export interface HostLook {
  readonly reading: HostReading;
  readonly claim: Claim | null;
  readonly note: Note | null;
}

/** A host that has the guard unit goes back to `slot` unless the boot of its new slot is confirmed `within` that time. */
export interface Guard {
  readonly slot: string;
  readonly within: Micros;
}

/** A change of a host. Each can be repeated. */
export type Step =
  /** Writes a slot that isn't booted and makes it the next. `slot` is "" if the host adds a deployment. */
  | {
      readonly kind: "install";
      readonly version: string;
      readonly slot: string;
      readonly guard?: Guard;
      /** In place of a release: patches the running system. It is never killed, because that could leave packages half installed. */
      readonly command?: string;
    }
  /** `successor`: the ID of the member that should lead etcd, if this host does. */
  | { readonly kind: "reboot"; readonly guard?: Guard; readonly successor?: string }
  /** Marks the booted slot good. */
  | { readonly kind: "mark-good"; readonly slot: string }
  /** Makes `slot` good and the next, and the other one bad if it is booted or armed. It doesn't reboot. */
  | { readonly kind: "go-back"; readonly slot: string }
  /** Only writes the note. */
  | { readonly kind: "note" };

/**
 * Effect: as one operation that excludes other changes and claims, the host
 *
 * 1. replies `fenced` unless `driver` has the claim, and `stale` unless its boot id is `bootId`,
 * 2. stores the note `before`, carries out the step, and stores `after` if that succeeded. Null removes the note.
 */
export interface Change {
  readonly kind: "change";
  readonly host: string;
  readonly driver: string;
  readonly bootId: string;
  readonly step: Step;
  readonly before: Note | null;
  readonly after: Note | null;
}

/** All effects on hosts but `renew` get exactly one reply, if need be after a timeout. */
export type HostEffect =
  /** Reply: `looked`. */
  | { readonly kind: "look"; readonly host: string }
  /** Reply: `checked`. */
  | {
      readonly kind: "check";
      readonly host: string;
      readonly gate: Gate;
      /** How long to wait before the gate is asked. */
      readonly delay?: Micros;
    }
  /** Reply: `hooked`. A command on the host runs only if `driver` has its claim. */
  | {
      readonly kind: "hook";
      readonly host: string;
      readonly driver: string;
      readonly version: string;
      readonly when: HookTime;
      readonly hook: Hook;
    }
  /** Stores `claim` if the host's claim equals `replaces` and no change runs; otherwise `stale`. Reply: `changed`. */
  | {
      readonly kind: "claim";
      readonly host: string;
      readonly claim: Claim;
      readonly replaces: Claim | null;
    }
  /** Stores `claim` if its driver has the claim, also while a change runs. */
  | { readonly kind: "renew"; readonly host: string; readonly claim: Claim }
  /** Removes the claim if `driver` has it. Reply: `changed`. */
  | { readonly kind: "release"; readonly host: string; readonly driver: string }
  /** Reply: `changed`. */
  | Change;

/** A pod that has to leave a node before its reboot. */
export interface NodePod {
  /** `namespace/name` */
  readonly name: string;
  readonly uid: string;
  readonly isTerminating: boolean;
  /** Why the policy doesn't let it be evicted, as a sentence with its name; "" if it does. */
  readonly obstacle: string;
}

/** One look at the node of a host. */
export interface NodeLook extends NodeReading {
  readonly pods: readonly NodePod[];
  /** Present in a look with pods, if the node has any. Logs up to 0.4.0 lack them. */
  readonly residents?: readonly Resident[];
  /** Present if an emptied node still uses volumes of pods that have left. */
  readonly volumes?: readonly string[];
  /** Present if a forecast was asked for, and the host has a node. */
  readonly outlook?: Outlook;
  /** Present if the request has `moved`: a clause for each of those that is short. */
  readonly short?: readonly string[];
}

/** The reply to `look` is `node-looked`, and `node-changed` to the others. Each can be repeated. */
export type NodeRequest =
  | {
      readonly kind: "look";
      readonly withPods: boolean;
      /** Residents that the reply also lists if their pods are missing. */
      readonly expected?: readonly string[];
      /** Also forecasts its drain, while these other nodes are away. With `isDrained`, only its reboot. */
      readonly forecast?: {
        readonly away: readonly string[];
        readonly isDrained?: true;
        /** The cordon waits while one of these is short. */
        readonly moved?: readonly MovedWorkload[];
      };
      /** Counts the ready pods of these, in place of a forecast. */
      readonly moved?: readonly MovedWorkload[];
    }
  | { readonly kind: "cordon" | "uncordon"; readonly node: string }
  /** Asks the eviction API once for each pod. */
  | { readonly kind: "evict"; readonly node: string; readonly pods: readonly NodePod[] };

/** A request to the API of Kubernetes about the node of a host. Only a driver with a `drain` policy sends them. */
export interface NodeEffect {
  readonly kind: "node";
  readonly host: string;
  readonly machineId: string;
  readonly bootId: string;
  readonly request: NodeRequest;
}

export interface NodeChanged {
  readonly kind: "node-changed";
  readonly host: string;
  readonly node: string;
  readonly request: Exclude<NodeRequest["kind"], "look">;
  /** "" if the API has answered. */
  readonly error: string;
  readonly evicted: readonly string[];
  /** For each pod that stays, a sentence with its name and its budget. */
  readonly refusals: readonly string[];
}

export type NodeReply = Extract<RolloutStimulus, { kind: "node-looked" | "node-changed" }>;

export type RolloutEffect = HostEffect | NodeEffect | TimerEffect;

/**
 * `stale`: nothing was done, because the host has rebooted or another change runs. `unknown`: there was no reply, so the
 * change may have happened.
 */
export type ChangeResult = "ok" | "failed" | "fenced" | "stale" | "unknown";

/**
 * What an operator asks for. As after `stop`, a pause and an abort begin no further host, disarm those that have not
 * rebooted, and finish the others. In a pause the driver keeps its claims, and the time of the waves stands still.
 */
export interface Steer {
  readonly action: "pause" | "resume" | "abort";
  readonly author: string;
}

export interface GateResult {
  /** "" if the gate passed. */
  readonly problem: string;
  /** The gate could not be asked, so `problem` says nothing about the host. */
  readonly isUnknown?: true;
  /** The gate failed because it ran out of time. */
  readonly isTimedOut?: true;
  /** How often systemd has restarted the unit of the gate, and how long ago it last did. Absent if never. */
  readonly restarts?: { readonly count: number; readonly ago: Micros };
  /** How long ago the unit of the gate last started. `restarts` leaves out a start by hand. */
  readonly startedAgo?: Micros;
}

/** `from` is "" for a new package, and `to` for one that was removed. Several versions, as of a kernel, are joined by commas. */
export interface PackageChange {
  readonly name: string;
  readonly from: string;
  readonly to: string;
}

/** The last lines of a unit for which the update of a host has failed. */
interface Journal {
  readonly host: string;
  readonly unit: string;
  readonly lines: readonly string[];
}

export type RolloutStimulus =
  | { readonly kind: "start" }
  /** Begin no further host, finish those that have rebooted, and end. */
  | { readonly kind: "stop" }
  | ({ readonly kind: "steer" } & Steer)
  | ({ readonly kind: "looked" } & HostLook)
  /** It is only passed on as a fact, also after the end. */
  | ({ readonly kind: "journal" } & Journal)
  | ({ readonly kind: "checked"; readonly host: string } & GateResult)
  | {
      readonly kind: "hooked";
      readonly host: string;
      readonly result: ChangeResult;
      readonly error: string;
    }
  | {
      readonly kind: "changed";
      readonly host: string;
      readonly result: ChangeResult;
      readonly error: string;
    }
  | { readonly kind: "node-looked"; readonly host: string; readonly sight: NodeLook }
  | NodeChanged
  | TimerFired;

/** `refused`: the driver didn't begin, or another driver has the hosts. */
export type RolloutOutcome = "done" | "halted" | "stopped" | "refused";

/** Why a rollout ended before it was done. */
export type EndCause =
  | FailureCause
  | "silent"
  | "blocked"
  | "interrupted"
  | "aborted"
  | "no-wave"
  | "unreachable"
  | "unsupported"
  | "agent"
  | "quorum"
  | "differs"
  | "other-driver"
  | "cordoned"
  | "newer"
  | "no-kept-slot"
  | "hook";

export type WaitReason =
  | "answer"
  | "install"
  | "reboot"
  | "health"
  | "quorum"
  | "others"
  | "group"
  | "done-host"
  | "hook"
  | "inhibitor"
  | "wave"
  | "soak"
  | "period"
  | "window"
  | "driver"
  | "drain"
  | "node";

/** A host that a way back has not returned, and why. */
export type Stranded = { readonly host: string; readonly detail: string };

/** The last fact of a driver. `cause` is null if it is done; `host` is "" if the cause is no single host. */
export interface RolloutEnded {
  readonly kind: "rollout.ended";
  readonly outcome: RolloutOutcome;
  readonly cause: EndCause | null;
  readonly host: string;
  readonly detail: string;
  readonly version: string;
  /** Hosts that are done, also those that were before, and all that were to be updated. */
  readonly done: number;
  readonly hosts: number;
  readonly back?: true;
  readonly patches?: true;
  /** Absent if there is none. */
  readonly stranded?: readonly Stranded[];
  /** Hosts that were left out because they did not answer. Absent if there is none. */
  readonly unreachable?: readonly string[];
  /** Failed probes whose gate passed when it was asked again. Absent if there is none. */
  readonly repeatedProbes?: number;
}

interface OfHost {
  readonly host: string;
  readonly version: string;
  readonly slot: string;
}

/** `took` is null if another driver began what was timed. */
export type RolloutFact =
  | {
      readonly kind: "rollout.started";
      readonly driver: string;
      readonly version: string;
      readonly hosts: readonly string[];
      /** Present if it takes `version` back. */
      readonly back?: true;
      readonly patches?: true;
    }
  | { readonly kind: "rollout.took-over"; readonly driver: string }
  | ({ readonly kind: "rollout.steered"; readonly version: string } & Steer)
  | ({ readonly kind: "rollout.step"; readonly step: Step["kind"] } & OfHost)
  | ({ readonly kind: "rollout.installed"; readonly took: Micros | null } & OfHost)
  /** What the command of a patch has changed. `untried`: the names of those that earlier hosts have only in other versions. */
  | {
      readonly kind: "rollout.packages";
      readonly host: string;
      readonly changes: readonly PackageChange[];
      readonly untried: readonly string[];
    }
  | ({ readonly kind: "rollout.journal" } & Journal)
  /** `took`: from the reboot to the first answer of the new boot. */
  | ({ readonly kind: "rollout.booted"; readonly took: Micros | null } & OfHost)
  /** `took`: from that answer until the gates began to pass. */
  | ({ readonly kind: "rollout.updated"; readonly took: Micros | null } & OfHost)
  | ({
      readonly kind: "rollout.failed";
      readonly host: string;
      readonly version: string;
    } & HostUpdateFailure)
  /** After a failure, the host runs its old slot. */
  | ({ readonly kind: "rollout.returned" } & OfHost)
  | {
      readonly kind: "rollout.waiting";
      readonly host: string;
      readonly reason: WaitReason;
      readonly detail: string;
      /** How long, if the policy says so; otherwise 0. `host` is "" if the next host waits, whichever it is. */
      readonly delay: Micros;
    }
  | {
      readonly kind: "rollout.node";
      readonly host: string;
      readonly node: string;
      /** `doubted`, `cordoned`, `evicted`, `drained`, `timed-out` or `uncordoned` */
      readonly step: string;
      /** "" unless it was evicted. */
      readonly pod: string;
      /** With `doubted`: the forecast despite which the node is cordoned. */
      readonly detail?: string;
    }
  /** The driver runs a command of the policy's `before`, `booted` or `after`. */
  | {
      readonly kind: "rollout.hook";
      readonly host: string;
      readonly when: HookTime;
      readonly command: string;
    }
  | RolloutEnded;
