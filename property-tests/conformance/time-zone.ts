import type { ZoneTable } from "../../core/models/update/index.js";
import type { Zone } from "../../core/rules/policy/index.js";

const zones = new Map<string, Zone>();

/** The UTC offsets of an IANA time zone, from the tables of the JavaScript runtime. */
export function zoneNamed(name: string): Zone {
  let zone = zones.get(name);
  if (zone === undefined) {
    const format = new Intl.DateTimeFormat("en-US", {
      timeZone: name,
      hourCycle: "h23",
      year: "numeric",
      month: "numeric",
      day: "numeric",
      hour: "numeric",
      minute: "numeric",
      second: "numeric",
    });
    zone = (epochSeconds) => {
      const parts = new Map(
        format.formatToParts(epochSeconds * 1_000).map((part) => [part.type, Number(part.value)]),
      );
      const get = (type: Intl.DateTimeFormatPartTypes) => parts.get(type) ?? 0;
      const local = Date.UTC(
        get("year"),
        get("month") - 1,
        get("day"),
        get("hour"),
        get("minute"),
        get("second"),
      );
      return local / 1_000 - epochSeconds;
    };
    zones.set(name, zone);
  }
  return zone;
}

const STEP_SECONDS = 6 * 60 * 60;

/**
 * Returns the table of an IANA time zone for a period, in seconds since 1970. Null for an unknown name; names are
 * case-sensitive, as they are on a host.
 */
export function zoneTable(name: string, from: number, to: number): ZoneTable | null {
  if (!isZone(name)) return null;
  const zone = zoneNamed(name);
  const changes: { from: number; offset: number }[] = [];
  for (let at = from; at < to; at += STEP_SECONDS) {
    if (zone(at) === zone(at + STEP_SECONDS)) continue;
    let [before, after] = [at, at + STEP_SECONDS];
    while (after - before > 1) {
      const middle = Math.floor((before + after) / 2);
      if (zone(middle) === zone(at)) before = middle;
      else after = middle;
    }
    changes.push({ from: after, offset: zone(after) });
  }
  return { offset: zone(from), changes };
}

function isZone(name: string): boolean {
  if (!/^[A-Z]/.test(name)) return false;
  try {
    const { timeZone } = new Intl.DateTimeFormat("en-US", { timeZone: name }).resolvedOptions();
    return timeZone === name || timeZone.toLowerCase() !== name.toLowerCase();
  } catch {
    return false;
  }
}
