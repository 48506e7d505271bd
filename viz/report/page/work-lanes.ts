import type { Micros } from "../../../core/kernel/index.js";
import { compareNames } from "../../../core/view/index.js";
import { conflictsOf, isImported } from "../../analysis/incident/index.js";
import {
  drainHistoryOf,
  driverHistoryOf,
  programHistoryOf,
  type Severity,
  type State,
  type Subject,
  subjectsOf,
  type Timeline,
} from "../../analysis/timeline/index.js";
import { simplified } from "./bars.js";
import type { Bar, Lane, Tone } from "./incident.js";

type Track = readonly State[];

/** Tracks, and what follows the name of each in its lane. */
type Tracks = readonly [readonly Track[], suffix: string];

const byName = ([a]: Track, [b]: Track): number => compareNames(a?.name ?? "", b?.name ?? "");

const isBad = (track: Track): boolean => track.some(({ severity }) => severity === "bad");

const TRACKS: Readonly<Partial<Record<Subject, (timeline: Timeline) => readonly Tracks[]>>> = {
  programs(timeline) {
    const { copies, claims } = programHistoryOf(timeline);
    const conflicts = conflictsOf(timeline).map((claim) => [claim]);
    return [
      [conflicts, " conflict"],
      [copies.tracks, " copy"],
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
  kubernetes(timeline) {
    const { nodes, pods, workloads } = drainHistoryOf(timeline);
    return [
      [nodes.tracks, isImported(timeline) ? " node" : " drain"],
      [workloads.tracks, ""],
      [pods.tracks.filter(isBad), ""],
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

/** Returns the lanes of copies and their claims, of a driven rollout, and of cordons and workloads, and how many are left out. */
export function workLanes(
  timeline: Timeline,
  special: ReadonlySet<string>,
): { readonly lanes: Lane[]; readonly leftOut: number } {
  const all = [...subjectsOf(timeline)]
    .flatMap((subject) => TRACKS[subject]?.(timeline) ?? [])
    .flatMap(([tracks, suffix]) => tracks.toSorted(byName).map((track) => ({ track, suffix })));
  const rank = ({ track }: (typeof all)[number]): number =>
    Number(isBad(track)) + Number(special.has(track[0]?.name ?? ""));
  const kept = new Set(all.toSorted((a, b) => rank(b) - rank(a)).slice(0, LANES_MAX));
  const lanes = all
    .filter((each) => kept.has(each))
    .map(
      (each): Lane => ({
        name: `${each.track[0]?.name.slice(0, TEXT_MAX)}${each.suffix}`,
        group: "work",
        bars: simplified(barsOf(each.track, timeline.duration), Math.floor(BARS_MAX / kept.size)),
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
