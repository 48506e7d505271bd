import { type Micros, SECOND } from "../../kernel/index.js";
import { isNewer } from "../../rules/policy/index.js";
import { bootedSlot, type HostStatus } from "../status/index.js";
import { withKnownPackages } from "./baseline.js";
import { fence, sawClaim } from "./claims.js";
import type { ChangeResult, HostLook, Note } from "./events.js";
import { tellPackages } from "./packages.js";
import {
  type Context,
  failureOf,
  isObserved,
  isOpen,
  isStoring,
  TRANSIENT,
  wait,
} from "./state.js";
import { tellFailure } from "./steps.js";
import { parseReason } from "./stored-reason.js";
import type { Tracked } from "./tracked.js";
import { explainGuard } from "./unconfirmed.js";
import { verdictAnswered } from "./verdict.js";
import { isWatched, sawStrayBoot } from "./watch.js";

/** A host that `--only` leaves out may be off for good. */
const BYSTANDER_POLL: Micros = 30 * SECOND;

export function looked(context: Context, host: Tracked, { reading, claim, note }: HostLook): void {
  const { state, now } = context;
  host.pending = null;
  host.checkup.checked = 0;
  host.checkup.problem = null;
  if (reading.status === null || reading.status.phase === "stopping") {
    const latest = reading.status === null ? reading.error : "it is shutting down";
    const isRebooting = host.update.leftBoot === host.status?.bootId;
    // The reboot by the guard unit brings errors of its own, which would hide the cause.
    const isRefused = reading.status === null && reading.isLoginError === true;
    const kept =
      !isRefused && isOpen(host.note) && host.silence?.isLoginError ? host.silence : null;
    const [error, isLoginError] = [kept?.error ?? latest, isRefused || kept !== null];
    // The other answers have aged while this one was awaited.
    if (host.silence === null) for (const other of [state, ...state.hosts]) other.survey = null;
    host.silence = {
      since: host.askedAt,
      waited: host.waiting,
      ...host.silence,
      error,
      isLoginError,
    };
    if (now - host.silence.since >= TRANSIENT) host.trial.healthySince = null;
    const matters = !isObserved(state, host) || isWatched(state, host) || host.status?.etcd != null;
    if (isRebooting) wait(context, host, "reboot", isLoginError && isOpen(host.note) ? error : "");
    else wait(context, host, "answer", error, matters ? undefined : BYSTANDER_POLL);
    host.checkup.isRunning ||= isWatched(state, host);
  } else {
    const status = withKnownPackages(reading.status, host.status);
    const before = { status: host.status, note: host.note, silence: host.silence };
    sawClaim(context, host, claim);
    if (host.silence !== null) host.waiting = host.silence.waited;
    if (host.status?.bootId !== status.bootId) {
      const hadBooted =
        host.note?.phase === "rebooting" && host.note.bootId !== host.status?.bootId;
      if (isWatched(state, host)) sawStrayBoot(context, host);
      else if (hadBooted) host.soak.flappedAt = now;
      host.soak.since = now - status.uptime;
      host.checkup.restarts = [];
      if (host.update.hooks?.when === "booted") host.update.hooks = null;
      host.health = null;
    }
    const isLeaderless = status.etcd?.role === "no-leader";
    host.leaderlessSince = isLeaderless ? (host.leaderlessSince ?? now) : null;
    if (host.status?.bootId !== status.bootId || host.note?.phase !== note?.phase) {
      if (host.status !== null && note !== null) tellProgress(context, host, status, note);
      host.update.phaseSince = now;
      host.update.stuckSince = null;
      host.trial.healthySince = null;
      host.trial.unjudgedSince = null;
      delete host.trial.brokenSince;
      host.trial.boots = host.note?.phase === note?.phase ? host.trial.boots + 1 : 0;
      host.waiting = null;
    }
    if (!isOpen(note)) host.update.stuckSince = null;
    host.silence = null;
    host.isChanged = false;
    host.status = status;
    host.isAhead = state.config.version !== "" && isNewer(status.version, state.config.version);
    if (note?.verdict?.state === "recovered" && host.note?.verdict?.state !== "recovered") {
      // The clock of an earlier driver may have been ahead.
      host.soak.since = Math.max(
        host.soak.since,
        Math.min(now, note.verdict.at - state.config.epoch),
      );
    }
    host.note = note;
    tellPackages(context, host);
    const failure = failureOf(state, host);
    if (failure !== null && host.soak.lateFailure === null && host.update.failure === null) {
      const isByGuard = parseReason(failure.detail) === "guard";
      tellFailure(
        context,
        host,
        state.config.version,
        isByGuard ? explainGuard(failure, before) : failure,
      );
      if (isByGuard) host.update.guardFailure = failure;
    }
    // The first look says which hosts are done. On the way back, it also says which are in need.
    if (host.lookNo === 0)
      host.checkup.isRunning = state.config.back === true || isWatched(state, host);
    if (host.checkup.isRunning && host.node !== undefined) host.node.sight = null;
  }
  host.lookNo = host.askedNo;
}

/** Reports what has changed since the last look. */
function tellProgress({ out, now }: Context, host: Tracked, status: HostStatus, note: Note): void {
  const took = host.update.stepAt === null ? null : now - host.update.stepAt;
  const running = {
    host: host.name,
    version: status.version,
    slot: bootedSlot(status)?.name ?? "",
  };
  if (host.status?.bootId !== status.bootId && isOpen(note)) {
    const isOwn = host.update.leftBoot === host.status?.bootId;
    out.facts.push({ kind: "rollout.booted", ...running, took: isOwn ? took : null });
  }
  if (host.note?.phase === note.phase) return;
  if (note.phase === "installed" && note.from !== "" && note.version !== "") {
    const slot = status.slots.find(({ isNext }) => isNext)?.name ?? "";
    out.facts.push({ kind: "rollout.installed", ...running, version: note.version, slot, took });
  } else if (note.phase === "installed" && note.patch !== undefined && isOpen(host.note)) {
    out.facts.push({ kind: "rollout.installed", ...running, version: "", slot: "", took });
  } else if (note.phase === "confirmed" && note.version === host.note?.version) {
    if (note.owesReboot) return;
    const { healthySince } = host.trial;
    const isTimed = took !== null && healthySince !== null;
    const until = isTimed ? Math.max(0, healthySince - host.update.phaseSince) : null;
    out.facts.push({ kind: "rollout.updated", ...running, took: until });
  } else if (note.phase === "failed" && note.from !== "" && running.slot === note.from) {
    out.facts.push({ kind: "rollout.returned", ...running });
  }
}

/** A reply is only a hint: the next look shows what has happened. */
export function changed(
  context: Context,
  host: Tracked,
  result: ChangeResult,
  error: string,
): void {
  const { state, now } = context;
  const request = host.pending;
  host.pending = null;
  if (request === "release") {
    host.claim = null;
    return;
  }
  if (request === "claim" && result === "ok") {
    // No real claim has this beat, so it marks a host that must be looked at again.
    host.claim = {
      driver: state.config.driver,
      beat: 0,
      expires: state.config.policy.claimExpires,
    };
  }
  const isQuick = result === "ok" && request !== "reboot";
  host.dueAt = now + (isQuick ? 0 : state.config.policy.poll);
  if (request === "reboot" && result !== "ok" && result !== "unknown") host.update.leftBoot = "";
  if (result === "stale" || result === "unknown") host.update.stuckSince ??= now;
  if (result === "fenced") fence(state, host.name, "another driver took over");
  if (isStoring(host)) {
    verdictAnswered(host, request, result, error);
    return;
  }
  if (result !== "failed") return;
  const version = (isOpen(host.note) ? host.note : null)?.version ?? state.config.version;
  const detail = request === "install" ? error : `${request} failed: ${error}`;
  const earlier = host.update.failure;
  host.update.isAbandoned =
    earlier !== null ||
    !isOpen(host.note) ||
    request === "go-back" ||
    request === "note" ||
    request === "claim";
  tellFailure(context, host, version, {
    cause: request === "install" ? "install-failed" : "step-failed",
    detail,
  });
  if (earlier !== null)
    host.update.failure = { ...earlier, detail: `${earlier.detail}; then ${detail}` };
}
