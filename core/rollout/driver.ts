import { type Machine, type Micros, unreachable } from "../kernel/index.js";
import { haltCause } from "../policy/index.js";
import { wording } from "../words/index.js";
import { claimHosts, releaseHosts, renewClaims, watchRivals } from "./claims.js";
import type { RolloutConfig } from "./config.js";
import { nodeChanged } from "./drain.js";
import type { RolloutEffect, RolloutFact, RolloutStimulus } from "./events.js";
import { followLeader, isSurveyed, quorumProblem } from "./quorum.js";
import { refusal } from "./refusal.js";
import { changed, looked } from "./replies.js";
import {
  type Context,
  type DriverState,
  type Ending,
  failureOf,
  isHeld,
  isPaused,
  isReady,
  isServing,
  isSilent,
  look,
  standingOf,
  type Tracked,
  track,
  wait,
  windDown,
} from "./state.js";
import { steer } from "./steer.js";
import { beginUpdate, continueUpdate } from "./steps.js";
import { hostRefusal } from "./support.js";
import { turns } from "./turn.js";

/** The details with which a driver halts for a silent host. */
export const NOT_RETURNED = wording("it did not return from its reboot: {error}");
const NOT_ANSWERING = wording("it does not answer: {error}");

/**
 * Rolls a release out to hosts. Deliver `start`; the fact `rollout.ended` is its last. It keeps nothing that the next
 * driver would need, so it may be killed at any moment.
 */
export const rolloutDriver: Machine<
  RolloutConfig,
  DriverState,
  RolloutStimulus,
  RolloutFact,
  RolloutEffect
> = {
  name: "rollout",
  create: (config) => ({
    config,
    hosts: config.hosts.map((name) => track(name, config)),
    stage: "new",
    startedAt: 0,
    looks: 0,
    beat: 0,
    expired: [],
    ending: null,
    isFenced: false,
    turnAt: null,
    blockedSince: null,
    wakeAt: null,
  }),
  step(state, stimulus, now, out) {
    if (state.stage === "ended" || (state.stage === "new") !== (stimulus.kind === "start")) return;
    const context = { state, now, out };
    receive(context, stimulus);
    if (state.stage === "looking" && state.hosts.every(({ lookNo }) => lookNo > 0)) {
      state.stage = "running";
      state.ending ??= refusal(state);
      state.isFenced ||= state.ending !== null;
    }
    if (state.stage === "running") advance(context);
    schedule(context);
  },
};

function receive(context: Context, stimulus: RolloutStimulus): void {
  const { state, now, out } = context;
  const { driver, version, hosts, epoch, policy } = state.config;
  const named = (name: string) =>
    state.hosts.find((host) => host.name === name && host.pending !== null);
  const renewal = {
    kind: "arm-timer",
    timer: "renew",
    delay: Math.ceil(policy.claimExpires / 3),
  } as const;
  switch (stimulus.kind) {
    case "start":
      state.stage = "looking";
      state.startedAt = epoch + now;
      out.facts.push({ kind: "rollout.started", driver, version, hosts });
      for (const host of state.hosts) look(context, host);
      out.effects.push(renewal);
      return;
    case "stop":
      windDown(context, {
        outcome: "stopped",
        cause: "interrupted",
        host: "",
        detail: "it was told to stop",
      });
      return;
    case "steer":
      steer(context, stimulus);
      return;
    case "timer":
      if (stimulus.timer === "wake") state.wakeAt = null;
      else {
        renewClaims(context);
        out.effects.push(renewal);
      }
      return;
    case "looked": {
      const host = named(stimulus.reading.name);
      if (host !== undefined) looked(context, host, stimulus);
      return;
    }
    case "checked": {
      const host = named(stimulus.host);
      if (host === undefined) return;
      host.pending = null;
      host.checked++;
      host.problem = stimulus.problem;
      return;
    }
    case "changed": {
      const host = named(stimulus.host);
      if (host !== undefined) changed(context, host, stimulus.result, stimulus.error);
      return;
    }
    case "node-looked": {
      const host = named(stimulus.host);
      if (host?.node === undefined) return;
      host.pending = null;
      host.node.sight = stimulus.sight;
      return;
    }
    case "node-changed": {
      const host = named(stimulus.host);
      if (host !== undefined) nodeChanged(context, host, stimulus);
      return;
    }
    default:
      unreachable(stimulus);
  }
}

function advance(context: Context): void {
  const { state } = context;
  windDown(context, haltedBy(context, false));
  if (!state.isFenced && watchRivals(context)) {
    state.isFenced = ["interrupted", "aborted"].includes(state.ending?.cause ?? "");
    if (!state.isFenced) return;
  }
  if (!state.isFenced) {
    const isClaimed = claimHosts(context);
    for (const host of updating(context)) {
      const { status, note } = host;
      if (!isReady(host) || !isHeld(state, host) || status === null || note === null) continue;
      if (isClaimed || state.ending !== null) continueUpdate(context, host, status, note);
    }
    if (isClaimed && state.ending === null) admit(context);
    followLeader(context);
    watchProgress(context);
    const isOver = isClaimed && state.ending !== null && updating(context).length === 0;
    if (!isOver && !state.isFenced) {
      releaseHosts(context, false);
      return;
    }
    state.isFenced = true;
  }
  const isChanging = ({ pending }: Tracked) => pending !== null && pending !== "look";
  if (releaseHosts(context, true) && !state.hosts.some(isChanging)) end(context);
}

/** The hosts whose update has begun, and can go on. */
function updating(context: Context): Tracked[] {
  const { state } = context;
  return state.hosts.filter(
    (host) => standingOf(state, host) === "updating" && !isSilent(context, host),
  );
}

/** Applies the halt rules. At the end, any failed or silent host means that the rollout is not done. */
function haltedBy(context: Context, isEnd: boolean): Ending | null {
  const { state } = context;
  const failed = state.hosts.filter((host) => failureOf(state, host) !== null);
  const [first] = failed;
  const failure = first === undefined ? null : failureOf(state, first);
  const gone = state.hosts.filter((host) => isSilent(context, host));
  const ended = first === undefined ? 0 : failed.length + countDone(state);
  const cause = haltCause(state.config.policy.halt, {
    failed: failed.length,
    ended,
    silent: gone.length,
  });
  if (cause === null && !isEnd) return null;
  if (first !== undefined && failure !== null && (isEnd || cause !== "silent")) {
    return { outcome: "halted", host: first.name, ...failure };
  }
  const [host] = gone;
  if (host === undefined) return null;
  const { write } = host.leftBoot === host.status?.bootId ? NOT_RETURNED : NOT_ANSWERING;
  const detail =
    host.silence === null ? "its step does not end" : write({ error: host.silence.error });
  return { outcome: "halted", cause: "silent", host: host.name, detail };
}

function countDone(state: DriverState): number {
  return state.hosts.filter((host) => standingOf(state, host) === "done").length;
}

/** Begins the update of the next host if the policy and the quorum allow it. */
function admit(context: Context): void {
  const { state, now } = context;
  const { policy } = state.config;
  // A host that doesn't answer may be in a reboot that another driver began.
  const busy = state.hosts.filter(
    (host) =>
      (host.silence !== null || standingOf(state, host) === "updating") && !isSilent(context, host),
  );
  const isSkipped = ({ node }: Tracked) => node?.gaveUp != null;
  const todo = state.hosts.filter(
    (host) => standingOf(state, host) === "todo" && host.silence === null && !isSkipped(host),
  );
  const announced = state.turnAt;
  state.turnAt = null;
  if (busy.length >= policy.maxReboots) return;
  const turnOf = turns(context);
  const waiting = todo
    .map((host) => ({ host, ...turnOf(host) }))
    .sort((left, right) => left.at - right.at);
  const [first] = waiting;
  if (first === undefined || first.at === Infinity) {
    if (busy.length > 0) return;
    const done: Ending = { outcome: "done", cause: null, host: "", detail: "" };
    const detail = `the waves have no place for ${todo.length} of the hosts`;
    const rest: Ending = { outcome: "stopped", cause: "no-wave", host: "", detail };
    const skipped = state.hosts.filter(isSkipped).map(({ name, node }): Ending => {
      return {
        outcome: "halted",
        cause: "blocked",
        host: name,
        detail: node?.gaveUp ?? "",
      };
    });
    windDown(context, haltedBy(context, true) ?? skipped[0] ?? (first === undefined ? done : rest));
    return;
  }
  if (isPaused(state) || first.holders !== undefined) return;
  if (first.at > now) {
    state.turnAt = first.at;
    for (const host of todo) host.survey = null;
    const fact = { kind: "rollout.waiting", host: "", reason: first.reason, detail: "" } as const;
    if (first.at !== announced) context.out.facts.push({ ...fact, delay: first.at - now });
    return;
  }
  const due = waiting.filter(({ at }) => at <= now).map(({ host }) => host);
  const isDown = (other: Tracked) =>
    other.silence !== null || standingOf(state, other) === "updating";
  const problemOf = (host: Tracked) =>
    policy.keepsQuorum ? quorumProblem(state.hosts, host, isDown) : "";
  const followers = due.filter(({ status }) => status?.etcd?.role !== "leader");
  if (followers.length === 0 && busy.length > 0) return;
  const choice = followers.length > 0 ? followers : due;
  const isWell = ({ status }: Tracked) =>
    status !== null && (status.etcd === null || isServing(status));
  const host = choice.find((each) => isWell(each) && problemOf(each) === "") ?? choice[0];
  for (const other of todo) if (other.name !== host?.name) other.survey = null;
  if (host?.status == null || !isReady(host) || !isSurveyed(context, host)) return;
  const refused = hostRefusal(state, host);
  if (refused !== null) windDown(context, { ...refused, outcome: "halted" });
  else if (problemOf(host) !== "") wait(context, host, "quorum", problemOf(host));
  else beginUpdate(context, host, host.status);
}

/** Halts a rollout in which nothing happens, and nothing is due. */
function watchProgress(context: Context): void {
  const { state, now } = context;
  const { blockedAfter, healthyWithin } = state.config.policy;
  // A drain has a timeout of its own, but must not keep a rollout from ending.
  const reasons = ["quorum", "others", "node", ...(state.ending === null ? [] : ["drain"])];
  const isHeldUp = ({ waiting }: Tracked) => reasons.includes(waiting?.reason ?? "");
  const isMoving =
    state.turnAt !== null ||
    (isPaused(state) && updating(context).length === 0) ||
    state.hosts.some((host) => host.silence !== null && !isSilent(context, host)) ||
    updating(context).some((host) => isHeld(state, host) && !isHeldUp(host));
  state.blockedSince = isMoving ? null : (state.blockedSince ?? now);
  if (state.blockedSince === null) return;
  const host =
    state.hosts.find(({ waiting }) => waiting?.reason === "health") ??
    state.hosts.find(isHeldUp) ??
    state.hosts.find(({ waiting }) => waiting?.reason === "install");
  const limit =
    host?.waiting?.reason === "health" ? Math.min(healthyWithin, blockedAfter) : blockedAfter;
  if (now - state.blockedSince < limit) return;
  const detail = host?.waiting?.detail ?? "the hosts could not be claimed";
  // It is the second time if not even the way back is open.
  if (state.ending !== null) state.isFenced = true;
  windDown(context, { outcome: "halted", cause: "blocked", host: host?.name ?? "", detail });
}

function end(context: Context): void {
  const { state, out } = context;
  const { version, hosts } = state.config;
  const ending = state.ending as Ending;
  // A failure during the last steps says more than an interruption, and may have a longer story by now.
  const failed =
    ending.outcome === "refused" || ending.cause === "silent" ? null : haltedBy(context, true);
  state.stage = "ended";
  out.effects.push({ kind: "cancel-timer", timer: "renew" });
  out.effects.push({ kind: "cancel-timer", timer: "wake" });
  const counts = { version, done: countDone(state), hosts: hosts.length };
  out.facts.push({ kind: "rollout.ended", ...(failed ?? ending), ...counts });
}

/** Sends the looks that are due, and arms the timer for the next. */
function schedule(context: Context): void {
  const { state, now, out } = context;
  if (state.stage !== "running" || state.isFenced) return;
  let next: Micros = state.turnAt !== null && state.turnAt > now ? state.turnAt : Infinity;
  for (const host of state.hosts) {
    if (host.dueAt === null || host.pending !== null) continue;
    if (host.dueAt <= now) look(context, host);
    else next = Math.min(next, host.dueAt);
  }
  if (next === Infinity || next === state.wakeAt) return;
  state.wakeAt = next;
  out.effects.push({ kind: "arm-timer", timer: "wake", delay: next - now });
}
