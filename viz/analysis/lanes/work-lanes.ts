import type { Micros } from "../../../core/kernel/index.js";
import { compareNames } from "../../../core/view/index.js";
import { conflictsOf, isImported } from "../incident/index.js";
import {
  drainHistoryOf,
  driverHistoryOf,
  programHistoryOf,
  type Severity,
  type State,
  type Subject,
  subjectsOf,
  type Timeline,
} from "../timeline/index.js";
import { simplified } from "./bars.js";
import type { Bar, Lane, Range, Tone } from "./lane.js";
import { isInHostLane, type Processes } from "./processes.js";

type Track = readonly State[];

/** Tracks, and what follows the name of each in its lane. */
type Tracks = readonly [readonly Track[], suffix: string];

const byName = ([a]: Track, [b]: Track): number => compareNames(a?.name ?? "", b?.name ?? "");

const isBad = (track: Track): boolean => track.some(({ severity }) => severity === "bad");

const changesIn = (track: Track, ranges: readonly Range[]): boolean =>
  track.some(({ at, text }) => text !== "" && ranges.some(([from, to]) => at >= from && at <= to));

const TRACKS: Readonly<
  Partial<Record<Subject, (timeline: Timeline, told: readonly Range[]) => readonly Tracks[]>>
> = {
  programs(timeline) {
    const { claims } = programHistoryOf(timeline);
    const conflicts = conflictsOf(timeline).map((claim) => [claim]);
    return [
      [conflicts, " conflict"],
      [claims.tracks, " claims"],
    ];
  },
  driver(timeline) {
    const { status, phases } = driverHistoryOf(timeline);
    return [
      [status.tracks, ""],
      [phases.tracks, " update"],
    ];
  },
  kubernetes(timeline, told) {
    const { nodes, pods, workloads } = drainHistoryOf(timeline);
    return [
      [nodes.tracks, isImported(timeline) ? " node" : " drain"],
      [workloads.tracks, ""],
      [pods.tracks.filter((track) => isBad(track) || changesIn(track, told)), ""],
    ];
  },
};

const TONES: Readonly<Record<Severity, Tone>> = {
  bad: "bad",
  warn: "warn",
  good: "active",
  plain: "up",
};

/** Lanes beyond so many are left out, those without trouble first. */
const LANES_MAX = 100;
const BARS_MAX = 1_000;
const TEXT_MAX = 160;

/** So few lanes are never folded. */
const FEW = 12;

/**
 * Returns the lanes of copies and their claims, of a driven rollout, and of cordons, workloads and pods, and how many are left out.
 *
 * @param told - the times of the stories. A pod that changes then has a lane
 */
export function workLanes(
  timeline: Timeline,
  processes: Processes,
  special: ReadonlySet<string>,
  told: readonly Range[],
): { readonly lanes: Lane[]; readonly leftOut: number } {
  const copies = [...processes]
    .filter(([name]) => !isInHostLane(timeline, name))
    .map(([name, bars]) => ({ name, suffix: " copy", bars }));
  const others = [...subjectsOf(timeline)]
    .flatMap((subject) => TRACKS[subject]?.(timeline, told) ?? [])
    .flatMap(([tracks, suffix]) =>
      tracks.toSorted(byName).map((track) => ({
        name: track[0]?.name ?? "",
        suffix,
        bars: barsOf(track, timeline.duration),
      })),
    );
  const all = [...copies, ...others];
  const rank = ({ bars, name }: (typeof all)[number]): number =>
    Number(bars.some(([, , tone]) => tone === "bad")) +
    Number(
      special.has(name) || bars.some(([at]) => told.some(([from, to]) => at > from && at <= to)),
    );
  const kept = new Set(all.toSorted((a, b) => rank(b) - rank(a)).slice(0, LANES_MAX));
  const lanes = all
    .filter((each) => kept.has(each))
    .map(
      (each): Lane => ({
        name: `${each.name.slice(0, TEXT_MAX)}${each.suffix}`,
        group: "work",
        bars: simplified(each.bars, Math.floor(BARS_MAX / kept.size)),
        isPlain: all.length > FEW && rank(each) === 0,
      }),
    );
  return { lanes, leftOut: all.length - lanes.length };
}

/** A bar for each state of a track. The last one ends with the log. */
export function barsOf(track: Track, end: Micros, tone?: Tone): Bar[] {
  return track.flatMap(({ at, text, severity }, i): Bar[] => {
    const next = track[i + 1]?.at;
    return text === "" || next === at
      ? []
      : [[at, next ?? end, tone ?? TONES[severity], text.slice(0, TEXT_MAX)]];
  });
}
