/** The programs that somebody has started by hand, and left running. */
import { type BootRisk, STEADY } from "../../../../core/operate/status/index.js";
import { type Look, TICK } from "../look.js";
import type { Startup } from "./startup.js";

/** Without pam_systemd, a login stays in the service of sshd. */
export const LOGIN_SCRIPT = `(cd "$R/proc" && grep -lsE '/(session-[^/]*[.]scope|sshd?(@.*)?[.]service)$' [0-9]*/cgroup |
  sed 's,cgroup$,stat,' | while read -r p; do read -r line <"$p" && printf '%s\\n' "$line"; done) 2>/dev/null | part logins cat
have ss && part sockets ss -lntup`;

/** These belong to a login, also if they outlast it. */
const OF_LOGIN =
  /^(?:sshd?\b|login|tmux|screen|mosh|zellij|(?:ba|z|da|fi)?sh$|sudo|sleep|gpg-agent|dirmngr|keyboxd|scdaemon|dbus-|catatonit|podman pause)/i;

/** From here on, Linux chooses ports at random, as for the servers of editors. */
const RANDOM_PORTS_FROM = 32_768;

/** A program counts if it has left its parent or serves a port. Others are commands at which somebody still sits. */
export function programRisks(look: Look, { units, now }: Startup): BootRisk[] {
  const sockets = [...look.text("sockets").matchAll(/:(\d+) .*users:(.*)$/gm)];
  const serves = (pid: string | undefined): boolean =>
    sockets.some(
      ([, port, users]) => Number(port) < RANDOM_PORTS_FROM && users?.includes(`pid=${pid},`),
    );
  const stats = look.text("logins").matchAll(/^(\d+) \((.*)\) [^ZX] (\d+)(?: \S+){17} (\d+) /gm);
  const ofLogins = [...stats]
    .filter(([, , program = ""]) => !OF_LOGIN.test(program))
    .filter(([, pid, , parent, ticks]) => {
      const isSettled = now - Number(ticks) * TICK >= STEADY;
      return serves(pid) || (parent === "1" && isSettled);
    })
    .map(([, , program]) => ({ name: `program ${program}`, reason: "was started from a login" }));
  const transient = [...units]
    .filter(([, unit]) => unit.get("UnitFileState") === "transient" && serves(unit.get("MainPID")))
    .map(([name]) => ({ name, reason: "serves a port, but was started by systemd-run" }));
  return [...ofLogins, ...transient];
}
