/** The installed packages. The list is long, and rpm needs a second for it, so a look reads it only after a change. */
import type { Packages } from "../../../../core/operate/status/index.js";
import { shellWord } from "../../../clients/ssh/index.js";
import type { Look } from "../look.js";

/** Readers of SQLite touch `rpmdb.sqlite-shm` and the time of the log, so only the log's size counts. */
const STAMP = `stamp=$(cd "$R/"; stat -L -c '%i %s %y' var/lib/dpkg/status var/lib/dpkg/updates \\
  var/lib/rpm/Packages* var/lib/rpm/rpmdb.sqlite usr/lib/sysimage/rpm/Packages* usr/lib/sysimage/rpm/rpmdb.sqlite 2>/dev/null)
log=$(cd "$R/"; stat -L -c %s var/lib/rpm/*-wal usr/lib/sysimage/rpm/*-wal 2>/dev/null)
part package-stamp echo $(cat "$R/proc/sys/kernel/random/boot_id") $stamp $log`;

/** A host may have both programs. Without a known database, each look reads the list. */
export const packageScript = (knownStamp: string): string => `if have dpkg-query || have rpm; then
${STAMP}
if [ -n "$stamp" ] && [ "$out" = ${shellWord(knownStamp)} ]; then :
elif have dpkg-query && { [ -s "$R/var/lib/dpkg/status" ] || ! have rpm; }; then
  part packages dpkg-query -W -f '\${db:Status-Status} \${Package} \${Version} \${Architecture}\\n'
else part packages rpm -qa --qf 'installed %{NAME} %|EPOCH?{%{EPOCH}:}|%{VERSION}-%{RELEASE} %{ARCH}\\n'
fi; fi`;

/** dpkg also lists what was removed. A package that is unpacked or half configured has its files on the host. */
const PRESENT = /^(?:installed|unpacked|half-\w+|triggers-\w+) (\S+ \S+ \S+)$/gm;

export function readPackages(look: Look): Packages {
  const stamp = look.text("package-stamp");
  if (!look.has("packages")) return { stamp };
  const lines = [...look.text("packages").matchAll(PRESENT)].map(([, line = ""]) => line);
  return { stamp, installed: lines.sort() };
}
