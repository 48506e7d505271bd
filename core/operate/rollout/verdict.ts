/**
 * Stores on a host that is done what its checkups have shown, because the next driver may find it repaired, or between two
 * crashes. The note keeps the phase `confirmed`, so that guard units and older drivers read it as before.
 */
import type { HostStatus } from "../status/index.js";
import { keptSlot } from "./back.js";
import { change } from "./change.js";
import { earlierFailures } from "./earlier-failures.js";
import type { ChangeResult, LateHealth, Note } from "./events.js";
import {
  type Context,
  type DriverState,
  isHeld,
  isObserved,
  isOpen,
  isStoring,
  TRANSIENT,
} from "./state.js";
import type { Tracked } from "./tracked.js";
import { rolloutStart } from "./turn.js";

/** After so many requests without a result, a verdict no longer holds up the rollout. */
const TRIES = 10;

/** The last verdict about this release on a host, by any driver. */
export function verdictOf({ config }: DriverState, host: Tracked): LateHealth | undefined {
  const stored = host.note?.version === config.version ? host.note.verdict : undefined;
  return host.soak.judged?.verdict ?? stored;
}

/** Makes a verdict due to be stored, if it is news. */
export function setVerdict(state: DriverState, host: Tracked, verdict: LateHealth): void {
  const { config } = state;
  if (config.back || isObserved(state, host)) return;
  const last = verdictOf(state, host)?.state;
  // Only health ends a failure, so a retry that is interrupted leaves it in place.
  if (last === verdict.state || (last === "failed" && verdict.state === "unhealthy")) return;
  // Without a release, a host is also done if it never needed its reboot.
  const isUntouched = config.version === "" && host.note?.driver !== config.driver;
  if (isUntouched && (last === undefined || last === "recovered")) return;
  host.soak.judged = { verdict, triesLeft: TRIES, sentAtLook: 0 };
}

/** Sends the verdicts that are due to the hosts that are claimed. */
export function storeVerdicts(context: Context): void {
  const { state, now } = context;
  const { version } = state.config;
  for (const host of state.hosts) {
    const { status, silence, note } = host;
    const { judged } = host.soak;
    if (!isStoring(host) || !judged || status === null || host.pending !== null) continue;
    if (silence !== null) {
      if (state.ending !== null && now - silence.since >= TRANSIENT) giveUp(host, silence.error);
    } else if (isOpen(note) || (version !== "" && status.version !== version)) {
      delete host.soak.judged;
    } else if (isHeld(state, host) && host.claim?.beat !== 0 && host.lookNo > judged.sentAtLook) {
      judged.sentAtLook = host.lookNo;
      const after: Note = { ...noteOfRelease(state, status, note), verdict: judged.verdict };
      const { waiting } = host;
      change({ ...context, host, status }, { kind: "note" }, note, after);
      // This begins no update. The host must go on holding up the others while it is unhealthy.
      host.isChanged = false;
      host.waiting = waiting;
    }
  }
}

/** A host that got the release in another way has no note about it yet. */
function noteOfRelease(state: DriverState, status: HostStatus, note: Note | null): Note {
  const { version, driver } = state.config;
  if (note?.version === version) return note;
  const { earlier: _, lastUpdate: _last, ...rest }: Partial<Note> = note ?? {};
  return {
    ...rest,
    phase: "confirmed",
    version,
    from: keptSlot(status, note)?.name ?? "",
    bootId: status.bootId,
    driver,
    isMember: false,
    oldError: status.installError,
    rolloutAt: rolloutStart(state),
    hostAt: rolloutStart(state),
    failure: null,
    ...earlierFailures(note, version),
  };
}

/** The reply to the claim or the note for a verdict. A host that can't store it has not failed for that reason. */
export function verdictAnswered(
  host: Tracked,
  request: Tracked["pending"],
  result: ChangeResult,
  error: string,
): void {
  const { judged } = host.soak;
  if (judged === undefined) return;
  if (result === "ok") {
    if (request === "note") judged.triesLeft = 0;
  } else if (result === "failed" || --judged.triesLeft === 0) giveUp(host, error || "it is busy");
}

function giveUp(host: Tracked, reason: string): void {
  if (host.soak.judged !== undefined) host.soak.judged.triesLeft = 0;
  if (host.soak.lateFailure === null) return;
  const detail = `${host.soak.lateFailure.detail}; the next run may not know this, because the host could not store it: ${reason}`;
  host.soak.lateFailure = { ...host.soak.lateFailure, detail };
  host.soak.isFailureUnstored = true;
}
