/** Says why a boot was not confirmed. The guard unit knows only that its time ran out. */
import type { HostUpdateFailure } from "./events.js";
import type { Tracked } from "./tracked.js";

/** What the real and the simulated guard unit write, as long as no driver has added to it. */
const BY_GUARD = /^no driver confirmed [^;]*$/;

export const NOT_JUDGED = "the release has not been judged";

/** Whether an error of SSH shows a host that runs, but allows no login. The other errors are part of every reboot. */
export function isLoginError(error: string): boolean {
  return /host key|known_hosts|accepted none of the keys|sudo asks for|has no sudo/.test(error);
}

/** Adds what the driver has seen to a failure of the guard unit. `before` is the host before the look that found it. */
export function explainGuard(
  failure: HostUpdateFailure,
  before: Pick<Tracked, "status" | "note" | "silence">,
): HostUpdateFailure {
  if (!BY_GUARD.test(failure.detail)) return failure;
  const { status, note, silence } = before;
  const hasMissedBoot = status !== null && status.bootId === note?.bootId;
  if (silence !== null && (hasMissedBoot || isLoginError(silence.error))) {
    return {
      ...failure,
      detail: `${failure.detail}; the driver could not reach it: ${silence.error}`,
    };
  }
  return status === null ? { ...failure, detail: `${failure.detail}; ${NOT_JUDGED}` } : failure;
}

/** The failure in a note, with what `explainGuard` has added to it. */
export function withExplanation({ update }: Tracked, noted: HostUpdateFailure): HostUpdateFailure {
  const told = update.failure;
  return BY_GUARD.test(noted.detail) && told?.detail.startsWith(noted.detail) ? told : noted;
}
