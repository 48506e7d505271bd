/** Notices reboots that don't advance, with or without a rollout. */

import { HOUR, type Micros } from "../../kernel/index.js";
import { loggedRefusal, type Refusal } from "../../rules/waits/index.js";
import { counted } from "../../text/words/index.js";
import { isBeforeGrant, STALE_READINESS } from "./drains/index.js";
import type { AlarmFact, Question } from "./messages.js";
import { nodeOfHost } from "./readiness/index.js";
import { CHECK_ROUND, silenceOf } from "./silence.js";
import type { RebootWait, RebootWatch, ServerState } from "./state.js";
import { addActivity, type GroupScope, type Step } from "./step.js";

/** FleetLock has no authentication, so anybody can invent hosts. */
const WAITS_MAX = 5_000;

const BLOCKED_MAX: Micros = 2 * HOUR;

/** One for the boot, and one to become ready. */
const HOLDER_TIMEOUTS = 2;

/** An operator wants these waits, or their cause has an alarm of its own. */
const EXPECTED: ReadonlySet<string> = new Set<Refusal["rule"]>([
  "release-aborted",
  "release-halted",
  "release-stopped",
  "no-free-slot",
  "no-place",
  "window-closed",
]);

/** Keeps the answer to a request for a slot. A `reason` of null ends the host's wait. */
export function noteWait(step: Step, group: string, host: string, reason: string | null): void {
  const { state, now } = step;
  const waits = state.rebootWatch?.waits;
  if (reason === null) waits?.delete(host);
  if (waits === undefined || !reason || (waits.size >= WAITS_MAX && !waits.has(host))) return;
  const wait = waits.get(host) ?? { group, reason, since: now, askedAt: now, blockedFor: 0 };
  if (isBlocking(wait.reason) && isBlocking(reason))
    wait.blockedFor += silenceOf(state, wait.askedAt, now);
  waits.set(host, { ...wait, group, reason, askedAt: now });
}

const isBlocking = (reason: string): boolean => !EXPECTED.has(loggedRefusal(reason).rule);

const isOverdue = ({ blockedFor }: RebootWait): boolean => blockedFor >= BLOCKED_MAX;

/** Budgets and gates refuse the last hosts of a healthy fleet for hours, while the others reboot. */
export function noteProgress({ rebootWatch }: ServerState, group: string): void {
  for (const wait of rebootWatch?.waits.values() ?? [])
    if (wait.group === group && !isOverdue(wait)) wait.blockedFor = 0;
}

/** Whether a host of the group has its release, and waits for the reboot window. */
export function awaitsWindow({ rebootWatch }: ServerState, { app, group }: GroupScope): boolean {
  return [...(rebootWatch?.waits ?? [])].some(([host, { reason }]) => {
    const instance = app.instances.get(host);
    const isUpdating = instance?.groupId === group.id && instance.updateInProgress;
    return isUpdating && loggedRefusal(reason).rule === "window-closed";
  });
}

/** The name of a host's node; null if it has none. */
export const nodeNameOf = (state: ServerState, host: string): string | null =>
  state.drains?.get(host)?.node ?? nodeOfHost(state, host)?.name ?? null;

function nameOf(state: ServerState, host: string): string {
  const node = nodeNameOf(state, host);
  return node === null ? `the host ${host}` : `the node ${node}`;
}

/** Raises each alarm once, keeps its text current, and ends it with its cause. */
export function watchReboots(step: Step, { timeout }: Question<"reboots">): void {
  const { state, now, decided } = step;
  state.rebootWatch ??= { waits: new Map(), alarms: new Map() };
  const watch = state.rebootWatch;
  for (const [host, { group, askedAt }] of watch.waits) {
    if (silenceOf(state, askedAt, now) > CHECK_ROUND || !state.rebootGroups.has(group))
      watch.waits.delete(host);
  }
  const due = [...lateHolders(step, watch, timeout), ...blockedGroups(state, watch)];
  const raised =
    decided?.filter((fact) => fact.kind === "server.reboots-stalled") ??
    due.filter((alarm) => !watch.alarms.has(keyOf(alarm)));
  const lasting = due.filter((alarm) => watch.alarms.has(keyOf(alarm)));
  watch.alarms = new Map([...lasting, ...raised].map((alarm) => [keyOf(alarm), alarm]));
  for (const alarm of raised) {
    step.facts.push(alarm);
    addActivity(step, { kind: "rollout-stalled", author: null, text: alarm.text });
  }
}

const keyOf = ({ group, host = "" }: Pick<AlarmFact, "group" | "host">): string =>
  `${group} ${host}`;

const alarmOf = (group: string, why: string): AlarmFact => ({
  kind: "server.reboots-stalled",
  group,
  text: `reboots of the group ${group} have stalled: ${why}`,
});

function* lateHolders(
  { state, now }: Step,
  { waits, alarms }: RebootWatch,
  timeout: Micros,
): Generator<AlarmFact> {
  for (const [group, { holders }] of state.rebootGroups) {
    for (const [host, grantedAt] of holders) {
      const drain = state.drains?.get(host);
      // It still asks for its reboot, so its wait is judged instead.
      if (drain === undefined ? waits.has(host) : isBeforeGrant(drain)) continue;
      const since = drain?.phase === "cancelled" ? drain.since + STALE_READINESS : grantedAt;
      const isLate = silenceOf(state, since, now) >= HOLDER_TIMEOUTS * timeout;
      if (!isLate && !alarms.has(keyOf({ group, host }))) continue;
      const why = `${nameOf(state, host)} ${holderTrouble(state, host)}, and keeps its slot. Repair it, or free the slot`;
      yield { ...alarmOf(group, why), host };
    }
  }
}

function holderTrouble({ drains, cluster }: ServerState, host: string): string {
  const drain = drains?.get(host);
  if (drain && cluster && !cluster.nodes.has(drain.node)) return "has left the cluster";
  if (drain === undefined || drain.phase === "granted")
    return "has not reported back from its reboot";
  if (drain.phase === "returning" && drain.detail !== "")
    return `is not back in service (${drain.detail})`;
  return cluster?.nodes.get(drain.node)?.isReady ? "is still cordoned" : "is not ready";
}

/** One gate refuses all hosts of a group, so they share an alarm. */
function blockedGroups(state: ServerState, { waits }: RebootWatch): AlarmFact[] {
  const overdue = [...waits].filter(([, wait]) => isOverdue(wait));
  return [...state.rebootGroups.keys()].flatMap((group) => {
    const [first, ...others] = overdue.filter(([, wait]) => wait.group === group);
    if (first === undefined) return [];
    const [host, { reason }] = first;
    const more = others.length > 0 ? `, like ${counted(others.length, "other host")},` : "";
    return alarmOf(
      group,
      `${nameOf(state, host)}${more} has been refused for hours, now because ${reason}`,
    );
  });
}
