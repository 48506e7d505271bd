import { type Micros, SECOND } from "../../kernel/index.js";
import { scheduledShutdown } from "./agents.js";
import { returnsAll } from "./back.js";
import type { WaitReason } from "./events.js";
import { groupProblem, groupsOf } from "./groups.js";
import { alarmProblem, isAway, isLost, peersOf, quorumProblem } from "./quorum.js";
import { type Context, type DriverState, isObserved, isOpen, look, standingOf } from "./state.js";
import { isBackUnfinished, isClaimHung, isRecovering } from "./stranded.js";
import type { Survey, Tracked } from "./tracked.js";
import { isWatched, unhealthyHost } from "./watch.js";

/**
 * Between the waves, so many of the hosts that are done are examined before each step: those that were updated last, and
 * those whose checkup is oldest. Asking all would take a time that is quadratic in the hosts.
 */
const LATEST = 5;
const OLDEST = 15;

/**
 * A group with a small minimum is not asked as a whole, for the same reason. That is safe, because a host that is not asked
 * counts as down. More are asked once a host is in doubt, to find enough healthy ones and to name the others.
 */
const BEYOND_MINIMUM = { usually: 2, inDoubt: 10 } as const;

/** If the checkups took longer, the members of etcd are asked again. */
const FRESH: Micros = 2 * SECOND;

/** Begins a survey of these hosts, and of the members of etcd. */
export function beginSurvey({ state, now }: Context, examined: readonly Tracked[]): Survey {
  const names = new Set(examined.map(({ name }) => name));
  return { from: state.looks + 1, since: now, examined: [...names], membersFrom: null };
}

/** The hosts of the groups of `host`, with itself. */
function matesOf(state: DriverState, host: Tracked): Tracked[] {
  const names = new Set(groupsOf(state, host).flatMap(({ machines }) => machines));
  return state.hosts.filter(({ name }) => names.has(name));
}

/**
 * Of each group of `host`, a few more hosts than its minimum. Those that are probably in service come first, and among them
 * those that are done, which a survey examines anyway.
 */
function vouchersOf(state: DriverState, host: Tracked): Tracked[] {
  const isDoubtful = (other: Tracked): boolean =>
    isAway(other) || isOpen(other.note) || other.health?.outage != null;
  return groupsOf(state, host).flatMap(({ machines, min }) => {
    const names = new Set(machines);
    const others = state.hosts.filter(({ name }) => names.has(name) && name !== host.name);
    const rank = (other: Tracked): number => {
      if (isDoubtful(other)) return 2;
      return isWatched(state, other) ? 0 : 1;
    };
    const spare = others.some(isDoubtful) ? BEYOND_MINIMUM.inDoubt : BEYOND_MINIMUM.usually;
    return others.sort((left, right) => rank(left) - rank(right)).slice(0, min + spare);
  });
}

/** The hosts whose health decides whether `host` may go. */
export function witnessesOf(state: DriverState, host: Tracked, isSweep: boolean): Tracked[] {
  // Its own gates show whether `before` spoils them.
  const mates = groupsOf(state, host).length === 0 ? [] : [host, ...vouchersOf(state, host)];
  const watched = state.hosts.filter((other) => isWatched(state, other));
  // On the way back, a host's own health says whether it has to wait.
  const own = state.config.back ? [host] : [];
  if (isSweep) return [...own, ...mates, ...watched];
  watched.sort((left, right) => right.update.phaseSince - left.update.phaseSince);
  const rest = watched.splice(LATEST);
  rest.sort((left, right) => (left.health?.lookNo ?? 0) - (right.health?.lookNo ?? 0));
  return [...own, ...mates, ...watched, ...rest.slice(0, OLDEST)];
}

const isGone = (context: Context, host: Tracked): boolean =>
  isAway(host) && !isBackUnfinished(context, host);

/** Hosts that are away, or busy with an installation or a claim that hangs, are not asked. They count as down. */
const canAnswer = (context: Context, host: Tracked): boolean =>
  !isGone(context, host) && host.pending !== "install" && !isClaimHung(context, host);

/** Sends the checkups of a survey. Returns true once all have ended. */
export function areExamined(context: Context, { from, examined }: Survey): boolean {
  const names = new Set(examined);
  const missing = context.state.hosts.filter(
    (host) => names.has(host.name) && (host.health?.lookNo ?? 0) < from && canAnswer(context, host),
  );
  for (const host of missing) if (host.pending === null) look(context, host, true);
  return missing.length === 0;
}

/** Returns true once `host`, its witnesses and the members of etcd have answered since the question came up. */
export function isSurveyed(context: Context, host: Tracked, isSweep = false): boolean {
  const { state, now } = context;
  host.survey ??= beginSurvey(context, witnessesOf(state, host, isSweep));
  const { survey } = host;
  if (survey.membersFrom === null && areExamined(context, survey)) {
    survey.membersFrom = now - survey.since > FRESH ? state.looks + 1 : survey.from;
  }
  const missing = state.hosts.filter((other) => {
    if (other.name === host.name) return other.lookNo < survey.from;
    const from = survey.membersFrom ?? survey.from;
    return other.status?.etcd != null && other.lookNo < from && canAnswer(context, other);
  });
  for (const other of missing) if (other.pending === null) look(context, other);
  return survey.membersFrom !== null && missing.length === 0 && host.pending === null;
}

/** Why a host must not go now. */
export interface Objection {
  readonly reason: WaitReason;
  readonly detail: string;
}

/**
 * Says why the cluster can't spare a host, by the answers to a survey, or without one by what was last known.
 *
 * @param purpose - a host that `begins` leaves room for all that have begun. One that `returns` to its old slot waits only
 * for what its reboot would cost.
 */
export function objectionTo(
  context: Context,
  host: Tracked,
  purpose: "begins" | "reboots" | "returns",
  survey: Survey | null = host.survey,
): Objection | null {
  const { state } = context;
  const { hosts, config } = state;
  const { from = 0, membersFrom = null } = survey ?? {};
  // An observed host with an open note belongs to another driver, which may reboot it at any moment.
  const isTaken = (other: Tracked): boolean =>
    isGone(context, other) ||
    (isObserved(state, other)
      ? isOpen(other.note)
      : purpose === "begins" && standingOf(state, other) === "updating");
  // Otherwise a host that every survey holds up would be chosen again and again, before those that can go.
  const wouldBeUnasked = (other: Tracked): boolean =>
    survey === null && isClaimHung(context, other);
  const isUnasked = (other: Tracked): boolean =>
    other.lookNo < (membersFrom ?? 0) || wouldBeUnasked(other);
  const isOutOfService = ({ health, update, note }: Tracked): boolean =>
    update.isCleared ||
    (note?.isOut ?? note?.isLeftOut) === true ||
    note?.cordoned !== undefined ||
    health?.outage != null ||
    (health?.lookNo ?? 0) < from;
  const isReturning = purpose === "returns";
  const isBroken = isReturning && isIll(host);
  const stillServes = host.health !== null && !host.health.outage?.isOwn && !host.note?.isOut;
  const keepsQuorum = config.policy.keepsQuorum && !(isReturning && isLost(context, host));
  const unhealthy = isReturning && (isBroken || !config.back) ? undefined : awaitedHost(context);
  const objections: readonly (readonly [WaitReason, string | false])[] = [
    [
      "quorum",
      keepsQuorum && quorumProblem(hosts, host, (each) => isTaken(each) || isUnasked(each)),
    ],
    ["quorum", keepsQuorum && !isReturning && alarmProblem(hosts, host)],
    [
      "group",
      (!isBroken || stillServes) &&
        groupProblem(
          state,
          host,
          (each) => isTaken(each) || wouldBeUnasked(each) || isOutOfService(each),
        ),
    ],
    ["quorum", keepsQuorum && !isReturning && firstShutdown(host, peersOf(hosts, host))],
    ["group", !isReturning && firstShutdown(host, matesOf(state, host))],
    [
      "done-host",
      unhealthy !== undefined && `on ${unhealthy.name}, ${unhealthy.soak.unhealthy?.detail}`,
    ],
  ];
  const [reason, detail] = objections.find(([, each]) => each) ?? [];
  return reason !== undefined && detail ? { reason, detail } : null;
}

/** A scheduled shutdown waits for nobody, so it could come while `host` is down. That matters only within its own set of hosts. */
function firstShutdown(host: Tracked, set: readonly Tracked[]): string | false {
  if (!set.some(({ name }) => name === host.name)) return false;
  const other = set.find(
    ({ name, status }) => name !== host.name && scheduledShutdown(status) !== "",
  );
  return other !== undefined && `on ${other.name}, ${scheduledShutdown(other.status)}`;
}

/** A host that is done, and whose health the next one waits for. */
function awaitedHost(context: Context): Tracked | undefined {
  const { config, hosts } = context.state;
  return returnsAll(config)
    ? hosts.find((host) => isRecovering(context, host))
    : unhealthyHost(context);
}

/** Whether a host is known to be of no use as it is. */
export function isIll({ health, note }: Tracked): boolean {
  if (note?.failure != null && note.failure.cause !== "taken-back" && isOpen(note)) return true;
  return health?.symptom?.isOwn === true;
}
