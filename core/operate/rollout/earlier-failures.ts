import type { HostUpdateFailure, Note } from "./events.js";
import { lateFailureIn } from "./state.js";

/** A note remembers so many releases that have failed. */
const FAILURES_KEPT = 8;

/** The failures that a note about `version` takes over from the note before it. */
export function earlierFailures(old: Note | null, version: string): Pick<Note, "earlier"> {
  const late = lateFailureIn(old);
  // Older drivers call a note damaged if they don't know a cause.
  const failure: HostUpdateFailure | null =
    old?.failure ?? (late && { ...late, cause: "unhealthy" });
  const last = old === null || failure === null ? [] : [{ version: old.version, ...failure }];
  const earlier = [...last, ...(old?.earlier ?? [])]
    .filter((failed) => failed.version !== version)
    .slice(0, FAILURES_KEPT);
  return earlier.length > 0 ? { earlier } : {};
}
