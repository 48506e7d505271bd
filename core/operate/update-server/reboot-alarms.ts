/** Notices reboots that don't advance, with or without a rollout. */

import { HOUR, type Micros } from "../../kernel/index.js";
import { loggedRefusal, type Refusal, waitCause } from "../../rules/waits/index.js";
import { counted } from "../../text/words/index.js";
import { isBeforeGrant, NOT_LOOKED, STALE_READINESS } from "./drains/index.js";
import type { AlarmFact, Question } from "./messages.js";
import { nodeOfHost } from "./readiness/index.js";
import { endSeries, loopingHosts, WATCHED_HOSTS_MAX } from "./reboot-loops.js";
import { CHECK_ROUND, silenceOf } from "./silence.js";
import type { Drain, RebootAlarm, RebootWait, RebootWatch, ServerState } from "./state.js";
import { addActivity, type GroupScope, type Step } from "./step.js";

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
  if (waits === undefined || !reason || (waits.size >= WATCHED_HOSTS_MAX && !waits.has(host)))
    return;
  const wait = waits.get(host) ?? { group, reason, since: now, askedAt: now, blockedFor: 0 };
  if (isBlocking(wait.reason) && isBlocking(reason))
    wait.blockedFor += silenceOf(state, wait.askedAt, now);
  waits.set(host, { ...wait, group, reason, askedAt: now });
}

/** Without a look at its node, a drain can neither go on nor be cancelled. */
export function noteReply({ state, now }: Step, { host, reply }: Question<"node">): void {
  const failures = state.rebootWatch?.failures;
  if (failures === undefined || reply.kind !== "node-looked") return;
  const { error } = reply.sight;
  if (error === "") failures.delete(host);
  else failures.set(host, { since: failures.get(host)?.since ?? now, error });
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
export function watchReboots(step: Step, { timeout, watchesAll }: Question<"reboots">): void {
  const { state, now, decided } = step;
  state.rebootWatch ??= { waits: new Map(), alarms: new Map() };
  const watch = state.rebootWatch;
  if (watchesAll) {
    watch.series ??= new Map();
    watch.failures ??= new Map();
  }
  endSeries(step);
  for (const [host, { group, askedAt }] of watch.waits) {
    if (silenceOf(state, askedAt, now) > CHECK_ROUND || !state.rebootGroups.has(group))
      watch.waits.delete(host);
  }
  const due = [
    ...lateHolders(step, watch, timeout),
    ...blockedGroups(state, watch),
    ...loopingGroups(state),
  ];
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

const keyOf = ({ group, host = "", isLoop }: Omit<RebootAlarm, "text">): string =>
  isLoop ? group : `${group} ${host}`;

const alarmOf = (group: string, why: string): AlarmFact => ({
  kind: "server.reboots-stalled",
  group,
  text: `reboots of the group ${group} have stalled: ${why}`,
});

function* lateHolders(
  { state, now }: Step,
  { waits, alarms, failures }: RebootWatch,
  timeout: Micros,
): Generator<AlarmFact> {
  for (const [group, { holders }] of state.rebootGroups) {
    for (const [host, grantedAt] of holders) {
      const drain = state.drains?.get(host);
      const failure =
        drain === undefined || drain.phase === "granted" ? undefined : failures?.get(host);
      // While it still asks for its reboot, its wait is judged instead, unless the API fails.
      const isAsking = drain === undefined ? waits.has(host) : isBeforeGrant(drain);
      const since = isAsking ? failure?.since : awaitedSince(drain, grantedAt);
      if (since === undefined) continue;
      const isLate = silenceOf(state, since, now) >= HOLDER_TIMEOUTS * timeout;
      if (!isLate && !alarms.has(keyOf({ group, host }))) continue;
      const name = nameOf(state, host);
      const why =
        failure === undefined
          ? `${name} ${holderTrouble(state, host)}, and keeps its slot. Repair it, or free the slot`
          : `${name} keeps its slot and any cordon, because the service cannot look at it (${failure.error}). Check the API server and the service's credentials`;
      yield { ...alarmOf(group, why), host };
    }
  }
}

const awaitedSince = (drain: Drain | undefined, grantedAt: Micros): Micros =>
  drain?.phase === "cancelled" ? drain.since + STALE_READINESS : grantedAt;

function holderTrouble({ drains, cluster }: ServerState, host: string): string {
  const drain = drains?.get(host);
  if (drain && cluster && !cluster.nodes.has(drain.node)) return "has left the cluster";
  if (drain === undefined || drain.phase === "granted")
    return "has not reported back from its reboot";
  if (drain.phase === "returning" && drain.detail !== "")
    return `is not back in service (${drain.detail})`;
  return cluster?.nodes.get(drain.node)?.isReady ? "is still cordoned" : "is not ready";
}

/** One gate refuses all hosts of a group, and one wrong check is on all of them. So they share an alarm, which names the first. */
function firstOfEachGroup<T extends { readonly group: string }>(
  state: ServerState,
  hosts: readonly (readonly [string, T])[],
): (T & { readonly who: string })[] {
  return [...state.rebootGroups.keys()].flatMap((group) => {
    const [first, ...others] = hosts.filter(([, each]) => each.group === group);
    if (first === undefined) return [];
    const more = others.length > 0 ? `, like ${counted(others.length, "other host")},` : "";
    return [{ ...first[1], who: nameOf(state, first[0]) + more }];
  });
}

function blockedGroups(state: ServerState, { waits }: RebootWatch): AlarmFact[] {
  const overdue = [...waits].filter(([, wait]) => isOverdue(wait));
  return firstOfEachGroup(state, overdue).map(({ group, who, reason }) =>
    alarmOf(group, `${who} has been refused for hours, now because ${reason}`),
  );
}

/** A sentence for each group whose hosts wait because the cluster cannot be read. A missing right should not wait for the alarm. */
export function unreadNodes(state: ServerState): string[] {
  const unread = [...(state.rebootWatch?.waits ?? [])].filter(
    ([, { reason }]) =>
      loggedRefusal(reason).rule === "node-unknown" && reason !== waitCause(NOT_LOOKED),
  );
  return firstOfEachGroup(state, unread).map(
    ({ group, who, reason }) => `In the group ${group}, ${who} may not reboot, because ${reason}.`,
  );
}

function loopingGroups(state: ServerState): AlarmFact[] {
  return firstOfEachGroup(state, loopingHosts(state)).map(({ group, who, grants }) => ({
    kind: "server.reboots-stalled",
    group,
    isLoop: true,
    text: `reboots of the group ${group} don't end: ${who} has been granted ${grants} in a row without a known update. Check what makes it ask for a reboot`,
  }));
}
