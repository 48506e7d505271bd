import { type Micros, type Out, SECOND } from "../../kernel/index.js";
import { bootedSlot, type HostStatus } from "../status/index.js";
import { keptSlot } from "./back.js";
import type { RolloutConfig } from "./config.js";
import type {
  HostUpdateFailure,
  Note,
  RolloutEffect,
  RolloutEnded,
  RolloutFact,
  WaitReason,
} from "./events.js";
import { isOfRollout, isPatched } from "./progress.js";
import type { Survey, Tracked } from "./tracked.js";
import { withExplanation } from "./unconfirmed.js";

/** A host that doesn't answer for less than this has probably only lost a request. */
export const TRANSIENT: Micros = 30 * SECOND;

export type Ending = Pick<RolloutEnded, "outcome" | "cause" | "host" | "detail">;

export interface DriverState {
  readonly config: RolloutConfig;
  readonly hosts: Tracked[];
  stage: "new" | "looking" | "running" | "ended";
  /** UTC at the start. */
  startedAt: Micros;
  /** UTC at the start of the patch that this driver goes on with. Absent if it begins one. */
  patchBeganAt?: Micros;
  looks: number;
  beat: number;
  /** Drivers whose claims have expired. */
  readonly expired: string[];
  /** Set once no further host may begin. */
  ending: Ending | null;
  /** Whether the driver must not change any host any more. */
  isFenced: boolean;
  /** When the policy lets the next host begin, if that is later. */
  turnAt: Micros | null;
  /** The last wave before which all hosts that are done were examined. */
  sweptWave: number | null;
  /** The survey before the rollout is called done. */
  survey: Survey | null;
  blockedSince: Micros | null;
  /** When the timer `wake` expires. */
  wakeAt: Micros | null;
  /** Failed probes whose gate passed when it was asked again. Absent until the first one. */
  repeatedProbes?: number;
  /** Since when it is paused, and how long the earlier pauses took. Absent until the first one. */
  pause?: { readonly since: Micros | null; readonly earlier: Micros };
}

/** The arguments of one step of the machine. */
export interface Context {
  readonly state: DriverState;
  readonly now: Micros;
  readonly out: Out<RolloutFact, RolloutEffect>;
}

/** Whether a host's member of etcd is of use to the quorum. */
export function isServing({ etcd }: HostStatus): boolean {
  if (etcd === null || etcd.trouble !== undefined) return false;
  return ["leader", "follower", "learner"].includes(etcd.role);
}

/** Whether a note belongs to an update that has not ended. */
export function isOpen(note: Note | null): boolean {
  return note !== null && (note.isOut === true || !isJudged(note));
}

/** Whether a note has its last phase. The host may still have to return to service. */
export function isJudged({ phase }: Note): boolean {
  return phase === "confirmed" || phase === "failed";
}

/** Whether the driver only looks at a host. */
export function isObserved({ config }: DriverState, { name }: Tracked): boolean {
  return config.observed?.includes(name) === true;
}

export function isPaused({ pause, ending }: DriverState): boolean {
  return pause?.since != null && ending === null;
}

export function isHeld({ config }: DriverState, host: Tracked): boolean {
  return host.claim?.driver === config.driver;
}

/** Whether a host stays out of service, because a command of `after` has failed. The next driver runs them again. */
export function isStuckOut({ update: { hooks }, note }: Tracked): boolean {
  const isLast = note?.phase === "confirmed" || note?.phase === "failed";
  return isLast && hooks?.when === "after" && hooks.hasFailed;
}

/** Whether a verdict has yet to be stored on the host. */
export function isStoring({ soak: { judged } }: Tracked): boolean {
  return judged !== undefined && judged.triesLeft > 0;
}

/** Whether the host has answered its last look, and nothing has been sent to it since. */
export function isReady(host: Tracked): boolean {
  return host.pending === null && host.dueAt === null && host.silence === null;
}

export function isSilent({ state, now }: Omit<Context, "out">, host: Tracked): boolean {
  const since = Math.min(host.silence?.since ?? now, host.update.stuckSince ?? now);
  return now - since >= state.config.policy.silentAfter;
}

/** The failure of the release on a host, unless the driver was told to try again. */
export function failureOf(state: DriverState, host: Tracked): HostUpdateFailure | null {
  const { version, retry, driver, back } = state.config;
  const { note, status } = host;
  if (host.soak.lateFailure !== null) return host.soak.lateFailure;
  if (host.update.isAbandoned) return host.update.failure;
  // A host that was left out for its silence may return as a canary that has failed.
  const isIgnored = isObserved(state, host) && !state.config.unreachable?.includes(host.name);
  if (note === null || isIgnored) return null;
  if (back) {
    // The release has failed anyway. What counts is whether the way back has.
    const isStuck =
      note.phase === "failed" && note.driver === driver && status?.version === version;
    return isStuck ? note.failure : null;
  }
  if (note.version !== version) {
    const earlier = note.earlier?.find((each) => each.version === version);
    if (earlier === undefined || retry || status?.version === version) return null;
    return { cause: earlier.cause, detail: earlier.detail };
  }
  if (retry && note.driver !== driver) return null;
  if (note.phase === "confirmed" && status !== null && hasFallenBack(status, note)) {
    return { cause: "fell-back", detail: `it was done, but runs ${status.version} again` };
  }
  if (note.failure !== null) return withExplanation(host, note.failure);
  return lateFailureIn(note) ?? host.update.failure;
}

/** The failure of a host that was done, as its note has it. */
export function lateFailureIn(note: Note | null): HostUpdateFailure | null {
  const verdict = note?.verdict;
  return verdict?.state === "failed" ? { cause: "failed-late", detail: verdict.detail } : null;
}

function hasFallenBack(status: HostStatus, { version, from }: Note): boolean {
  return version !== "" && status.version !== version && bootedSlot(status)?.name === from;
}

/** Whether a patch leaves a host alone. One that has failed before must be judged again. */
export function needsNoPatch(state: DriverState, { name, status, note }: Tracked): boolean {
  if (status === null || !state.config.upToDate?.includes(name)) return false;
  if (status.needsReboot || status.rebootDoubt !== undefined) return false;
  if (note === null) return true;
  return !isOfRollout(state, note) && isPatched(note) && lateFailureIn(note) === null;
}

/** `left`: the host is only looked at, keeps a newer release, may or may not need a reboot, or has no slot to go back to. */
export type HostProgress = "unknown" | "todo" | "updating" | "done" | "failed" | "left";

export function standingOf(state: DriverState, host: Tracked): HostProgress {
  const { status, note } = host;
  const { version, driver, back, allowsDowngrade } = state.config;
  if (isObserved(state, host)) return "left";
  if (status === null) return "unknown";
  if (host.update.isAbandoned) return "failed";
  if (isOpen(note) || host.isChanged) return "updating";
  if (failureOf(state, host) !== null) return "failed";
  if (back) {
    const owesAfter = note?.isLeftOut === true && state.config.policy.after !== undefined;
    if (status.version !== version) return owesAfter ? "updating" : "done";
    return keptSlot(status, note) === undefined ? "left" : "todo";
  }
  if (host.isAhead && !allowsDowngrade) return "left";
  if (note?.phase === "failed" && note.version === version) return "todo";
  if (version !== "") return status.version === version ? "done" : "todo";
  if (needsNoPatch(state, host)) return "done";
  if (state.config.patch !== undefined)
    return note !== null && isOfRollout(state, note) && isPatched(note) ? "done" : "todo";
  if (note?.driver === driver) return "done";
  if (status.needsReboot) return "todo";
  return status.rebootDoubt === undefined ? "done" : "left";
}

/** Why a host that may be changed is left as it is. */
export function leftBecause({ config }: DriverState, { status }: Tracked): string {
  if (config.back) return `it has kept no good slot from before ${config.version}`;
  return config.version === "" && status?.rebootDoubt !== undefined
    ? `it is unknown whether it needs a reboot (${status.rebootDoubt})`
    : `it runs ${status?.version}, which is newer than ${config.version}`;
}

/** @param isCheckup - whether to ask the host's gates and its node too */
export function look({ state, now, out }: Context, host: Tracked, isCheckup = false): void {
  host.pending = "look";
  host.checkup.isRunning = isCheckup;
  host.dueAt = null;
  host.askedNo = ++state.looks;
  host.askedAt = now;
  out.effects.push({ kind: "look", host: host.name });
}

/** Leaves a host alone until its next look, and reports why unless that is known. */
export function wait(
  context: Context,
  host: Tracked,
  reason: WaitReason,
  detail: string,
  delay: Micros = context.state.config.policy.poll,
): void {
  if (host.waiting?.reason !== reason || host.waiting.detail !== detail) {
    const fact = { kind: "rollout.waiting", host: host.name, reason, detail } as const;
    context.out.facts.push({ ...fact, delay: reason === "window" ? delay : 0 });
  }
  host.waiting = { reason, detail };
  host.dueAt = context.now + delay;
  host.survey = null;
  if (host.node === undefined) return;
  host.node.sight = null;
  delete host.node.mayCordon;
}

/** Begins no further host. Those that wait for their window are woken, to be disarmed. */
export function windDown({ state, now }: Context, ending: Ending | null): void {
  if (ending === null || state.ending !== null) return;
  state.ending = ending;
  state.turnAt = null;
  state.blockedSince = null;
  for (const host of state.hosts) if (host.dueAt !== null) host.dueAt = now;
}
