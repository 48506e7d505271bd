/** Timers that are no known agent, but whose names say that they may update or reboot the host. */

import { AGENT_UNITS } from "./agents.js";
import type { Unit } from "./units.js";

const WORDS = ["update", "upgrade", "automatic", "reboot"];

/** For `systemctl show`, which matches them against the loaded units. */
export const TIMER_PATTERNS: readonly string[] = WORDS.map((word) => `*${word}*.timer`);

/** Timers of common packages that neither install an OS nor reboot. */
const HARMLESS: readonly string[] = [
  "dnf-automatic-download",
  "dnf-automatic-notifyonly",
  "flatpak-system-update",
  "geoipupdate",
  "mlocate-updatedb",
  "pkgfile-update",
  "plocate-updatedb",
  "podman-auto-update",
  "pve-daily-update",
  "sa-update",
  "transactional-update-cleanup",
  "update-engine-stub",
  "update-locatedb",
  "update-motd",
  "update-notifier-download",
  "update-notifier-motd",
  "updatedb",
].map((name) => `${name}.timer`);

/** Whether a unit is a timer that only `TIMER_PATTERNS` has found. */
export const isOtherTimer = (name: string): boolean =>
  name.endsWith(".timer") && !AGENT_UNITS.includes(name);

/** The sorted names of those that are active, or that the next boot starts. */
export function unknownTimersOf(units: ReadonlyMap<string, Unit>): string[] {
  const isOn = (unit: Unit): boolean =>
    unit.get("ActiveState") === "active" || unit.get("UnitFileState") === "enabled";
  return [...units]
    .filter(([name, unit]) => isOtherTimer(name) && isOn(unit))
    .map(([name]) => name)
    .filter((name) => WORDS.some((word) => name.includes(word)) && !HARMLESS.includes(name))
    .sort();
}
