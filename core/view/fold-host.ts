import type { Micros } from "../kernel/index.js";
import type { Draft } from "./draft.js";
import {
  type FactFields,
  factFields,
  GONE,
  isReboot,
  type TypedFact,
  UNREACHABLE,
} from "./facts/index.js";
import { type Fields, flagOf, isFields, numberOf, textOf } from "./fields.js";
import { clearInstances, setInstance } from "./fold-units.js";
import type { EtcdRole, EtcdView, HostView, SlotView } from "./view.js";

const ROLES: readonly string[] = ["follower", "pre-candidate", "candidate", "leader", "learner"];

/** Applies `host.up`: the host has booted. */
export function hostUp(
  draft: Draft,
  index: number,
  fields: FactFields<"host.up">,
  at: Micros,
): void {
  const host = draft.edit(index);
  if (fields.rebooted && host.reason === UNREACHABLE) draft.cluster.reboots++;
  host.power = "up";
  host.since = at;
  host.reason = "";
  if (host.terminatedAt !== null && at > host.terminatedAt) host.terminatedAt = null;
  host.boots = fields.boot ?? host.boots + 1;
  host.version = fields.version || host.version;
  host.slot = fields.slot || host.slot;
  // The update engine starts again with the host.
  host.updateStatus = "";
  host.updateVersion = "";
  host.updateSince = at;
  host.updateError = "";
}

/**
 * Applies `host.down` and the records that announce a shutdown, during which units and etcd run until they are
 * stopped. Only a `host.down` without an announcement is a crash.
 */
export function hostDown(
  draft: Draft,
  index: number,
  fields: FactFields<"host.down" | "host.rebooting" | "host.powering-off">,
  at: Micros,
  kind: "host.down" | "host.rebooting" | "host.powering-off",
): void {
  const { reason } = fields;
  const { power: before, terminatedAt } = draft.host(index);
  const ends = terminatedAt !== null && at >= terminatedAt;
  // A real host that falls silent may be rebooting, cut off or dead.
  const isUnseen = reason === UNREACHABLE || reason === GONE;
  const planned = kind === "host.rebooting" || before === "rebooting" || isReboot(reason);
  const host = draft.edit(index);
  // Of a host that cannot be reached, a recording learns only later whether it rebooted or crashed.
  if (before === "up" || (before === "down" && host.reason === UNREACHABLE)) {
    if (planned) draft.cluster.reboots++;
    else if (kind === "host.down" && !ends && !isUnseen) draft.cluster.crashes++;
  }
  if (before === "up") host.since = at;
  host.power = planned ? "rebooting" : "down";
  host.reason = reason || host.reason;
  host.locksmith = "";
  if (kind !== "host.down") return;
  if (host.etcd !== null) host.etcd = { ...host.etcd, running: false, role: "" };
  clearInstances(draft, index, at);
  relead(draft, at);
}

/** Applies an `operator.action` that removes hosts for good, now or after the overlap with a new one. */
export function hostsTerminated(
  draft: Draft,
  fields: FactFields<"operator.action">,
  at: Micros,
): void {
  const action = fields.do;
  const terminate = (name: string, when: Micros) => {
    const index = draft.hosts.findIndex((host) => host.name === name);
    if (index >= 0) draft.edit(index).terminatedAt = when;
  };
  if (action === "terminate") for (const name of fields.hosts) terminate(name, at);
  if (action === "replace-host") terminate(fields.host, at + fields.overlap);
}

const NO_ETCD: EtcdView = {
  running: false,
  role: "",
  term: 0,
  lead: "",
  commit: 0,
  applied: 0,
  since: 0,
};

/** Applies a fact of the host's etcd member. Returns false if its kind is unknown. */
export function etcdFact(
  draft: Draft,
  index: number,
  { kind, fields }: TypedFact,
  at: Micros,
): boolean {
  switch (kind) {
    case "etcd.started": {
      const host = draft.edit(index);
      // A member starts as a follower, but one that ran before its real log began may have any role.
      const role = fields.running ? "" : "follower";
      host.etcd = { ...(host.etcd ?? NO_ETCD), running: true, role, since: at };
      return true;
    }
    case "etcd.stopped": {
      const host = draft.edit(index);
      host.etcd = { ...(host.etcd ?? NO_ETCD), running: false, role: "", since: at };
      relead(draft, at);
      return true;
    }
    case "etcd.role": {
      const host = draft.edit(index);
      const role = roleOf(fields.role);
      const before = host.etcd ?? NO_ETCD;
      const since = before.role === role && before.running ? before.since : at;
      const term = fields.term ?? before.term;
      host.etcd = { ...before, running: true, role, term, lead: fields.lead, since };
      if (role === "leader" || before.role === "leader") relead(draft, at);
      return true;
    }
    case "etcd.member-added":
    case "etcd.member-removed":
    case "etcd.snapshot":
      return true;
    default:
      return false;
  }
}

function roleOf(role: string): EtcdRole {
  return ROLES.includes(role) ? (role as EtcdRole) : "follower";
}

/** Determines the leader: the running member with the highest term among those that claim to lead. */
function relead(draft: Draft, at: Micros): void {
  let best: HostView | null = null;
  let bestTerm = -1;
  for (const host of draft.hosts) {
    const etcd = host.etcd;
    if (etcd === null || !etcd.running || etcd.role !== "leader") continue;
    if (etcd.term > bestTerm) {
      best = host;
      bestTerm = etcd.term;
    }
  }
  const now = draft.cluster.leader;
  if (best === null) {
    if (now !== null) draft.cluster.leader = null;
    return;
  }
  if (now !== null && now.host === best.name && now.term === bestTerm) return;
  draft.cluster.leader = { host: best.name, term: bestTerm, since: at };
  draft.cluster.elections++;
}

/** Applies a fact of the host's update engine. Returns false if its kind is unknown. */
export function updateFact(
  draft: Draft,
  index: number,
  { kind, fields }: TypedFact,
  at: Micros,
): boolean {
  switch (kind) {
    case "update.status": {
      const host = draft.edit(index);
      host.updateStatus = fields.status;
      host.updateVersion = fields.version;
      host.updateSince = at;
      host.updateError = "";
      return true;
    }
    case "update.slots": {
      const host = draft.edit(index);
      host.slots = fields.slots.filter(isFields).map(slotOf);
      host.slot = fields.running || host.slot;
      return true;
    }
    case "update.marked-good": {
      const host = draft.edit(index);
      const name = fields.slot;
      host.slots = host.slots.map((slot) =>
        slot.name === name ? { ...slot, successful: true } : slot,
      );
      return true;
    }
    case "update.failed":
      draft.edit(index).updateError = fields.code || "failed";
      return true;
    default:
      return false;
  }
}

function slotOf(fields: Fields): SlotView {
  return {
    name: textOf(fields, "name"),
    version: textOf(fields, "version"),
    priority: numberOf(fields, "priority"),
    tries: numberOf(fields, "tries"),
    successful: flagOf(fields, "successful"),
    complete: fields.complete !== false,
  };
}

/** Applies `systemd.unit`: a unit changed its state. */
export function systemdUnit(
  draft: Draft,
  index: number,
  fields: FactFields<"systemd.unit">,
  at: Micros,
): void {
  const name = fields.unit;
  if (name === "") return;
  const { load } = fields;
  setInstance(draft, index, name, {
    active: fields.active,
    sub: load === "not-found" ? "not-found" : fields.sub,
    result: fields.result,
    since: at,
  });
}

/**
 * Applies a host of a checkpoint, which has numbers that facts lack, and the state of hosts that were up
 * before the log began.
 */
export function hostCheckpoint(draft: Draft, fields: Fields, at: Micros): void {
  const name = textOf(fields, "name");
  if (name === "") return;
  const index = draft.hostIndex(name);
  const before = draft.host(index);
  if (fields.up === true && before.power === "down" && before.boots === 0) {
    hostUp(draft, index, factFields("host.up", {}), at);
  }
  const { etcd } = fields;
  if (!isFields(etcd) || draft.host(index).power !== "up") return;
  const known = before.etcd ?? { ...NO_ETCD, running: true, since: at };
  const role = textOf(etcd, "role") === "" ? known.role : roleOf(textOf(etcd, "role"));
  const term = numberOf(etcd, "term", known.term);
  const commit = numberOf(etcd, "commit");
  const applied = numberOf(etcd, "applied");
  if (known === before.etcd && known.role === role && known.term === term) {
    if (known.commit === commit && known.applied === applied) return;
    draft.edit(index).etcd = { ...known, commit, applied };
    return;
  }
  const since = known.role === role ? known.since : at;
  draft.edit(index).etcd = { ...known, running: true, role, term, commit, applied, since };
  relead(draft, at);
}
