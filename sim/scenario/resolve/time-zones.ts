import { zincati } from "../../../core/models/update/index.js";
import { type Scenario, START } from "../scenario.js";
import type { RawScenario } from "../schema/schema.js";
import { checkZone, zoneTable } from "../values/time-zone.js";
import type { Path, SourceDocument } from "../yaml/document.js";

/** Returns the offsets of all time zones that the scenario names. */
export function resolveTimeZones(
  source: SourceDocument,
  raw: RawScenario,
  hosts: Scenario["hosts"],
): Pick<Scenario, "timeZones"> {
  const written: (readonly [Path, string | undefined])[] = [
    [["reboot", "timezone"], raw.reboot.timezone],
    ...raw.hosts.flatMap(
      ({ timezone, reboot }, i) =>
        [
          [["hosts", i, "timezone"], timezone],
          [["hosts", i, "reboot", "timezone"], reboot?.timezone],
        ] as const,
    ),
    [["update", "timezone"], raw.update?.timezone],
    ...Object.entries(raw.update?.groups ?? {}).map(
      ([name, group]) => [["update", "groups", name, "timezone"], group.timezone] as const,
    ),
    ...raw.timeline.map((entry, i) => {
      const timezone = entry.do === "set-policy" ? entry.timezone : undefined;
      return [["timeline", i, "timezone"], timezone] as const;
    }),
  ];
  const zones = new Map<string, NonNullable<Scenario["timeZones"]>[number]>();
  for (const [path, name] of written) {
    if (name === undefined || name === "UTC" || zones.has(name)) continue;
    if (!checkZone(source, path, name)) continue;
    const table = zoneTable(name, raw.date ?? START, raw.duration);
    if (table !== null) zones.set(name, { name, table });
  }
  // Zincati itself refuses a zone that doesn't exist.
  for (const ignition of new Set(hosts.map((host) => host.ignition))) {
    const fragments = zincati.readFragments(Object.entries(ignition?.files ?? {}));
    const name = fragments.ok ? fragments.settings.updates?.periodic?.time_zone : undefined;
    if (name === undefined || name === "UTC" || zones.has(name)) continue;
    const table = zoneTable(name, raw.date ?? START, raw.duration);
    if (table !== null) zones.set(name, { name, table });
  }
  return zones.size === 0 ? {} : { timeZones: [...zones.values()] };
}
