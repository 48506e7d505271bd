/** The locks of systemd-logind that block a shutdown. See org.freedesktop.login1(5). */
import { type Look, quotableMessage } from "./look.js";

/** logind keeps a file for each lock, so most looks need no request. */
const HAS_LOCKS = '[ -n "$(ls "$R/run/systemd/inhibit" 2>/dev/null)" ]';

/** Prints `a(ssssuu) COUNT`, and for each lock `"WHAT" "WHO" "WHY" "MODE" UID PID`. */
const LIST =
  "busctl --timeout=3 call org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager ListInhibitors";

/** Both grep and JavaScript read this. A lock of the mode `delay` ends by itself. */
const TEXT = String.raw`"(([^"\\]|\\.)*)"`;
const BLOCKING = `[0-9] "[a-z:-]*shutdown[a-z:-]*" ${TEXT} ${TEXT} "block(-weak)?"`;

export const INHIBITOR_SCRIPT: string = `${HAS_LOCKS} && part inhibitors ${LIST}`;

/** A command that succeeds if a lock blocks the reboot, or if there are locks that cannot be listed. */
export const IS_INHIBITED: string = `{ ${HAS_LOCKS} && { ! locks=$(${LIST} 2>/dev/null) || printf '%s\\n' "$locks" | grep -qE '${BLOCKING}'; }; }`;

const UNLISTED = "an unknown program (logind has locks, but does not list them)";

/** Each lock as `who (why)`, sorted. Locks that cannot be listed count as one that blocks. */
export function inhibitorsOf(look: Look): string[] {
  const text = look.text("inhibitors");
  if (look.has("inhibitors") && text === "") {
    look.miss("inhibitors", "inhibitors");
    return [UNLISTED];
  }
  return [...text.matchAll(new RegExp(BLOCKING, "g"))]
    .map(([, who, , why]) => quotableMessage(`${who} (${why})`.replace(/\\(["'\\])/g, "$1")))
    .sort();
}
