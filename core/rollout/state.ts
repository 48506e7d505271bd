import type { Micros, Out } from "../kernel/index.js";
import type { HostStatus } from "../status/index.js";
import type { RolloutConfig } from "./config.js";
import type {
  Claim,
  Failure,
  NodeLook,
  Note,
  RolloutEffect,
  RolloutEnded,
  RolloutFact,
  Step,
  WaitReason,
} from "./events.js";

/** What the driver knows of a host. Steps are derived from `status` and `note`; the rest only paces them. */
export interface Tracked {
  readonly name: string;
  /** As of the last look that was answered. */
  status: HostStatus | null;
  claim: Claim | null;
  note: Note | null;
  /** The request that awaits its reply. */
  pending: "look" | "check" | "claim" | "release" | "node" | Step["kind"] | null;
  /** Whether a change was sent since that look. */
  isChanged: boolean;
  /** When to look again. Nothing is decided about the host until then. */
  dueAt: Micros | null;
  /** Number and time of the last look that was sent, and the number of the last one that ended. */
  askedNo: number;
  askedAt: Micros;
  lookNo: number;
  /** Looks from this number on are fresh enough to decide whether the host may go; null if it doesn't ask. */
  survey: number | null;
  /** Since when it doesn't answer, and why. */
  silence: { readonly since: Micros; readonly error: string } | null;
  /** Since when a step is awaited, or gets no result. */
  stuckSince: Micros | null;
  /** Since when the claim is unchanged. */
  claimSince: Micros;
  /** How often another driver's claim was seen to change. */
  beats: number;
  /** Since when the boot and the phase of the note are unchanged. */
  phaseSince: Micros;
  /** When the host booted, by the uptime that the first look at this boot showed. */
  bootedAt: Micros;
  /** When this driver sent the last installation or reboot. */
  stepAt: Micros | null;
  /** A boot that this driver has told to end. */
  leftBoot: string;
  /** How many gates were checked since the last look, and the first problem. */
  checked: number;
  problem: string;
  healthySince: Micros | null;
  /** A failure that the note may not have yet. */
  failure: Failure | null;
  /** Whether the way back failed too, so that no step is left. */
  isAbandoned: boolean;
  waiting: { readonly reason: WaitReason; readonly detail: string } | null;
  /** A pause has begun to disarm it. That is finished even after a resume, because its drain is void. */
  isWithdrawn?: true;
  /** Absent unless the driver drains nodes. */
  readonly node?: TrackedNode;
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
  } | null;
  /** Why its drain has timed out, if the host is to be left out. */
  gaveUp: string | null;
}

export type Ending = Pick<RolloutEnded, "outcome" | "cause" | "host" | "detail">;

export interface DriverState {
  readonly config: RolloutConfig;
  readonly hosts: Tracked[];
  stage: "new" | "looking" | "running" | "ended";
  /** UTC at the start. */
  startedAt: Micros;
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
  blockedSince: Micros | null;
  /** When the timer `wake` expires. */
  wakeAt: Micros | null;
  /** Since when it is paused, and how long the earlier pauses took. Absent until the first one. */
  pause?: { readonly since: Micros | null; readonly earlier: Micros };
}

/** The arguments of one step of the machine. */
export interface Context {
  readonly state: DriverState;
  readonly now: Micros;
  readonly out: Out<RolloutFact, RolloutEffect>;
}

export function track(name: string, { drain }: RolloutConfig): Tracked {
  return {
    name,
    status: null,
    claim: null,
    note: null,
    pending: null,
    dueAt: null,
    askedNo: 0,
    askedAt: 0,
    lookNo: 0,
    survey: null,
    silence: null,
    stuckSince: null,
    claimSince: 0,
    phaseSince: 0,
    bootedAt: 0,
    stepAt: null,
    leftBoot: "",
    checked: 0,
    problem: "",
    healthySince: null,
    failure: null,
    isAbandoned: false,
    waiting: null,
    isChanged: false,
    beats: 0,
    ...(drain && { node: { sight: null, drain: null, gaveUp: null } }),
  };
}

/** Whether a host's member of etcd works. */
export function isServing({ etcd }: HostStatus): boolean {
  return etcd !== null && ["leader", "follower", "learner"].includes(etcd.role);
}

/** Whether a note belongs to an update that has not ended. */
export function isOpen(note: Note | null): boolean {
  return note !== null && note.phase !== "confirmed" && note.phase !== "failed";
}

export function isPaused({ pause, ending }: DriverState): boolean {
  return pause?.since != null && ending === null;
}

export function isHeld({ config }: DriverState, host: Tracked): boolean {
  return host.claim?.driver === config.driver;
}

/** Whether the host has answered its last look, and nothing has been sent to it since. */
export function isReady(host: Tracked): boolean {
  return host.pending === null && host.dueAt === null && host.silence === null;
}

export function isSilent({ state, now }: Omit<Context, "out">, host: Tracked): boolean {
  const since = Math.min(host.silence?.since ?? now, host.stuckSince ?? now);
  return now - since >= state.config.policy.silentAfter;
}

/** The failure of the release on a host, unless the driver was told to try again. */
export function failureOf({ config }: DriverState, host: Tracked): Failure | null {
  const { note } = host;
  if (host.isAbandoned) return host.failure;
  if (note === null) return null;
  if (note.version !== config.version) {
    const earlier = note.earlier?.find(({ version }) => version === config.version);
    if (earlier === undefined || config.retry || host.status?.version === config.version)
      return null;
    return { cause: earlier.cause, detail: earlier.detail };
  }
  if (config.retry && note.driver !== config.driver) return null;
  return note.failure ?? host.failure;
}

/** `left`: the host is only looked at, or keeps a newer release. */
export type Standing = "unknown" | "todo" | "updating" | "done" | "failed" | "left";

export function standingOf(state: DriverState, host: Tracked): Standing {
  const { status, note } = host;
  const { version, driver } = state.config;
  if (state.config.observed?.includes(host.name)) return "left";
  if (status === null) return "unknown";
  if (host.isAbandoned) return "failed";
  if (isOpen(note) || host.isChanged) return "updating";
  if (failureOf(state, host) !== null) return "failed";
  if (note?.phase === "failed" && note.version === version) return "todo";
  if (version !== "") return status.version === version ? "done" : "todo";
  return status.needsReboot && note?.driver !== driver ? "todo" : "done";
}

export function look({ state, now, out }: Context, host: Tracked): void {
  host.pending = "look";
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
  if (host.node !== undefined) host.node.sight = null;
}

/** Begins no further host. Those that wait for their window are woken, to be disarmed. */
export function windDown({ state, now }: Context, ending: Ending | null): void {
  if (ending === null || state.ending !== null) return;
  state.ending = ending;
  state.turnAt = null;
  state.blockedSince = null;
  for (const host of state.hosts) if (host.dueAt !== null) host.dueAt = now;
}
