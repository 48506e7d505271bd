import type { Micros } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import { compareNames, type Timeline, type UnitSpan } from "../../timeline/index.js";
import { simplified } from "./bars.js";
import type { Bar, Lane } from "./incident.js";

/** Returns a lane for each unit of fleet: where it ran, and when it should have. */
export function unitLanes(
  timeline: Timeline,
  barsMax: number,
  isSpecial: (unit: string) => boolean,
): Lane[] {
  const { chronicle, duration, latest } = timeline;
  return [...latest.units.values()]
    .sort((a, b) => compareNames(a.name, b.name))
    .map(({ firstActive, name, since, wanted }): Lane => {
      const { active = [], outages = [] } = chronicle.units.get(name) ?? {};
      const never: Bar[] =
        firstActive === null && wanted ? [[since, duration, "bad", "never ran"]] : [];
      const down = outages.map(({ from, to }): Bar => [from, to ?? duration, "bad", "down"]);
      const bars = [...placesOf(active, duration), ...never, ...down].sort((a, b) => a[0] - b[0]);
      return {
        name: printable(name),
        group: "unit",
        bars: simplified(bars, barsMax),
        isPlain: !isSpecial(name),
      };
    });
}

/** Returns when a unit ran on which hosts. It can run on several. */
function placesOf(active: readonly UnitSpan[], duration: Micros): Bar[] {
  const changes = active
    .flatMap(({ from, host, to }) => [
      { at: from, host, by: 1 },
      { at: to ?? duration, host, by: -1 },
    ])
    .sort((a, b) => a.at - b.at || a.by - b.by);
  const hosts = new Set<string>();
  return changes.flatMap(({ at, by, host }, i): Bar[] => {
    if (by > 0) hosts.add(host);
    else hosts.delete(host);
    const end = changes[i + 1]?.at ?? duration;
    const names = [...hosts].sort(compareNames).map(printable);
    if (names.length === 0 || end <= at) return [];
    const text = names.length > 3 ? `on ${names.length} hosts` : `on ${names.join(" and ")}`;
    return [[at, end, "active", text]];
  });
}
