import type { Micros } from "../../kernel/index.js";
import {
  armedSlot,
  bootedSlot,
  type HostReading,
  type HostStatus,
  isAnswering,
  isSameReading,
  isUnconfirmed,
  type MemberStatus,
  type SlotStatus,
} from "./status.js";

/** A slot with the attributes that the simulator's facts have. */
interface LoggedSlot {
  readonly name: string;
  readonly version: string;
  readonly priority: number;
  readonly tries: number;
  readonly successful: boolean;
  readonly complete: boolean;
}

/** What two looks at a host show. All kinds but `status.*` are those of the simulator. */
export type StatusFact = (
  | { readonly kind: "status.seen"; readonly status: HostStatus }
  | { readonly kind: "status.missing"; readonly error: string }
  | {
      readonly kind: "host.up";
      readonly version: string;
      readonly slot: string;
      /** Time since the boot. */
      readonly uptime: Micros;
      /** Present if it has not booted: it ran before the first look, or answers again. */
      readonly running?: true;
      /** Present if it answers again. */
      readonly again?: true;
      /** Number of boots that the log has seen. */
      readonly boot?: number;
    }
  | { readonly kind: "host.down" | "host.rebooting"; readonly reason: string }
  | {
      readonly kind: "update.slots";
      readonly running: string;
      readonly slots: readonly LoggedSlot[];
    }
  | { readonly kind: "update.status"; readonly status: string; readonly version: string }
  | { readonly kind: "update.marked-good"; readonly slot: string }
  | { readonly kind: "update.failed"; readonly code: string }
  | {
      readonly kind: "systemd.unit";
      readonly unit: string;
      readonly active: string;
      readonly sub: string;
      readonly result: string;
    }
  | {
      readonly kind: "etcd.started";
      readonly member: string;
      readonly cluster: string;
      readonly version: string;
    }
  | { readonly kind: "etcd.member-added"; readonly member: string; readonly learner: boolean }
  | { readonly kind: "etcd.member-removed"; readonly member: string }
  | {
      readonly kind: "etcd.role";
      readonly role: string;
      readonly term: number;
      readonly lead: string;
    }
  | { readonly kind: "etcd.stopped"; readonly reason: string }
  | { readonly kind: "lock.acquired" | "lock.released"; readonly holder: string }
) & {
  /** It happened at most this long before its record. Absent if the first look found it so. */
  readonly within?: Micros;
};

/** Why a real host counts as down: the connection to it is lost. Whether it runs is unknown. */
export const UNREACHABLE = "unreachable";

/** The reason of `host.down` for each way in which the boot before ended. */
const ENDS = { orderly: "reboot", crash: "crash", unknown: "unexplained-reboot" } as const;

/**
 * The facts that lead from one reading of a host to the next. None if only time has passed.
 *
 * @param before - the reading before; null for the first
 * @param last - the last status that the host gave, if `before` has none. Without it, a reboot in between is not noticed.
 */
export function factsBetween(
  before: HostReading | null,
  after: HostReading,
  last: HostStatus | null = before?.status ?? null,
): StatusFact[] {
  if (before !== null && isSameReading(before, after)) return [];
  const known = before?.status ?? null;
  if (after.status === null) {
    const reason = known?.phase === "stopping" ? ENDS.orderly : UNREACHABLE;
    const missing: StatusFact = { kind: "status.missing", error: after.error };
    return known === null ? [missing] : [missing, { kind: "host.down", reason }];
  }
  const now = after.status;
  const hasRebooted = last !== null && last.bootId !== now.bootId;
  // Readers of the log forget the units and the member of a host that is down.
  const running = hasRebooted ? null : known;
  const facts: StatusFact[] = [{ kind: "status.seen", status: now }];
  if (hasRebooted && (known !== null || last.phase !== "stopping")) {
    const end = last.phase === "stopping" ? "orderly" : (now.lastShutdown ?? "unknown");
    facts.push({ kind: "host.down", reason: ENDS[end] });
  }
  if (running === null) {
    const slot = bootedSlot(now)?.name ?? "";
    facts.push({
      kind: "host.up",
      version: now.version,
      slot,
      uptime: now.uptime,
      ...(!hasRebooted && { running: true }),
      ...(!hasRebooted && last !== null && { again: true }),
    });
  }
  if (now.phase === "stopping" && running?.phase !== "stopping") {
    facts.push({ kind: "host.rebooting", reason: now.needsReboot ? "update" : "shutdown" });
  }
  return [
    ...facts,
    ...updateFacts(running, now),
    ...unitFacts(running, now),
    ...memberFacts(running?.etcd ?? null, now),
    ...lockFacts(last, now),
  ];
}

function updateFacts(before: HostStatus | null, now: HostStatus): StatusFact[] {
  const facts: StatusFact[] = [];
  const booted = bootedSlot(now);
  if (booted !== undefined && JSON.stringify(before?.slots) !== JSON.stringify(now.slots)) {
    facts.push({ kind: "update.slots", running: booted.name, slots: now.slots.map(logged) });
  }
  if (before !== null && isUnconfirmed(before) && booted?.state === "good" && !isUnconfirmed(now)) {
    facts.push({ kind: "update.marked-good", slot: booted.name });
  }
  const [was, is] = [before === null ? null : updateStatus(before), updateStatus(now)];
  if (was?.status !== is.status || was.version !== is.version) {
    facts.push({ kind: "update.status", ...is });
  }
  if (now.installError !== "" && now.installError !== before?.installError) {
    facts.push({ kind: "update.failed", code: now.installError });
  }
  return facts;
}

function logged({ name, version, isNext, state }: SlotStatus): LoggedSlot {
  const isBad = state === "bad" && !isNext;
  return {
    name,
    version: version ?? "",
    priority: isNext ? 2 : isBad ? 0 : 1,
    tries: isBad || state === "good" ? 0 : 1,
    successful: state === "good",
    complete: true,
  };
}

/** In the words of update_engine, which logs use for all systems. */
function updateStatus(status: HostStatus): { readonly status: string; readonly version: string } {
  if (status.isInstalling) return { status: "DOWNLOADING", version: "" };
  if (!status.needsReboot) return { status: "IDLE", version: "" };
  return { status: "UPDATED_NEED_REBOOT", version: armedSlot(status)?.version ?? "" };
}

function unitFacts(before: HostStatus | null, now: HostStatus): StatusFact[] {
  const [was, is] = [unitsOf(before), unitsOf(now)];
  return [...new Set([...was.keys(), ...is.keys()])].sort().flatMap((unit): StatusFact[] => {
    const old = was.get(unit);
    const { active, sub, result, restarts } = is.get(unit) ?? GONE;
    const fact: StatusFact = { kind: "systemd.unit", unit, active, sub, result };
    // Only its counter shows a restart between two looks.
    if (old !== undefined && restarts > old.restarts && ![sub, old.sub].includes("auto-restart")) {
      return [{ ...fact, active: "activating", sub: "auto-restart", result: "unknown" }, fact];
    }
    return old?.active === active && old.sub === sub ? [] : [fact];
  });
}

const GONE = { active: "inactive", sub: "dead", result: "success", restarts: 0 };
const FAILED = { active: "failed", sub: "failed", result: "unknown", restarts: 0 };

function unitsOf(status: HostStatus | null): ReadonlyMap<string, typeof GONE> {
  return new Map([
    ...(status?.failedUnits ?? []).map((name) => [name, FAILED] as const),
    ...(status?.units ?? []).map((unit) => [unit.name, unit] as const),
  ]);
}

/** Why a member no longer answers, in the simulator's words if its unit tells. */
function stopReason({ etcd, units = [], phase }: HostStatus): string {
  if (etcd?.role === "unknown") return "unknown";
  const unit = units.find(({ name }) => /^etcd(?:2|-member)?\.service$/.test(name));
  if (unit !== undefined && unit.result !== "success") return "crashed";
  const isStopped = phase === "stopping" || /^(?:inactive|deactivating)$/.test(unit?.active ?? "");
  return isStopped ? "stopped" : "no answer";
}

function memberFacts(before: MemberStatus | null, status: HostStatus): StatusFact[] {
  const now = status.etcd;
  const was = isAnswering(before) ? before : null;
  if (now === null || !isAnswering(now)) {
    return was === null ? [] : [{ kind: "etcd.stopped", reason: stopReason(status) }];
  }
  const facts: StatusFact[] = [];
  if (was?.id !== now.id) {
    const { id: member, cluster = "", version = "" } = now;
    facts.push({ kind: "etcd.started", member, cluster, version });
  }
  for (const { id, votes } of now.members ?? []) {
    if (was?.members?.some((old) => old.id === id && old.votes === votes)) continue;
    // Each member reports itself, so that a log doesn't repeat the whole list for each host.
    if (id === now.id) facts.push({ kind: "etcd.member-added", member: id, learner: !votes });
  }
  for (const { id } of was?.members ?? []) {
    const isGone = now.members?.every((member) => member.id !== id) ?? false;
    if (isGone) facts.push({ kind: "etcd.member-removed", member: id });
  }
  if (was?.role !== now.role || was.term !== now.term || was.leader !== now.leader) {
    const lead = now.members?.find(({ id }) => id === now.leader)?.name ?? now.leader ?? "";
    const role = now.role === "no-leader" ? "follower" : now.role;
    facts.push({ kind: "etcd.role", role, term: now.term, lead });
  }
  return facts;
}

/** Whether a host holds the lock that it has read. */
export const holdsLock = ({ lock, machineId, name }: HostStatus): boolean =>
  lock?.holders.some((holder) => holder === machineId || holder === name) ?? false;

function lockFacts(last: HostStatus | null, now: HostStatus): StatusFact[] {
  const held = last !== null && holdsLock(last);
  if (now.lock === undefined || held === holdsLock(now)) return [];
  return [{ kind: held ? "lock.released" : "lock.acquired", holder: now.name }];
}
