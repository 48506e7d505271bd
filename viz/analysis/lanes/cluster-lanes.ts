import type { Micros } from "../../../core/kernel/index.js";
import { printable, textOf } from "../../../core/view/index.js";
import { leaderOutages, memberChanges, quorumOutages, requestOutages } from "../incident/index.js";
import {
  clientOf,
  drainHistoryOf,
  facts,
  phraseOf,
  type Span,
  type Timeline,
  withoutUnits,
} from "../timeline/index.js";
import { packed, simplified } from "./bars.js";
import { toldFaults } from "./faults.js";
import type { Bar, Lane, Tone } from "./lane.js";
import { barsOf } from "./work-lanes.js";

/** Rows of faults that overlap, and of hosts that hold the reboot lock at a time. */
const ROWS_MAX = 4;

/** Clusters of etcd whose members are shown. */
const CLUSTERS_MAX = 3;

/** Returns the lanes of what concerns the cluster as a whole: faults, operators, users, etcd and the reboot lock. */
export function clusterLanes(timeline: Timeline, barsMax: number): Lane[] {
  const { chronicle, duration } = timeline;
  const bars = (spans: readonly Span[], tone: Tone, text: string): Bar[] =>
    spans.map(({ from, to }) => [from, to ?? duration, tone, text]);
  const isOfServers = clientOf(timeline.header) !== null;
  const faults = toldFaults(timeline).map(
    ({ from, text, to }): Bar => [
      from,
      to ?? duration,
      "fault",
      printable(isOfServers ? withoutUnits(text) : text),
    ],
  );
  const ofTrials = [...facts(timeline, ["program.trial"])].flatMap(({ at, data }): Bar[] =>
    data.isFault === true ? [[at, at, "fault", printable(textOf(data, "text"))]] : [],
  );
  const actions = [...facts(timeline, ["operator.action"])].map(
    (fact): Bar => [fact.at, fact.at, "action", phraseOf(timeline, fact)],
  );
  const locks = chronicle.locks.map(
    ({ from, holder, to }): Bar => [from, to ?? duration, "lock", printable(holder)],
  );
  const ofController = drainHistoryOf(timeline).locks.tracks.flatMap((track) =>
    barsOf(track, duration, "lock"),
  );
  const quorums = quorumOutages(timeline);
  const etcd = [
    ...bars(leaderOutages(timeline) ?? [], "warn", "no leader"),
    ...quorums.flatMap(({ spans }) => bars(spans, "bad", "no quorum")),
  ].sort((a, b) => a[0] - b[0]);
  const lanes = [
    ...rows("faults", [...faults, ...ofTrials]),
    ...rows("operator", actions),
    ...rows("users", bars(requestOutages(timeline), "bad", "requests fail")),
    ...rows("etcd", withoutOverlaps(etcd)),
    ...members(timeline),
    ...rows("reboot lock", [...locks, ...ofController]),
  ];
  return lanes.map((lane) => ({ ...lane, bars: simplified(lane.bars, barsMax) }));
}

function rows(name: string, bars: readonly Bar[]): Lane[] {
  return packed(bars, ROWS_MAX).map((row, i) => ({
    name: i === 0 ? name : "",
    group: "cluster",
    bars: row,
    isPlain: false,
  }));
}

/** Cuts the times without a leader where there is no quorum either. */
function withoutOverlaps(bars: readonly Bar[]): Bar[] {
  const worst = bars.filter(([, , tone]) => tone === "bad");
  const rest = bars.filter(([, , tone]) => tone !== "bad");
  const cut = worst.reduce<readonly Bar[]>(
    (left, [from, to]) =>
      left.flatMap(([begin, end, tone, text]): Bar[] => {
        if (end <= from || begin >= to) return [[begin, end, tone, text]];
        const parts: Bar[] = [
          [begin, from, tone, text],
          [to, end, tone, text],
        ];
        return parts.filter((part) => part[0] < part[1]);
      }),
    rest,
  );
  return [...cut, ...worst].sort((a, b) => a[0] - b[0]);
}

/** Changes of the number of members that are shown. */
const CHANGES_MAX = 500;

/** Leaves out the shortest changes if there are too many. */
function lasting<Change extends { readonly at: Micros }>(
  changes: readonly Change[],
): readonly Change[] {
  let kept = changes;
  for (let shortest = 1_000; kept.length > CHANGES_MAX; shortest *= 4) {
    kept = changes.filter(({ at }, i) => {
      return (changes[i + 1]?.at ?? Number.POSITIVE_INFINITY) - at >= shortest;
    });
  }
  return kept;
}

function members(timeline: Timeline): Lane[] {
  const clusters = new Set(quorumOutages(timeline).map(({ cluster }) => cluster));
  const shown = clusters.size === 0 ? [""] : [...clusters].slice(0, CLUSTERS_MAX);
  return shown.flatMap((cluster, i): Lane[] => {
    const changes = lasting(memberChanges(timeline, cluster));
    if (changes.length === 0) return [];
    return [
      {
        name: shown.length === 1 ? "members" : `members ${i + 1}`,
        group: "cluster",
        bars: [],
        members: changes.map(({ alive, at, needed, voters }) => [at, alive, needed, voters]),
        isPlain: false,
      },
    ];
  });
}
