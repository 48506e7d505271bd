/** The services, timers, sockets and mounts of a host, as systemd lists them. */
import { DAY, SECOND } from "../../../../core/kernel/index.js";
import { unescapeName } from "../../../../core/models/systemd/index.js";
import { type RestartedService, STEADY } from "../../../../core/operate/status/index.js";
import type { Look } from "../look.js";
import { type Unit, unitsOf } from "../units.js";
import type { Sorted } from "./sorted.js";

const PROPERTIES =
  "Id,ControlGroup,UnitFileState,FragmentPath,ActiveState,SubState,Result,Type,BusName,WantedBy,RequiredBy,TriggeredBy,Restart,NRestarts,ExecMainStartTimestampMonotonic";

/** The kernel's mounts, and those of sessions, snaps and containers. The script leaves them out, because a node has thousands. */
const PASSING_MOUNTS =
  "(run|sys|proc|dev|snap|tmp|var-snap|var-lib-(docker|containers|containerd|kubelet|rancher|k0s|snapd|lxd|incus|machines|nfs))-.*mount";

/** `SD_MESSAGE_UNIT_FAILURE_RESULT`, whose text is `shop.service: Failed with result 'exit-code'.` */
const FAILURE_MESSAGE = "d9b373ed55a64feb8242e02dbe79a49c";

export const UNIT_SCRIPT = `part active systemctl list-units --type=service,timer,socket,mount --state=active,reloading,activating,deactivating --plain --no-legend --full
names=$(printf '%s\\n' "$out" | sed -n 's/^ *\\([^ ]*\\.[a-z]*\\) .*/\\1/p' | grep -vxE '${PASSING_MOUNTS}')
[ -z "$names" ] || (set -f; part baseline systemctl show -p ${PROPERTIES} -- $names
  case $out in *NRestarts=[1-9]*) part crashes journalctl -q -b --since=-${STEADY / SECOND}s -o cat _PID=1 MESSAGE_ID=${FAILURE_MESSAGE};; esac)
part autofs grep ' autofs ' "$R/proc/mounts"`;

/** Logins start and end the first kinds. The last fail at some boots of a healthy host. */
const PASSING_SERVICES = /^(?:user|user-runtime-dir|autovt)@|getty|-wait-online[.@]/;

const PACEMAKER = "pacemaker.service";

type Need = "required" | "optional" | "none";

export interface Units extends Sorted {
  /** The names of all services that are active. */
  readonly services: readonly string[];
  /** The services, timers and sockets that are active. */
  readonly active: ReadonlyMap<string, Unit>;
  /** The names of those among them that are no jobs or logins. */
  readonly lasting: readonly string[];
  readonly restarted: readonly RestartedService[];
}

export function readUnits(look: Look): Units {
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
  const started = units.filter(([name]) => !name.endsWith(".mount"));
  const withNeed = (need: Need) => started.filter(([, unit]) => needOf(unit, look) === need);
  const namesOf = (some: typeof units): string[] => some.map(([name]) => name);
  const required = withNeed("required");
  const mounts = units.flatMap(([name, unit]) => mountOf(name, unit, look) ?? []);
  return {
    required: [...namesOf(required), ...mounts],
    optional: namesOf(withNeed("optional")),
    varying: [],
    services: namesOf(units).filter((name) => name.endsWith(".service")),
    active: new Map(started),
    lasting: namesOf(started.filter(([, unit]) => !isPassing(unit))),
    restarted,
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

const pathOf = (mountUnit: string): string =>
  unescapeName(`-${mountUnit.slice(0, -".mount".length)}`).replace("//", "/");

/** Its name in a baseline. */
export const mountName = (mountUnit: string): string => `mount ${pathOf(mountUnit)}`;

/** Undefined unless the unit is a mount that stays. */
function mountOf(name: string, unit: Unit, look: Look): string | undefined {
  if (!name.endsWith(".mount")) return undefined;
  const path = pathOf(name);
  const onDemand = [...look.text("autofs").matchAll(/^\S+ (\S+)/gm)].map(([, folder]) => folder);
  const comesAndGoes =
    onDemand.some((folder) => `${path}/`.startsWith(`${folder}/`)) ||
    /^(?:overlay|squashfs|nsfs)$/.test(unit.get("Type") ?? "") ||
    // The folder of a container, or a snapshot of ZFS.
    /[0-9a-f]{64}|\/\.zfs\//.test(path);
  return comesAndGoes ? undefined : mountName(name);
}
