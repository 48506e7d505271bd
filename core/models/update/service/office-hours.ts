import { HOUR, type Micros, SECOND } from "../../../kernel/index.js";
import { UTC_TABLE, type ZoneTable, zoneOf } from "../../../rules/policy/index.js";
import type { NebraskaPolicy, ServiceConfig } from "./state.js";

const DAY_SECONDS = 86_400;

/**
 * Whether it is Monday to Friday, 09:00 to 16:59, in the policy's time zone. In an unknown zone it
 * never is.
 */
export function isOfficeHour(config: ServiceConfig, policy: NebraskaPolicy, now: Micros): boolean {
  const table = tableOf(config, policy);
  if (table === null) return false;
  const seconds = Math.floor((config.epoch + now) / SECOND);
  return isOpen(seconds + zoneOf(table)(seconds));
}

/** Returns the beginning of the next office hours, or `now` within them. Null in an unknown zone. */
export function nextOfficeHour(
  config: ServiceConfig,
  policy: NebraskaPolicy,
  now: Micros,
): Micros | null {
  const table = tableOf(config, policy);
  if (table === null) return null;
  let at = Math.floor((config.epoch + now) / SECOND);
  const changes = table.changes.filter(({ from }) => from > at);
  // The offset is constant between two changes.
  for (const end of [...changes.map(({ from }) => from), Number.POSITIVE_INFINITY]) {
    const offset = zoneOf(table)(at);
    const opening = nextOpening(at + offset) - offset;
    if (opening < end) return Math.max(opening * SECOND - config.epoch, now);
    at = end;
  }
  return null;
}

function tableOf(config: ServiceConfig, { timezone }: NebraskaPolicy): ZoneTable | null {
  if (timezone === "UTC") return UTC_TABLE;
  return config.zones.find(({ name }) => name === timezone)?.table ?? null;
}

/** `local` is in seconds since 1970, by the clocks of the zone. */
function isOpen(local: number): boolean {
  const day = Math.floor(local / DAY_SECONDS);
  const weekday = (((day + 4) % 7) + 7) % 7;
  const hour = Math.floor(((local - day * DAY_SECONDS) * SECOND) / HOUR);
  return weekday >= 1 && weekday <= 5 && hour >= 9 && hour < 17;
}

function nextOpening(local: number): number {
  if (isOpen(local)) return local;
  const nine = Math.floor(local / DAY_SECONDS) * DAY_SECONDS + (9 * HOUR) / SECOND;
  let opening = nine > local ? nine : nine + DAY_SECONDS;
  while (!isOpen(opening)) opening += DAY_SECONDS;
  return opening;
}
