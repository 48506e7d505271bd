import type { HostStatus, MemberStatus, MemberTrouble } from "../status/index.js";
import type { Subject } from "./change.js";
import { gatesOf } from "./config.js";
import { nodeAilment } from "./drain.js";
import type { GateResult } from "./events.js";
import type { Ailment, Context, Tracked } from "./state.js";

const OF_MEMBER: Partial<Record<MemberStatus["role"] | MemberTrouble, Ailment>> = {
  down: { detail: "etcd does not answer", isOwn: true },
  unknown: { detail: "etcd cannot be asked", isOwn: false },
  "no-leader": { detail: "etcd has no leader", isOwn: false },
  behind: { detail: "etcd is behind its leader", isOwn: false },
  "no-read": { detail: "etcd fails a linearizable read", isOwn: false },
};

const NO_ANSWER: Ailment = { detail: "it does not answer", isOwn: false };

function memberAilment(
  { state }: Context,
  { etcd }: HostStatus,
  wasMember: boolean,
): Ailment | null {
  if (etcd === null) return wasMember ? (OF_MEMBER.down ?? null) : null;
  if (etcd.role === "unknown" && !state.config.policy.keepsQuorum) return null;
  if (etcd.alarms !== undefined) return { detail: alarmText(etcd.alarms), isOwn: false };
  return OF_MEMBER[etcd.trouble ?? etcd.role] ?? null;
}

export const alarmText = (alarms: readonly string[]): string =>
  `etcd has the alarm ${alarms.join(", ")}`;

/**
 * Judges a host by its last look, its gates and its node, and sends the next request that this needs. Returns null if it
 * is healthy.
 *
 * @param wasMember - whether it had a member of etcd before its update
 */
export function ailmentOf(
  subject: Subject,
  wasMember: boolean,
  hasGates = true,
): Ailment | null | "awaited" {
  const found = memberAilment(subject, subject.status, wasMember);
  return found ?? (hasGates ? outageOf(subject) : nodeAilment(subject));
}

/** The same by gates and node alone. A host serves its groups even if its member of etcd doesn't work. */
function outageOf(subject: Subject): Ailment | null | "awaited" {
  const { state, host, out } = subject;
  if (host.problem !== null) return host.problem;
  const gate = gatesOf(state.config.policy, host.name)[host.checked];
  if (gate === undefined) return nodeAilment(subject);
  host.pending = "check";
  out.effects.push({ kind: "check", host: host.name, gate });
  return "awaited";
}

/** The reply to a gate. A unit that systemd restarts is active at almost every check, so its restarts count too. */
export function checked({ state, now }: Context, host: Tracked, result: GateResult): void {
  const { problem, isUnknown, restarts = { count: 0, ago: 0 } } = result;
  const index = host.checked++;
  host.pending = null;
  if (problem !== "") {
    host.problem = { detail: problem, isOwn: !isUnknown, ...(isUnknown && { isUnknown }) };
    return;
  }
  const before = host.restarts[index];
  host.restarts[index] = restarts.count;
  if (restarts.count <= (before ?? 0)) return;
  host.bootedAt = Math.max(host.bootedAt, now - restarts.ago);
  const gate = gatesOf(state.config.policy, host.name)[index];
  if (before !== undefined && gate?.kind === "unit") {
    host.problem = { detail: `${gate.unit} has ended, and was restarted`, isOwn: true };
  }
}

/** Sends the next request of a checkup, or stores its result. Returns whether the checkup has just ended. */
export function continueCheckup(context: Context, host: Tracked): boolean {
  if (!host.isInCheckup || host.pending !== null) return false;
  const { status, silence, note } = host;
  const hasAnswered = status !== null && silence === null;
  const outage = hasAnswered ? outageOf({ ...context, host, status }) : NO_ANSWER;
  if (outage === "awaited") return false;
  // A member that the operator has removed since is not missed.
  const wasMember = note?.isMember === true && note.version === context.state.config.version;
  const ofMember = hasAnswered ? memberAilment(context, status, wasMember) : null;
  // Trouble of the whole cluster, such as an alarm, must not hide the host's own.
  const ailment = [ofMember, outage].find((each) => each?.isOwn) ?? ofMember ?? outage;
  host.isInCheckup = false;
  host.health = { lookNo: host.lookNo, at: host.askedAt, ailment, outage };
  return true;
}
