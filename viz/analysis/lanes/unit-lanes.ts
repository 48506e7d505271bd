import type { Micros } from "../../../core/kernel/index.js";
import { compareNames, type FactFields, printable } from "../../../core/view/index.js";
import { isFailedStart, isImported } from "../incident/index.js";
import { facts, type Timeline, type UnitSpan } from "../timeline/index.js";
import { overlaid, simplified } from "./bars.js";
import type { Bar, Lane } from "./lane.js";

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

/** Returns a lane for each service that a host started by itself and not for fleet: where it ran, and where it had failed. */
export function hostUnitLanes(
  timeline: Timeline,
  barsMax: number,
  isSpecial: (unit: string) => boolean,
): Lane[] {
  const { duration, latest } = timeline;
  const units = new Map<string, Record<State, UnitSpan[]>>();
  const open = new Map<string, Map<string, { readonly state: State; readonly span: UnitSpan }>>();
  for (const fact of facts(timeline, ["systemd.unit", "systemd.job", "host.down"])) {
    const { at, fields, host, kind } = fact;
    // The jobs of a run end as its units do, but a real log may have only the job.
    if (kind === "systemd.job" && !(isImported(timeline) && isFailedStart(fact))) continue;
    const ofHost = open.getOrInsert(host, new Map());
    const unit = kind === "host.down" ? "" : fields.unit;
    const state = kind === "host.down" ? null : kind === "systemd.job" ? "failed" : stateOf(fields);
    if (state !== null && ofHost.get(unit)?.state === state) continue;
    for (const name of kind === "host.down" ? [...ofHost.keys()] : [unit]) {
      const last = ofHost.get(name);
      if (last !== undefined) last.span.to = at;
      ofHost.delete(name);
    }
    if (state === null || latest.units.has(unit)) continue;
    if (state === "active" && !unit.endsWith(".service")) continue;
    const spans = units.getOrInsert(unit, { active: [], failed: [] });
    const span = { host, from: at, to: null };
    spans[state].push(span);
    ofHost.set(unit, { state, span });
  }
  return [...units]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([name, { active, failed }]): Lane => {
      // A failure has no length in the last line of a log, or if the unit starts again within the precision of its times.
      const visible = failed.map((span) => ({
        ...span,
        to: Math.max(span.to ?? duration, span.from + 1),
      }));
      const failures = placesOf(visible, duration).map(
        ([from, to, , where]): Bar => [from, to, "bad", `failed ${where}`],
      );
      return {
        name: printable(name),
        group: "unit",
        bars: simplified(overlaid(placesOf(active, duration), failures), barsMax),
        isPlain: !isSpecial(name),
      };
    });
}

type State = "active" | "failed";

function stateOf(unit: FactFields<"systemd.unit">): State | null {
  const { active } = unit;
  if (active === "active" || active === "failed") return active;
  const isRestarting = unit.sub === "auto-restart";
  return isRestarting && unit.result !== "success" ? "failed" : null;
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
