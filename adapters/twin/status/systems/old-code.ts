/**
 * Services that still run code which a package has replaced. Most libraries ask for no reboot and restart nothing, so their fix is
 * installed, but not in effect.
 */
import { listNames } from "../../../../core/text/words/index.js";
import { shellWord } from "../../../clients/ssh/index.js";
import type { Look } from "../look.js";

const DATABASES = `var/lib/dpkg/status var/lib/rpm/Packages* var/lib/rpm/rpmdb.sqlite usr/lib/sysimage/rpm/Packages* \\
  usr/lib/sysimage/rpm/rpmdb.sqlite lib/apk/db/installed var/lib/pacman/local`;

/** The processes of sessions and containers are in other groups. */
const OF_SERVICE = String.raw`/system\.slice/(.*\.slice/)?[^/]+\.service$`;

/** An executable mapping of a file that is gone from the folders of packages. */
const REPLACED = String.raw`^[^ ]+ ..x. [^/]* /(usr|lib[^/]*|s?bin|opt)/.* \(deleted\)$`;

const SCAN = `cd "$1/proc" || exit
groups=$(grep -sE '${OF_SERVICE}' /dev/null [0-9]*/cgroup); printf '%s\\n' "$groups"
grep -sE '${REPLACED}' /dev/null $(printf '%s\\n' "$groups" | sed 's,/cgroup:.*,/maps,' | sort -u) | sed 's,/maps:[^/]*, ,'`;

/** It reads no process of a host whose packages have not changed since its boot. */
export const OLD_CODE_SCRIPT = `changed=$(cd "$R/"; stat -L -c %Y ${DATABASES} 2>/dev/null | sort -n | tail -n 1)
if [ -z "$changed" ] || [ "$changed" -ge $(($(date +%s) - $(cut -d. -f1 "$R/proc/uptime"))) ]; then
part packages-changed echo $changed
part old-code sh -c ${shellWord(SCAN)} sh "$R"
fi`;

/** Java and others unpack a library there, load it, and delete it. */
const TEMPORARY = /\/(?:te?mp|\.?cache)\//;

/** Returns words such as `the old libssl.so.3 in nginx.service`; undefined if there is none. */
export function oldCodeIn(look: Look): string | undefined {
  if (!look.has("old-code")) return undefined;
  const changed = look.ago(Number(look.text("packages-changed")));
  if (changed !== null && changed > look.uptime) return undefined;
  if (!look.hasSucceeded("old-code")) look.miss("updates", "old-code");
  else if (changed !== null && !look.isRoot) look.doubt("updates", "needs root");
  const text = look.text("old-code");
  const groups = text.matchAll(/^(\d+)\/cgroup:.*\/(.+)$/gm);
  const serviceOf = new Map(groups.map(([, pid, service = ""]) => [pid, service]));
  const mapped = [...text.matchAll(/^(\d+) (\/.*) \(deleted\)$/gm)].filter(
    ([, , path = ""]) => !TEMPORARY.test(path),
  );
  if (mapped.length === 0) return undefined;
  const some = (names: readonly string[]): string => listNames([...new Set(names)].sort());
  // dpkg and rpm rename a file before they remove it.
  const files = mapped.map(([, , path = ""]) => path.replace(/.*\/|\.dpkg-\w+$|;\w{8}$/g, ""));
  return `the old ${some(files)} in ${some(mapped.flatMap(([, pid]) => serviceOf.get(pid) ?? []))}`;
}
