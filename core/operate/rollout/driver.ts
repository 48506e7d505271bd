import { type Machine, type Micros, unreachable } from "../../kernel/index.js";
import { admit } from "./admit.js";
import { policyOfWayBack } from "./back.js";
import { claimHosts, releaseHosts, renewClaims, watchRivals } from "./claims.js";
import { kindOf, type RolloutConfig } from "./config.js";
import { nodeChanged } from "./drain.js";
import { countDone, haltedBy } from "./ending.js";
import type { RolloutEffect, RolloutFact, RolloutStimulus } from "./events.js";
import { awaitsForecast } from "./forecast.js";
import { checked, continueCheckup } from "./health.js";
import { hooked } from "./hooks.js";
import { lastAnswered } from "./last.js";
import { joinUnfinishedPatch } from "./patch.js";
import { followLeader } from "./quorum.js";
import { refusal } from "./refusal.js";
import { changed, looked } from "./replies.js";
import {
  type Context,
  type DriverState,
  type Ending,
  isHeld,
  isObserved,
  isPaused,
  isReady,
  isSilent,
  isStoring,
  isStuckOut,
  look,
  standingOf,
  TRANSIENT,
  windDown,
} from "./state.js";
import { steer } from "./steer.js";
import { continueUpdate } from "./steps.js";
import { awaitsGates, isUnclaimable, strandedHosts, UNCLAIMED } from "./stranded.js";
import { objectionTo } from "./survey.js";
import { type Tracked, track } from "./tracked.js";
import { storeVerdicts } from "./verdict.js";
import { checkupsDue, isWatched, judgeCheckup } from "./watch.js";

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
    config: config.back ? { ...config, policy: policyOfWayBack(config) } : config,
    hosts: config.hosts.map((name) => track(name, config)),
    stage: "new",
    startedAt: 0,
    looks: 0,
    beat: 0,
    expired: [],
    ending: null,
    isFenced: false,
    turnAt: null,
    sweptWave: null,
    survey: null,
    blockedSince: null,
    wakeAt: null,
  }),
  step(state, stimulus, now, out) {
    if (stimulus.kind === "journal") {
      out.facts.push({ ...stimulus, kind: "rollout.journal" });
      return;
    }
    if (state.stage === "ended" || (state.stage === "new") !== (stimulus.kind === "start")) return;
    const context = { state, now, out };
    receive(context, stimulus);
    for (const host of state.hosts) if (continueCheckup(context, host)) judgeCheckup(context, host);
    if (state.stage === "looking" && state.hosts.every(({ lookNo }) => lookNo > 0)) {
      state.stage = "running";
      joinUnfinishedPatch(state);
      state.ending ??= refusal(state);
      state.isFenced ||= state.ending !== null;
    }
    // The only host with a note may have been in its reboot.
    else if (state.stage === "running" && stimulus.kind === "looked") joinUnfinishedPatch(state);
    if (state.stage === "running") advance(context);
    schedule(context);
  },
};

function receive(context: Context, stimulus: Exclude<RolloutStimulus, { kind: "journal" }>): void {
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
      out.facts.push({ kind: "rollout.started", driver, version, hosts, ...kindOf(state.config) });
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
      if (host?.pending === "last") lastAnswered(context, host, stimulus);
      else if (host !== undefined) checked(context, host, stimulus);
      return;
    }
    case "hooked": {
      const host = named(stimulus.host);
      if (host !== undefined) hooked(context, host, stimulus.result, stimulus.error);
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
    storeVerdicts(context);
    for (const host of updating(context)) {
      const { status, note } = host;
      if (!isReady(host) || !isHeld(state, host) || status === null || note === null) continue;
      if (isClaimed || state.ending !== null) continueUpdate(context, host, status, note);
    }
    if (isClaimed && state.ending === null) admit(context);
    followLeader(context);
    watchProgress(context);
    const isOver = isClaimed && state.ending !== null && updating(context).length === 0;
    if ((!isOver || state.hosts.some(isStoring)) && !state.isFenced) {
      releaseHosts(context, false);
      return;
    }
    state.isFenced = true;
  }
  const isChanging = ({ pending, checkup }: Tracked) =>
    pending !== null && pending !== "look" && !checkup.isRunning;
  if (releaseHosts(context, true) && !state.hosts.some(isChanging)) end(context);
}

/** The hosts whose update has begun, and can go on. */
function updating(context: Context): Tracked[] {
  const { state } = context;
  return state.hosts.filter(
    (host) =>
      standingOf(state, host) === "updating" &&
      !isSilent(context, host) &&
      !isStuckOut(host) &&
      !isUnclaimable(context, host),
  );
}

/** Halts a rollout in which nothing happens, and nothing is due. */
function watchProgress(context: Context): void {
  const { state, now } = context;
  const { blockedAfter, healthyWithin } = state.config.policy;
  // A drain has a timeout of its own, but must not keep a rollout from ending.
  const reasons = [
    "quorum",
    "group",
    "done-host",
    "others",
    "hook",
    "node",
    ...(state.ending === null ? [] : ["drain"]),
  ];
  // A lost request is no progress. Otherwise a poor network would keep a rollout from ever halting.
  const isBrieflySilent = ({ silence }: Tracked) =>
    silence !== null && now - silence.since < TRANSIENT;
  const waitOf = (host: Tracked) => (isBrieflySilent(host) ? host.silence?.waited : host.waiting);
  // On a way back, the wait for an inhibitor lock ends by itself.
  const isHeldUp = (host: Tracked) =>
    reasons.includes(waitOf(host)?.reason ?? "") ||
    (waitOf(host)?.reason === "inhibitor" && host.note?.failure == null);
  const isAwaited = (host: Tracked) =>
    host.silence !== null &&
    !isBrieflySilent(host) &&
    !isSilent(context, host) &&
    (!isObserved(state, host) || isWatched(state, host));
  const isMoving =
    state.turnAt !== null ||
    (isPaused(state) && updating(context).length === 0) ||
    state.hosts.some((host) => isAwaited(host) || awaitsGates(context, host)) ||
    state.hosts.some((host) => awaitsForecast(context, host)) ||
    updating(context).some((host) => isHeld(state, host) && !isHeldUp(host));
  state.blockedSince = isMoving ? null : (state.blockedSince ?? now);
  if (state.blockedSince === null) return;
  const host =
    state.hosts.find((each) => waitOf(each)?.reason === "health") ??
    state.hosts.find(isHeldUp) ??
    state.hosts.find((each) => waitOf(each)?.reason === "install");
  const waiting = host && waitOf(host);
  const isUnfit = waiting?.reason === "health" && host?.soak.unhealthy === null;
  const limit = isUnfit ? Math.min(healthyWithin, blockedAfter) : blockedAfter;
  if (now - state.blockedSince < limit || (host === undefined && state.hosts.some(isBrieflySilent)))
    return;
  const unclaimed = state.hosts.find(
    (each) => !each.update.isAbandoned && isUnclaimable(context, each),
  );
  const detail = waiting?.detail ?? (unclaimed ? UNCLAIMED : "the hosts could not be claimed");
  // It is the second time if not even the way back is open.
  if (state.ending !== null) state.isFenced = true;
  windDown(context, {
    outcome: "halted",
    cause: "blocked",
    host: (host ?? unclaimed)?.name ?? "",
    detail,
  });
}

function end(context: Context): void {
  const { state, out } = context;
  const { version, hosts, observed = [], unreachable: missed = [] } = state.config;
  const ending = state.ending as Ending;
  // A failure during the last steps says more than an interruption, and may have a longer story by now.
  const failed =
    ending.outcome === "refused" || ending.cause === "silent" ? null : haltedBy(context, true);
  state.stage = "ended";
  out.effects.push({ kind: "cancel-timer", timer: "renew" });
  out.effects.push({ kind: "cancel-timer", timer: "wake" });
  const counts = {
    version,
    done: countDone(state),
    hosts: hosts.length - observed.length + missed.length,
  };
  const stranded =
    ending.outcome === "refused"
      ? []
      : strandedHosts(context, (host) => objectionTo(context, host, "returns", null)?.detail);
  out.facts.push({
    kind: "rollout.ended",
    ...(failed ?? ending),
    ...counts,
    ...kindOf(state.config),
    ...(stranded.length > 0 && { stranded }),
    ...(missed.length > 0 && { unreachable: missed }),
    ...(state.repeatedProbes !== undefined && { repeatedProbes: state.repeatedProbes }),
  });
}

/** Sends the looks that are due, and arms the timer for the next. */
function schedule(context: Context): void {
  const { state, now, out } = context;
  if (state.stage !== "running" || state.isFenced) return;
  let next: Micros = state.turnAt !== null && state.turnAt > now ? state.turnAt : Infinity;
  for (const host of state.hosts) {
    if (host.dueAt === null || host.pending !== null) continue;
    if (host.dueAt <= now) look(context, host, host.soak.unhealthy !== null);
    else next = Math.min(next, host.dueAt);
  }
  for (const [host, at] of checkupsDue(context)) {
    if (!isReady(host)) continue;
    if (at <= now) look(context, host, true);
    else next = Math.min(next, at);
  }
  if (next === Infinity || next === state.wakeAt) return;
  state.wakeAt = next;
  out.effects.push({ kind: "arm-timer", timer: "wake", delay: next - now });
}
