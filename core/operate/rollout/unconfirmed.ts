/** Says why a boot was not confirmed. The guard unit knows only that its time ran out. */
import type { HostUpdateFailure } from "./events.js";
import type { Tracked } from "./tracked.js";

/** Adds what the driver has seen to a failure of the guard unit. `before` is the host before the look that found it. */
export function explainGuard(
  failure: HostUpdateFailure,
  { status, note, silence }: Pick<Tracked, "status" | "note" | "silence">,
): HostUpdateFailure {
  const adding = (clause: string): HostUpdateFailure => ({
    ...failure,
    detail: `${failure.detail}; ${clause}`,
  });
  const hasMissedBoot = status !== null && status.bootId === note?.bootId;
  if (silence !== null && (hasMissedBoot || silence.isLoginError))
    return adding(`the driver could not reach it: ${silence.error}`);
  return status === null ? adding("the release has not been judged") : failure;
}

/** The failure in a note, with what `explainGuard` has added to it. */
export function withExplanation({ update }: Tracked, noted: HostUpdateFailure): HostUpdateFailure {
  return noted.detail === update.guardFailure?.detail ? (update.failure ?? noted) : noted;
}
