/** When the boot ended, and how each active unit was started. What a boot has made by itself, the next one makes again. */
import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import { type Look, settingsOf } from "../look.js";
import type { Unit } from "../units.js";

/** The properties that name the units which start a unit. */
const PULLS = ["WantedBy", "RequiredBy", "BoundBy", "UpheldBy", "TriggeredBy"];

const PROPERTIES = `Id,LoadState,ActiveState,UnitFileState,FragmentPath,SourcePath,NeedDaemonReload,Type,BusName,MainPID,Triggers,${PULLS.join()},InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic,ExecStart,EnvironmentFiles,WorkingDirectory,RuntimeDirectory,RootDirectory,RootImage`;

/** `$names` has the active units. The arguments of programs may hold secrets, so they stay on the host. */
export const STARTUP_SCRIPT = `part startup systemctl show -p UserspaceTimestampMonotonic,FinishTimestampMonotonic
out=; [ -z "$names" ] || { set -f; part starts sh -c 'all=$(systemctl show -p ${PROPERTIES} -- "$@") && printf "%s\\n" "$all" |
  sed "/^ExecStart=/{/ignore_errors=yes/d; s/ ; argv.*//;}"' sh $names; set +f; }`;

export interface Startup {
  /** The active units by name, also those whose file is gone. */
  readonly units: ReadonlyMap<string, Unit>;
  /** The time since the kernel's boot. In a container too, the times of units and processes count from there. */
  readonly now: Micros;
  /** When the initramfs handed over to the systemd of the host. */
  readonly beganAt: Micros;
  /** When the boot ended; Infinity while it goes on. */
  readonly finishedAt: Micros;
}

export function readStartup(look: Look): Startup {
  const units = look.text("starts").split(/\n\n+/).map(settingsOf);
  const times = look.settings("startup");
  return {
    units: new Map(units.map((unit) => [unit.get("Id") ?? "", unit])),
    now: Number.parseFloat(look.text("uptime")) * SECOND,
    beganAt: Number(times.get("UserspaceTimestampMonotonic")),
    finishedAt: Number(times.get("FinishTimestampMonotonic")) || Infinity,
  };
}

/** The names of the units that start this one. */
export const startersOf = (unit: Unit): string[] =>
  PULLS.flatMap((property) => unit.get(property)?.match(/\S+/g) ?? []);

/** When a unit began to start, and when it was active. */
export const startOf = (unit: Unit): { readonly from: Micros; readonly to: Micros } => ({
  from: Number(unit.get("InactiveExitTimestampMonotonic")),
  to: Number(unit.get("ActiveEnterTimestampMonotonic")),
});
