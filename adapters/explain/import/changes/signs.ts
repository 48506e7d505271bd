/** Finds each moment at which a kind of line began or surged, or a writer fell silent, and says how telling it is. */

import { HOUR, MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Entry } from "../entry.js";
import { isSurge, type Run } from "./runs.js";
import { endsState, entersBadState } from "./states.js";
import {
  CRASH,
  OF_THE_SYSTEM,
  type Series,
  WEIGHT_OF_5XX,
  type Writers,
  weightOf,
} from "./templates.js";

export interface Change {
  readonly sign: "new" | "surge" | "again" | "silent" | "host-silent";
  /** Equal for the same change on several hosts. */
  readonly kind: string;
  readonly words: readonly string[];
  readonly host: string;
  readonly program: string;
  readonly run: Run;
  readonly at: Micros;
  readonly to: Micros;
  readonly count: number;
  readonly score: number;
  /** Whether the logs end before it does. */
  readonly lasts: boolean;
  /** It came with the start of a log or a process. */
  readonly isEarly: boolean;
  readonly isTrouble: boolean;
  /** It is recent news of trouble, in a program without rules. */
  readonly isUnjudged: boolean;
  /** It may be a fault that no rule judges, so there is no all-clear. */
  readonly isAlarming: boolean;
}

/** The times of all logs, and the pause that parts their episodes. */
export interface Extent {
  readonly from: Micros;
  readonly to: Micros;
  readonly pause: Micros;
  /** Somebody has cut these few lines out, so none of them is usual. */
  readonly isExcerpt: boolean;
}

/** The runs of one template on one host, from all of its files, with their final times. */
interface Track {
  readonly host: Host;
  readonly program: string;
  readonly words: readonly string[];
  readonly weight: number;
  readonly runs: Run[];
  kind: string;
  /** Its last line began a bad state, and no later line ended it. */
  leavesBadState?: true;
}

interface Host {
  readonly name: string;
  readonly runs: Run[];
  readonly programs: Map<string, { readonly runs: Run[]; isKnown: boolean; last?: Entry }>;
  from: Micros;
  to: Micros;
}

const EXCERPT_LINES = 60;

/** By chance, fewer than one in a hundred lines would stay away for so many of their usual pauses. */
const SURPRISE = 5;

/** What a process writes within this time is part of its start. */
const START: Micros = 3 * SECOND;

const settled = (run: Run): Run => {
  const shift = run.guess.corrected(run.from) - run.from;
  const process = { first: run.process.first + shift, last: run.process.last + shift };
  return { ...run, from: run.from + shift, to: run.to + shift, process };
};

const byTime = (a: Run, b: Run): number => a.from - b.from;
const countOf = (runs: readonly Run[]): number => runs.reduce((sum, { count }) => sum + count, 0);

/** @param logs - each with the name of its host */
export function changesIn(logs: readonly (readonly [string, Writers])[]): {
  changes: Change[];
  extent: Extent;
} {
  const { hosts, tracks } = collect(logs);
  const from = hosts.reduce((at, host) => Math.min(at, host.from), Infinity);
  const to = hosts.reduce((at, host) => Math.max(at, host.to), -Infinity);
  const pause = Math.min(MINUTE, Math.max(3 * SECOND, (to - from) / 15));
  const extent = {
    from,
    to,
    pause,
    isExcerpt: countOf(hosts.flatMap(({ runs }) => runs)) < EXCERPT_LINES,
  };
  joinKinds(tracks);
  markLastingStates(tracks);
  const changes = [...Map.groupBy(tracks, ({ kind }) => kind).values()].flatMap((peers) =>
    onsetsOf(peers, hosts.length, extent),
  );
  changes.push(...hosts.flatMap((host) => silencesOf(host, extent)));
  return {
    changes: changes.sort((a, b) => a.at - b.at || a.run.entry.line - b.run.entry.line),
    extent,
  };
}

function collect(logs: readonly (readonly [string, Writers])[]): {
  hosts: Host[];
  tracks: Track[];
} {
  const hosts = new Map<string, Host>();
  const tracks = new Map<string, Track>();
  for (const [name, { all, programs }] of logs) {
    if (all.all.length === 0) continue;
    const host = hosts.getOrInsert(name, {
      name,
      runs: [],
      programs: new Map(),
      from: Infinity,
      to: -Infinity,
    });
    host.runs.push(...all.all.map(settled));
    for (const [program, writer] of programs) {
      const own = host.programs.getOrInsert(program, {
        runs: [],
        isKnown: OF_THE_SYSTEM.test(program),
      });
      own.runs.push(...writer.all.all.map(settled));
      own.isKnown ||= writer.isKnown;
      if (writer.last && writer.last.at >= (own.last?.at ?? -Infinity)) own.last = writer.last;
      for (const { words, weight, runs } of [...writer.series.values()].flatMap(withCodes)) {
        const kind = `${program} ${words.join(" ")}`;
        const track = tracks.getOrInsert(`${name}\n${kind}`, {
          host,
          program,
          words,
          weight,
          runs: [],
          kind,
        });
        track.runs.push(...runs.all.map(settled));
      }
    }
  }
  for (const host of hosts.values()) {
    host.from = host.runs.sort(byTime)[0]?.from ?? 0;
    host.to = Math.max(...host.runs.map(({ to }) => to));
    for (const { runs } of host.programs.values()) runs.sort(byTime);
  }
  for (const { runs } of tracks.values()) runs.sort(byTime);
  return { hosts: [...hosts.values()], tracks: [...tracks.values()] };
}

/** A template, and each status of an error in a place where it has had a success. */
function withCodes(series: Series): Pick<Series, "words" | "weight" | "runs">[] {
  const errors = [...series.codes.values()].flatMap((values) =>
    values !== null && (values.has(200) || values.has(204))
      ? [...values].filter(([code]) => code >= 400)
      : [],
  );
  return [
    series,
    ...errors.map(([code, runs]) => ({
      words: [String(code)],
      weight: code >= 500 ? WEIGHT_OF_5XX : 1,
      runs,
    })),
  ];
}

/** As in Drain: templates that differ in one word are one kind, if that word has so many values. */
const VALUES_MIN = 5;

function joinKinds(tracks: readonly Track[]): void {
  const keysOf = ({ program, words }: Track): string[] =>
    words.length < 3
      ? []
      : words.slice(0, 24).map((_, i) => `${program} ${words.with(i, "*").join(" ")}`);
  const templates = Map.groupBy(tracks, ({ kind }) => kind);
  const keys = [...templates.values()].map((same) => ({ same, own: keysOf(same[0] as Track) }));
  const counts = new Map<string, number>();
  for (const key of keys.flatMap(({ own }) => own)) counts.set(key, (counts.get(key) ?? 0) + 1);
  for (const { same, own } of keys) {
    const key = own.find((each) => (counts.get(each) ?? 0) >= VALUES_MIN);
    for (const track of key === undefined ? [] : same) track.kind = key as string;
  }
}

function markLastingStates(tracks: readonly Track[]): void {
  for (const own of Map.groupBy(
    tracks,
    ({ host, program }) => `${host.name}\n${program}`,
  ).values()) {
    for (const track of own) {
      const last = track.runs.at(-1);
      if (track.weight === 1 || last === undefined || !entersBadState(last.entry.message)) continue;
      const isLater = ({ to, entry }: Run): boolean =>
        to > last.to || (to === last.to && entry.line > last.entry.line);
      if (!own.some(({ words, runs }) => runs.some(isLater) && endsState(track.words, words)))
        track.leavesBadState = true;
    }
  }
}

/** Runs with short pauses between them. A surge begins a burst too. */
function burstsOf(
  runs: readonly Run[],
  { pause }: Extent,
): { run: Run; to: Micros; count: number; isSurge: boolean }[] {
  const bursts: ReturnType<typeof burstsOf> = [];
  for (const [i, run] of runs.entries()) {
    const [open, before] = [bursts.at(-1), runs[i - 1]];
    const surges = before !== undefined && isSurge(before, run);
    if (open === undefined || surges || run.from - open.to > 3 * pause)
      bursts.push({ run, to: run.to, count: run.count, isSurge: surges });
    else Object.assign(open, { to: Math.max(open.to, run.to), count: open.count + run.count });
  }
  return bursts;
}

/** The bursts of one kind of line, on all hosts. */
function onsetsOf(peers: readonly Track[], hosts: number, extent: Extent): Change[] {
  const { pause, isExcerpt } = extent;
  const span = extent.to - extent.from;
  const all = peers.flatMap(({ runs }) => runs).sort(byTime);
  const isAtStart = ({ from, process }: Run): boolean => from - process.first < START;
  const starters = new Set(peers.flatMap(({ host, runs }) => (runs.some(isAtStart) ? host : [])));
  const isAlone = hosts > 1 && new Set(peers.map(({ host }) => host)).size === 1;
  const bursts = peers
    .flatMap((track) => burstsOf(track.runs, extent).map((burst) => ({ track, ...burst })))
    .sort((a, b) => byTime(a.run, b.run));
  // The first of some lines that come by chance throughout is not new.
  const [first = 0, last = 0] = [all[0]?.from, all.reduce((at, { to }) => Math.max(at, to), 0)];
  const isScattered =
    last - first > 3 * pause && (countOf(all) - 1) * (first - extent.from) < 3 * (last - first);
  let [next, earlier] = [0, 0];
  return bursts.map(({ track, run, to, count, isSurge: isFaster }): Change => {
    const { host, program, weight, kind, words } = track;
    const at = run.from;
    for (; (all[next]?.from ?? Infinity) < at - pause; next++) earlier += all[next]?.count ?? 0;
    // So many lines would have come before it, if its rate were the usual one.
    const expected = (count / Math.max(to - at, pause)) * (at - host.from);
    const isSurprise = count >= 3 && expected > SURPRISE * Math.max(1, earlier);
    const surges = isFaster || (earlier > 0 && count >= 10 && isSurprise);
    const isUsual = !isExcerpt && earlier === 0 && isScattered;
    const sign = surges ? "surge" : earlier === 0 && !isUsual ? "new" : "again";
    // The first lines of a log are all new, and so are those that most hosts write at a start.
    const isFirst = at - host.from < Math.min(pause, span / 8);
    const isEarly =
      !isExcerpt && (isFirst || (isAtStart(run) && starters.size > Math.max(1, hosts / 2)));
    const novelty = { new: 1, surge: 0.7, again: 0.3 / (1 + Math.log2(earlier || 1)) }[sign];
    // Trouble that goes on from a start may be why somebody has collected the logs.
    const early = weight === 1 ? 0 : count >= 3 && to - at > span / 3 ? 0.6 : 0.1;
    const isLastWord =
      !isExcerpt &&
      weight > 1 &&
      run.process.last - at < SECOND / 2 &&
      run.process.last < extent.to - pause;
    const lasts = count >= 3 && to > host.to - pause;
    const isMany = (isSurprise || isFaster) && (lasts || count >= 10);
    const isHarm = isMany || CRASH.test(run.entry.message);
    const isNews = weight > 1 && sign !== "again" && !isFirst && !isEarly && host.to - to < HOUR;
    // One line is enough for that, however long ago.
    const isStuck = track.leavesBadState === true && to === track.runs.at(-1)?.to;
    const isUnjudged = (isNews || isStuck) && !host.programs.get(program)?.isKnown;
    const score =
      weight *
      novelty *
      (isEarly && weight < 10 ? early : 1) *
      (isLastWord ? 1.3 : 1) *
      (isAlone ? 1.3 : 1);
    return {
      sign,
      kind,
      words,
      host: host.name,
      program,
      run,
      at,
      to,
      count,
      score: isStuck && isUnjudged ? Math.max(score, weight) : score,
      lasts,
      isEarly,
      isTrouble: weight > 1,
      isUnjudged,
      isAlarming: isUnjudged && (isHarm || isStuck),
    };
  });
}

/** The first pause of a steady writer that is three times as long as its longest earlier one. */
function silenceIn(runs: readonly Run[], end: Micros, pause: Micros) {
  let [gap, count, to] = [0, 0, -Infinity];
  for (const [i, run] of runs.entries()) {
    gap = Math.max(gap, run.longestGap);
    count += run.count;
    to = Math.max(to, run.to);
    const until = runs[i + 1]?.from ?? end;
    const ran = to - (runs[0]?.from ?? 0);
    if (count >= 6 && ran > Math.max(2 * pause, 4 * gap) && until - to > Math.max(3 * gap, pause))
      return { run, at: to, to: until, count, gap, lasts: i === runs.length - 1 };
    gap = Math.max(gap, until - to);
  }
  return null;
}

/** The files of several hosts are not collected at the same moment. */
const COLLECTING: Micros = 2 * MINUTE;

function silencesOf(host: Host, { pause, to: end, isExcerpt }: Extent): Change[] {
  if (isExcerpt) return [];
  const silent = {
    words: [],
    host: host.name,
    score: 6,
    isEarly: false,
    isTrouble: false,
    isUnjudged: false,
  };
  const changes = [...host.programs].flatMap(([program, { runs, isKnown, last }]): Change[] => {
    const found = silenceIn(runs, host.to, pause);
    // A job writes steadily too, but not from the beginning of the log.
    if (found === null || (runs[0]?.from ?? 0) - host.from > Math.max(pause, 3 * found.gap))
      return [];
    const isAlarming = found.lasts && !isKnown && found.run.entry.hostFrom === "line";
    const run = found.lasts && last ? { ...found.run, entry: last } : found.run;
    // Errors that stop are good news.
    if (weightOf(run.entry) > 1) return [];
    return [
      { ...silent, ...found, run, sign: "silent", kind: `silent ${program}`, program, isAlarming },
    ];
  });
  const last = host.runs.findLast(({ to }) => to === host.to);
  const gap = Math.max(
    ...host.runs.map((run, i) =>
      Math.max(run.longestGap, run.from - (host.runs[i - 1]?.to ?? run.from)),
    ),
  );
  const isSteady = countOf(host.runs) >= 6 && host.to - host.from > 4 * gap;
  if (last === undefined || !isSteady || end - host.to <= Math.max(5 * gap, pause)) return changes;
  const isAlarming = last.entry.hostFrom === "line" && end - host.to > COLLECTING;
  const [entry = last.entry] = [...host.programs.values()]
    .flatMap((each) => each.last ?? [])
    .sort((a, b) => b.at - a.at);
  const whole = {
    run: { ...last, entry },
    at: host.to,
    to: end,
    count: countOf(host.runs),
    lasts: true,
    isAlarming,
  };
  return [
    ...changes,
    { ...silent, ...whole, sign: "host-silent", kind: `silent host ${host.name}`, program: "" },
  ];
}
