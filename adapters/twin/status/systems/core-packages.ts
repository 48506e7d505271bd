/** Whether a host with rpm has updated a package that needs a reboot. RHEL and its relatives write no `/run/reboot-required`. */
import type { Look } from "../look.js";

/** As `NEED_REBOOT` of dnf-plugins-core, without the kernels, which are compared by their versions. */
const CORE = "glibc linux-firmware systemd dbus dbus-broker dbus-daemon";

/** Without repositories, dnf downloads nothing and needs no cache. SUSE is left out, because zypper writes `/run/reboot-needed`. */
export const CORE_PACKAGES_SCRIPT = `if have rpm && ! have dpkg && ! have zypper; then
if have dnf; then part needs-restarting dnf -C --disablerepo='*' needs-restarting -r
elif have needs-restarting; then part needs-restarting needs-restarting -r; else out=; fi
case $out in *'Reboot is '*|*'Reboot should '*) ;; *) part rpm rpm -q --qf '%{INSTALLTIME} %{NAME}\\n' ${CORE};; esac
fi`;

/** Returns their names. If that cannot be told, the look gets the reason. */
export function updatedCorePackagesIn(look: Look): string[] {
  // The exit code is 1 both for a reboot and for an error, such as a missing plugin.
  const answer = look.output("needs-restarting");
  if (/^Reboot is required/m.test(answer)) {
    const names = [...answer.matchAll(/^ +(?:\* )?([\w.+-]+)/gm)].map(([, name = ""]) => name);
    return names.length > 0 ? names : ["core packages"];
  }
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
