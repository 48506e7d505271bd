/**
 * Reads what a host runs, and so must run after an update. Most of this file tells that from what comes and goes on a healthy
 * host, which would be a false alarm.
 */
import { DAY, SECOND } from "../../../core/kernel/index.js";
import { unescapeName } from "../../../core/models/systemd/index.js";
import {
  type HostStatus,
  type RestartedService,
  STEADY,
} from "../../../core/operate/status/index.js";
import type { Look } from "./look.js";
import { type Unit, unitsOf } from "./units.js";

const PROPERTIES =
  "Id,UnitFileState,FragmentPath,ActiveState,SubState,Result,Type,BusName,WantedBy,RequiredBy,TriggeredBy,Restart,NRestarts,ExecMainStartTimestampMonotonic";

/** The kernel's mounts, and those of sessions, snaps and containers. The script leaves them out, because a node has thousands. */
const PASSING_MOUNTS =
  "(run|sys|proc|dev|snap|tmp|var-snap|var-lib-(docker|containers|containerd|kubelet|rancher|k0s|snapd|lxd|incus|machines|nfs))-.*mount";

/** `SD_MESSAGE_UNIT_FAILURE_RESULT`, whose text is `shop.service: Failed with result 'exit-code'.` */
const FAILURE_MESSAGE = "d9b373ed55a64feb8242e02dbe79a49c";

/** The kernel lists the sockets that listen (0A) first, so sed ends before the connections, of which a proxy has many. */
export const BASELINE_SCRIPT = `part active systemctl list-units --type=service,mount --state=active,reloading,activating,deactivating --plain --no-legend --full
names=$(printf '%s\\n' "$out" | sed -n 's/^ *\\([^ ]*\\.[a-z]*\\) .*/\\1/p' | grep -vxE '${PASSING_MOUNTS}')
[ -z "$names" ] || (set -f; part baseline systemctl show -p ${PROPERTIES} -- $names
  case $out in *NRestarts=[1-9]*) part crashes journalctl -q -b --since=-${STEADY / SECOND}s -o cat _PID=1 MESSAGE_ID=${FAILURE_MESSAGE};; esac)
part autofs grep ' autofs ' "$R/proc/mounts"
for f in tcp tcp6; do
  sed -n -e 's/^ *[0-9]*: [0-9A-F]*:\\(....\\) [0:]* 0A .*/\\1/p' -e t -e '1!q' "$R/proc/net/$f" 2>/dev/null
done | part ports cat`;

/** Logins start and end the first kinds. The last fail at some boots of a healthy host. */
const PASSING_SERVICES = /^(?:user|user-runtime-dir|autovt)@|getty|-wait-online[.@]/;

/** From here on, Linux chooses ports at random. */
const EPHEMERAL_PORT = 32_768;

/** The ports that change on a host with such a unit: forwarded X11, those of Ceph's daemons, and those of pods or of a cluster's resources. */
const CHANGING_PORTS: readonly (readonly [unit: RegExp, from: number, to: number])[] = [
  [/^sshd?[.@]/, 6_010, 6_099],
  [/^ceph-/, 6_800, 7_568],
  [/^(?:kubelet|k3s|rke2-|k0s|snap\.microk8s|pacemaker)/, 1, EPHEMERAL_PORT],
];

const PACEMAKER = "pacemaker.service";

type Need = "required" | "optional" | "none";

/** Returns nothing if the script was not asked for it. If it could not be read, the look gets the reason. */
export function baselineOf(look: Look): Pick<HostStatus, "baseline" | "notEnabled" | "restarted"> {
  if (!look.has("active")) return {};
  const failed = ["active", "baseline"].find((part) => look.has(part) && !look.hasSucceeded(part));
  if (failed !== undefined) {
    look.miss("baseline", failed);
    return {};
  }
  const all = unitsOf(look, "baseline");
  // Pacemaker moves what it has started to another host, where it may stay.
  const staysHere = (unit: Unit): boolean => !all.has(PACEMAKER) || startsAtBoot(unit);
  const listed = [...all]
    .filter(([, unit]) => staysHere(unit))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const restarted = listed
    .filter(([, unit]) => !isPassing(unit) && isJustRestarted(unit, look))
    .map(([name, unit]): RestartedService => ({ name, hasCrashed: hasCrashed(name, unit, look) }));
  const units = listed.filter(([, unit]) => !isInTransition(unit));
  const services = units.filter(([name]) => name.endsWith(".service"));
  const withNeed = (need: Need) => services.filter(([, unit]) => needOf(unit, look) === need);
  const namesOf = (some: typeof units): string[] => some.map(([name]) => name);
  const required = withNeed("required");
  const mounts = units.flatMap(([name, unit]) => mountOf(name, unit, look) ?? []);
  const notEnabled = namesOf(required.filter(([, unit]) => !startsAtBoot(unit)));
  return {
    baseline: {
      required: [...namesOf(required), ...mounts, ...portsOf(look, namesOf(services))],
      optional: namesOf(withNeed("optional")),
    },
    ...(notEnabled.length > 0 && { notEnabled }),
    ...(restarted.length > 0 && { restarted }),
  };
}

const isInTransition = (unit: Unit): boolean => /activating$/.test(unit.get("ActiveState") ?? "");

const hasBadResult = (unit: Unit): boolean => (unit.get("Result") ?? "success") !== "success";

/** Whether a service comes and goes on a healthy host. The job of a timer may fail by chance. */
function isPassing(unit: Unit): boolean {
  const isJob =
    unit.get("UnitFileState") === "transient" || unit.get("TriggeredBy")?.includes(".timer");
  return isJob || PASSING_SERVICES.test(unit.get("Id") ?? "");
}

/** Whether systemd is about to restart a service, or has done so less than `STEADY` ago. */
function isJustRestarted(unit: Unit, look: Look): boolean {
  if (unit.get("SubState")?.startsWith("auto-restart")) return true;
  if (!(Number(unit.get("NRestarts")) > 0)) return false;
  // In a container too, both times count from the boot of the kernel.
  const now = Number.parseFloat(look.text("uptime")) * SECOND;
  const runsFor = now - Number(unit.get("ExecMainStartTimestampMonotonic"));
  return runsFor < STEADY || isInTransition(unit) || hasBadResult(unit);
}

/**
 * Whether the last run of a restarted service has failed. Each start resets `Result`, so while the service runs only the journal
 * shows that, or a `Restart=` that applies to nothing but failures.
 */
function hasCrashed(name: string, unit: Unit, look: Look): boolean {
  if (hasBadResult(unit)) return true;
  if (unit.get("SubState")?.startsWith("auto-restart")) return false;
  const failures = look.text("crashes").split("\n");
  return (
    /^on-(?!success)/.test(unit.get("Restart") ?? "") ||
    failures.some((line) => line.startsWith(`${name}: `))
  );
}

function needOf(unit: Unit, look: Look): Need {
  if (isPassing(unit) || isJustRestarted(unit, look)) return "none";
  const text = (property: string): string => unit.get(property) ?? "";
  const fileState = text("UnitFileState");
  const restarts = Number(text("NRestarts"));
  const mayEnd =
    // Such a unit has done its work.
    text("SubState") === "exited" ||
    // A socket or D-Bus starts it on demand.
    text("TriggeredBy") !== "" ||
    (text("BusName") !== "" && text("WantedBy") === "") ||
    (fileState === "static" && !text("FragmentPath").startsWith("/etc/")) ||
    // fleet moves these between hosts.
    fileState === "linked-runtime" ||
    // A worker may exit and be restarted as a matter of course.
    restarts > 1 + look.uptime / DAY;
  return mayEnd ? "optional" : "required";
}

const startsAtBoot = (unit: Unit): boolean =>
  /^(?:enabled|generated)/.test(unit.get("UnitFileState") ?? "") ||
  Boolean(unit.get("WantedBy") || unit.get("RequiredBy"));

/** Undefined unless the unit is a mount that stays. */
function mountOf(name: string, unit: Unit, look: Look): string | undefined {
  if (!name.endsWith(".mount")) return undefined;
  const path = unescapeName(`-${name.slice(0, -".mount".length)}`).replace("//", "/");
  const onDemand = [...look.text("autofs").matchAll(/^\S+ (\S+)/gm)].map(([, folder]) => folder);
  const comesAndGoes =
    onDemand.some((folder) => `${path}/`.startsWith(`${folder}/`)) ||
    /^(?:overlay|squashfs|nsfs)$/.test(unit.get("Type") ?? "") ||
    // The folder of a container, or a snapshot of ZFS.
    /[0-9a-f]{64}|\/\.zfs\//.test(path);
  return comesAndGoes ? undefined : `mount ${path}`;
}

function portsOf(look: Look, services: readonly string[]): string[] {
  const changing = CHANGING_PORTS.filter(([unit]) => services.some((name) => unit.test(name)));
  const listening = look.text("ports").match(/^[0-9A-F]{4}$/gm) ?? [];
  return [...new Set(listening.map((hex) => Number.parseInt(hex, 16)))]
    .filter((port) => port < EPHEMERAL_PORT)
    .filter((port) => changing.every(([, from, to]) => port < from || port > to))
    .sort((a, b) => a - b)
    .map((port) => `port ${port}`);
}
