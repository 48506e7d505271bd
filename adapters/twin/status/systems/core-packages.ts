/**
 * Whether a host with rpm has updated a package that needs a reboot. RHEL and its relatives write no `/run/reboot-required`.
 *
 * `dnf needs-restarting` makes the same comparison, but must not be asked: that of dnf5 writes `/run/reboot-required`, for which
 * kured reboots the host.
 */
import type { Look } from "../look.js";

/** `CORE_PACKAGE_NAMES` in `libdnf5/rpm/package_query.cpp` of dnf5 5.4, which includes `NEED_REBOOT` of dnf 4. */
const CORE = [
  "kernel kernel-core kernel-PAE kernel-rt kernel-smp kernel-xen linux-firmware microcode_ctl",
  "glibc gnutls openssl-libs systemd udev hal dbus dbus-broker dbus-daemon",
].join(" ");

/**
 * Prints the names that drop-ins add, for dnf 4 and for dnf5. A local file of dnf5 replaces the packaged one of its name. Lines that
 * are no name are skipped, so that rpm takes none for an option.
 */
const DROP_INS = `for f in "$R"/etc/dnf/plugins/needs-restarting.d/*.conf "$R"/etc/dnf/suggest-reboot.d/*.conf "$R"/usr/share/dnf5/suggest-reboot.d/*.conf; do
  case $f in "$R"/usr/*) [ ! -e "$R/etc/dnf/suggest-reboot.d/\${f##*/}" ] || continue;; esac
  sed -n 's/^[[:space:]]*\\([[:alnum:]_][[:alnum:]._+-]*\\)[[:space:]]*$/\\1/p' "$f"; echo
done 2>/dev/null`;

/** SUSE is left out, because zypper writes `/run/reboot-needed`. */
export const CORE_PACKAGES_SCRIPT = `if have rpm && ! have dpkg && ! have zypper; then
added=$(${DROP_INS})
part rpm rpm -q --qf '%{INSTALLTIME} %{NAME}\\n' ${CORE} $added
fi`;

/** Returns their names. If that cannot be told, the look gets the reason. */
export function updatedCorePackagesIn(look: Look): string[] {
  if (!look.has("rpm")) return [];
  // rpm also fails for each package that the host lacks.
  const lines = look.output("rpm").split("\n");
  const installed = lines.flatMap((line) => {
    const [, seconds, name] = /^(\d+) (\S+)$/.exec(line) ?? [];
    return name === undefined ? [] : { name, age: look.ago(Number(seconds)) };
  });
  if (installed.length === 0 && !look.hasSucceeded("rpm")) look.miss("updates", "rpm");
  return installed.flatMap(({ name, age }) => (age !== null && age < look.uptime ? name : []));
}
