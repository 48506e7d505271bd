import type { Micros } from "../kernel/index.js";

/** A root slot, with its attributes for the boot loader. */
export interface SlotView {
  readonly name: string;
  readonly version: string;
  readonly priority: number;
  readonly tries: number;
  readonly successful: boolean;
  /** False while an update is written to it. */
  readonly complete: boolean;
}

export type EtcdRole = "follower" | "pre-candidate" | "candidate" | "leader" | "learner" | "";

export interface EtcdView {
  readonly running: boolean;
  readonly role: EtcdRole;
  readonly term: number;
  /** The leader that this member knows; "" for none. */
  readonly lead: string;
  /** Commit index at the last checkpoint. Facts do not contain it. */
  readonly commit: number;
  readonly applied: number;
  /** When it got this role. */
  readonly since: Micros;
}

/** A member of an etcd cluster. */
export interface MemberView {
  /** Hexadecimal, as etcd writes it. */
  readonly id: string;
  /** "" until it has started somewhere. */
  readonly host: string;
  readonly cluster: string;
  /** False for a learner. */
  readonly votes: boolean;
  /** True once it was removed. Its ID never returns. */
  readonly removed: boolean;
}

/** A unit on one host, with systemd's names of its states. */
export interface UnitInstance {
  readonly active: string;
  readonly sub: string;
  readonly result: string;
  readonly since: Micros;
  /** True if the state comes from fleet and not from systemd itself. */
  readonly published?: boolean;
}

export interface HostView {
  readonly name: string;
  readonly zone: string;
  readonly group: string;
  readonly power: "up" | "down" | "rebooting";
  /** When `power` last changed. */
  readonly since: Micros;
  /** Why it is down or reboots; "" while it is up. */
  readonly reason: string;
  /** When an operator removed it for good; null for a host that stays or has come back. */
  readonly terminatedAt: Micros | null;
  readonly boots: number;
  /** The OS version that it runs or ran last; "" before its first boot. */
  readonly version: string;
  /** The slot from which it booted. */
  readonly slot: string;
  readonly slots: readonly SlotView[];
  /** Null before the first record of its etcd. */
  readonly etcd: EtcdView | null;
  readonly registered: boolean;
  readonly updateStatus: string;
  readonly updateVersion: string;
  readonly updateSince: Micros;
  readonly updateError: string;
  readonly locksmith: string;
  readonly units: ReadonlyMap<string, UnitInstance>;
  readonly unitsActive: number;
  readonly unitsFailed: number;
}

/** A unit that fleet schedules. */
export interface UnitView {
  readonly name: string;
  /** The machine that the engine chose; "" for none. */
  readonly machine: string;
  readonly reason: string;
  /** Hosts on which it is active, sorted by name. */
  readonly activeOn: readonly string[];
  /** When it last became active somewhere, or inactive everywhere. */
  readonly since: Micros;
  /** When it was first active; null before that. Downtime is counted from then on. */
  readonly firstActive: Micros | null;
  /** When the current outage began; null if there is none. */
  readonly downSince: Micros | null;
  /** Total length of past outages. */
  readonly downtime: Micros;
  readonly outages: number;
  /** How often it was moved to another machine. */
  readonly moves: number;
  /** False after an operator stopped, unloaded or destroyed it. Being inactive is then not an outage. */
  readonly wanted: boolean;
}

export interface ActiveFault {
  readonly id: string;
  readonly kind: string;
  readonly text: string;
  readonly since: Micros;
}

export interface LogEnding {
  readonly verdict: string;
  /** Checksum in the end record; "" if it has none. */
  readonly sum: string;
  /** Hash of the final state; "" if the end record has none. */
  readonly hash: string;
  /** Number of stimuli; 0 if the end record has none. */
  readonly events: number;
}

/** The state of the cluster after a record. Views never change, and share their unchanged parts. */
export interface ClusterView {
  /** Index of that record; -1 before the first. */
  readonly index: number;
  readonly seq: number;
  readonly at: Micros;
  /** Sorted as in the header, then by first appearance. */
  readonly hosts: readonly HostView[];
  readonly units: ReadonlyMap<string, UnitView>;
  /** The running leader with the highest term. */
  readonly leader: { readonly host: string; readonly term: number; readonly since: Micros } | null;
  /** Number of elections that a host won. */
  readonly elections: number;
  /** IDs of the etcd clusters that have lost their quorum. */
  readonly withoutQuorum: readonly string[];
  /** All members that etcd clusters have or had, in order of appearance. */
  readonly members: readonly MemberView[];
  readonly engine: { readonly machine: string; readonly since: Micros } | null;
  readonly lock: { readonly holders: readonly string[]; readonly max: number };
  readonly faults: readonly ActiveFault[];
  readonly faultsBegun: number;
  readonly violations: number;
  readonly reboots: number;
  readonly crashes: number;
  readonly expectationsMet: number;
  readonly expectationsFailed: number;
  /** For recordings of `observe`; null for other logs. */
  readonly observed: {
    readonly connected: boolean;
    readonly puts: number;
    readonly deletes: number;
    readonly revision: number;
  } | null;
  /** Number of facts that no part of a view depends on. */
  readonly unknown: number;
  readonly end: LogEnding | null;
}

/** Whether an operator has removed the host for good. It is not down, but gone. */
export function isTerminated({ power, terminatedAt }: HostView): boolean {
  return terminatedAt !== null && power !== "up";
}

/** The etcd role of a host for display, also for hosts that are down and members that are stopped. */
export type RoleLabel = Exclude<EtcdRole, ""> | "stopped" | "down" | "none";

/** The role to display for a host. */
export function roleLabel(host: HostView): RoleLabel {
  if (host.power !== "up") return "down";
  if (host.etcd === null) return "none";
  if (!host.etcd.running) return "stopped";
  return host.etcd.role === "" ? "follower" : host.etcd.role;
}

/**
 * The slot from which the next boot starts, if it has another version than the running one. The slot to which a host would fall
 * back, because its boot is not yet marked good, is not staged.
 */
export function stagedSlot(host: HostView): SlotView | null {
  let best: SlotView | null = null;
  for (const slot of host.slots) {
    if (!slot.complete || (!slot.successful && slot.tries <= 0)) continue;
    if (best === null || slot.priority > best.priority) best = slot;
  }
  if (best === null || best.name === host.slot || best.version === host.version) return null;
  const running = host.slots.find(({ name }) => name === host.slot);
  if (running === undefined) return best;
  // The recording of a real host has no priorities of its own, and gives the highest to the next slot.
  const isFallback =
    best.successful && !running.successful && running.tries > 0 && host.updateStatus === "IDLE";
  return isFallback || running.priority > best.priority ? null : best;
}
