import type { Micros } from "../../../core/kernel/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { type Html, plain, tag, ticks, timeTicks } from "../../page/index.js";
import { element, type Svg } from "../../pictures/index.js";
import { spanText } from "../rollout-text.js";
import { STATES } from "./states.js";

const ROWS_MAX = 40;

/** Up to so many rows are higher. */
const FEW = 12;

/** Cells in a row. */
const CELLS = 240;

/** A cell's colour is mixed from those of its hosts, in steps of this share. */
const MIX = 10;

interface Row {
  readonly zone: string | null;
  /** Numbers of the hosts. */
  readonly hosts: readonly number[];
}

/**
 * Draws each host that needs the release over time in one of the runs, sorted by zone. If there are many, a row is a group of
 * hosts.
 */
export function heatMap(forecast: RolloutForecast, end: Micros): Html {
  const { start } = forecast;
  const rows = rowsOf(forecast);
  return tag(
    "div",
    {
      class: rows.length > FEW ? "plot rows" : "plot rows few",
      "data-end": String(end / 1_000_000),
    },
    ...rows.map(({ hosts, zone }, i) => {
      const isFirst = zone !== rows[i - 1]?.zone;
      const name = hosts.length === 1 ? nameOf(forecast, hosts[0]) : isFirst ? (zone ?? "") : "";
      const label = name === "" && i === 0 ? "all hosts" : name;
      return tag(
        "div",
        {
          class: isFirst && i > 0 ? "row apart" : "row",
          title: titleOf(forecast, { hosts, zone }),
        },
        tag("span", {}, tag("bdi", {}, plain(label))),
        tag(
          "svg",
          {
            viewBox: `0 0 ${CELLS} 1`,
            preserveAspectRatio: "none",
            "shape-rendering": "crispEdges",
          },
          ...cells(mixesOf(forecast, hosts, end)),
        ),
      );
    }),
    ...ticks(timeTicks(end, start)),
  );
}

/** Returns how many hosts a row has at most. */
export function hostsPerRow({ done, hosts }: RolloutForecast): number {
  return Math.max(1, Math.ceil((hosts - done) / ROWS_MAX));
}

function rowsOf(forecast: RolloutForecast): Row[] {
  const { names, zones } = forecast.example;
  const byZone = new Map<string | null, number[]>();
  const before = updatedBefore(forecast);
  names.forEach((_, host) => {
    if (before.has(host)) return;
    const zone = zones[host] ?? null;
    byZone.getOrInsert(zone, []).push(host);
  });
  const size = hostsPerRow(forecast);
  // With many small zones, rows have hosts of several.
  const groups =
    byZone.size > ROWS_MAX / 2 ? [[null, [...byZone.values()].flat()] as const] : byZone;
  return [...groups].flatMap(([zone, hosts]) =>
    Array.from({ length: Math.ceil(hosts.length / size) }, (_, i) => ({
      zone,
      hosts: hosts.slice(i * size, (i + 1) * size),
    })),
  );
}

function nameOf({ example }: RolloutForecast, host: number | undefined): string {
  return example.names[host ?? -1] ?? "";
}

function titleOf(forecast: RolloutForecast, { hosts, zone }: Row): string {
  const names = [nameOf(forecast, hosts[0]), nameOf(forecast, hosts.at(-1))];
  const who = hosts.length === 1 ? names[0] : `${names.join(" … ")}, ${hosts.length} hosts`;
  const times = hosts.flatMap((host) => forecast.example.up[host] ?? []);
  const last = times.reduce((a, b) => Math.max(a, b), 0);
  const where = zone === null ? "" : `, ${zone}`;
  return `${who}${where}: ${times.length === 0 ? "no update" : `done after ${spanText(last)}`}`;
}

/** Returns the hosts that ran the release before: they have no times, though nothing keeps them from it. */
function updatedBefore({ example, never }: RolloutForecast): ReadonlySet<number> {
  const missing = new Set(never.flatMap(({ hosts }) => hosts));
  const hosts = example.names.flatMap((name, host) =>
    (example.up[host] ?? null) === null && !missing.has(name) ? [host] : [],
  );
  return new Set(hosts);
}

/** Returns the number of hosts in each state, for each cell. */
function mixesOf({ example }: RolloutForecast, hosts: readonly number[], end: Micros): number[][] {
  const reached = [example.granted, example.installed, example.up].map((times) => {
    const counts = new Array<number>(CELLS + 1).fill(0);
    for (const host of hosts) {
      const at = times[host] ?? null;
      const cell = at === null ? CELLS : Math.min(CELLS, Math.floor((at / end) * CELLS));
      counts[cell] = (counts[cell] ?? 0) + 1;
    }
    return counts;
  });
  const sums = [0, 0, 0];
  return Array.from({ length: CELLS }, (_, cell) => {
    reached.forEach((counts, i) => {
      sums[i] = (sums[i] ?? 0) + (counts[cell] ?? 0);
    });
    const [granted = 0, installed = 0, up = 0] = sums;
    // Hosts that update without a grant, or whose release is installed already, have no such times.
    const staged = Math.max(installed, up);
    const busy = Math.max(granted, staged);
    return [hosts.length - busy, busy - staged, staged - up, up];
  });
}

/** Draws the cells of a row. Each state covers those before it, as opaque as its share of the hosts so far. */
function cells(mixes: readonly (readonly number[])[]): Svg[] {
  return STATES.flatMap((state, i) => {
    const paths = new Map<number, string>();
    let from = 0;
    const levels = mixes.map((mix) => {
      const all = mix.slice(0, i + 1).reduce((sum, hosts) => sum + hosts, 0);
      return i === 0 ? MIX : all === 0 ? 0 : Math.round(((mix[i] ?? 0) / all) * MIX);
    });
    levels.forEach((level, cell) => {
      if (levels[cell + 1] === level) return;
      const width = cell + 1 - from;
      if (level > 0) paths.set(level, `${paths.get(level) ?? ""}M${from} 0h${width}v1h-${width}z`);
      from = cell + 1;
    });
    return [...paths].map(([level, d]) => {
      const opacity = level === MIX ? undefined : String(level / MIX);
      return element("path", { d, fill: `var(--${state})`, "fill-opacity": opacity });
    });
  });
}
