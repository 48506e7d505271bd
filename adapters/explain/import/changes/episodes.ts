/** Groups changes into episodes, and chooses the few of each that say most. */
import { MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { type Kept, keptOf } from "../series.js";
import { type Change, changesIn, type Extent } from "./signs.js";
import type { Writers } from "./templates.js";

const EPISODES_MAX = 3;
const ROWS_MAX = 5;

/** Changes with this score make an episode, and those with the second may be shown in it. */
const SCORES = { strong: 1.5, shown: 0.5 };

/** Only an episode that ended so shortly before the time of an alert is about that. */
const BEFORE_ALERT: Micros = 10 * MINUTE;

/** What changed in this time before an alert is shown, even if it makes no episode. */
const UP_TO_ALERT: Micros = 5 * MINUTE;

interface Episode {
  readonly from: Micros;
  to: Micros;
  readonly changes: Change[];
}

/** One kind of change, on all hosts that have it. */
type Row = Change;

/**
 * The facts `log.changed` of the weightiest episodes.
 *
 * @param logs - each with the name of its host. Their times must be settled
 * @param asked - the time at which the logs were cut for a question, if they were
 */
export function changeFacts(logs: readonly (readonly [string, Writers])[], asked?: Micros): Kept[] {
  const { changes, extent } = changesIn(logs);
  const episodes = episodesOf(changes, extent);
  const spread = new Set(episodes.flatMap(spreadIn));
  const isAlarm = (change: Change): boolean => change.isAlarming || spread.has(change);
  const users = new Map<string, number>();
  for (const { words } of new Map(changes.map((change) => [change.kind, change])).values())
    for (const word of wordsIn({ words })) users.set(word, (users.get(word) ?? 0) + 1);
  const isAlarming = (episode: Episode): number => Number(episode.changes.some(isAlarm));
  const chosen = episodes
    .filter(({ to }) => asked === undefined || to > asked - BEFORE_ALERT)
    .map((episode) => ({ ...episode, mass: massOf(episode) }))
    .sort((a, b) => isAlarming(b) - isAlarming(a) || b.mass - a.mass)
    .slice(0, EPISODES_MAX);
  const spans = chosen.map(({ from, to }) => ({
    from: from - extent.pause,
    to: to + 5 * extent.pause,
  }));
  if (asked !== undefined) spans.push({ from: asked - UP_TO_ALERT, to: asked });
  const shown = new Set<Change["run"]>();
  return spans.flatMap(({ from, to }, episode) => {
    const near = changes.filter(
      ({ at, score, run }) => at >= from && at <= to && score >= SCORES.shown && !shown.has(run),
    );
    return bestOf(rowsOf(near, isAlarm), users).map((row, rank) => {
      shown.add(row.run);
      return factOf(row, episode, rank);
    });
  });
}

function episodesOf(changes: readonly Change[], { pause, isExcerpt, from, to }: Extent): Episode[] {
  if (isExcerpt) return [{ from, to, changes: [...changes] }];
  const episodes: Episode[] = [];
  for (const change of changes.filter(
    ({ score, isAlarming }) => score >= SCORES.strong || isAlarming,
  )) {
    const last = episodes.at(-1);
    if (last !== undefined && change.at - last.to <= pause) {
      last.to = change.at;
      last.changes.push(change);
    } else episodes.push({ from: change.at, to: change.at, changes: [change] });
  }
  return episodes;
}

/** Several kinds of new trouble on several hosts at once are no chance, even if they pass. */
function spreadIn({ changes }: Episode): Change[] {
  const news = changes.filter(({ isUnjudged, run }) => isUnjudged && run.entry.hostFrom !== "none");
  const countOf = (key: "host" | "kind"): number => new Set(news.map((one) => one[key])).size;
  return countOf("host") >= 2 && countOf("kind") >= 3 ? news : [];
}

/** What was there all along is no change, however often it comes. */
function massOf({ changes }: Episode): number {
  const best = new Map<string, number>();
  for (const { kind, score, count, lasts, sign, isEarly } of changes) {
    const extent = sign.endsWith("silent") || isEarly ? 1 : Math.log2(1 + count) * (lasts ? 2 : 1);
    best.set(kind, Math.max(best.get(kind) ?? 0, score * extent));
  }
  return [...best.values()].reduce((sum, each) => sum + each, 0);
}

function rowsOf(changes: readonly Change[], isAlarm: (change: Change) => boolean): Row[] {
  return [...Map.groupBy(changes, ({ kind }) => kind).values()].map((same) => ({
    ...(same[0] as Change),
    count: same.reduce((sum, { count }) => sum + count, 0),
    to: same.reduce((at, { to }) => Math.max(at, to), 0),
    isAlarming: same.some(isAlarm),
  }));
}

const wordsIn = ({ words }: Pick<Change, "words">): Set<string> =>
  new Set(
    words
      .join(" ")
      .toLowerCase()
      .match(/[a-z]{3,}/g),
  );

/** Rows that differ from each other, the most telling first. @param users - by word, how many kinds of lines have it */
function bestOf(rows: readonly Row[], users: ReadonlyMap<string, number>): Row[] {
  const left = rows.map((row, place) => {
    const words = wordsIn(row);
    const rarity = [...words].reduce((sum, word) => sum + 1 / (users.get(word) ?? 1) ** 2, 0);
    // A cause comes before its effects.
    const worth = row.score * (1 + 1 / (1 + place / 2)) * (1 + Math.min(4, rarity) / 3);
    return { row, words, worth };
  });
  const chosen: Row[] = [];
  // Louder effects must not displace these.
  const musts = [
    ({ isAlarming }: Row) => isAlarming,
    ({ sign }: Row) => sign.endsWith("silent"),
    (row: Row) => row === rows.find(({ sign, isEarly }) => sign === "new" && !isEarly),
  ];
  while (chosen.length < ROWS_MAX && left.length > 0) {
    left.sort((a, b) => b.worth - a.worth);
    const unmet = musts.filter((must) => !chosen.some(must) && left.some(({ row }) => must(row)));
    const must = unmet.length >= ROWS_MAX - chosen.length ? unmet[0] : undefined;
    const [best] = left.splice(must === undefined ? 0 : left.findIndex(({ row }) => must(row)), 1);
    if (best === undefined) break;
    chosen.push(best.row);
    for (const other of left) {
      const likeness =
        other.words.intersection(best.words).size /
        Math.max(1, Math.min(other.words.size, best.words.size));
      const isSameWriter =
        other.row.host === best.row.host && other.row.program === best.row.program;
      other.worth *= (1 - 0.8 * likeness) * (isSameWriter ? 0.9 : 1);
    }
  }
  return chosen;
}

function factOf(row: Row, episode: number, rank: number): Kept {
  const { sign, program, count, at, to, lasts, isTrouble, isAlarming, run } = row;
  const { entry, guess } = run;
  const data = {
    sign,
    program,
    count,
    lasted: to - at,
    lasts,
    isTrouble,
    isAlarming,
    episode,
    rank,
  };
  // The times of a fact are corrected later.
  const written = at - (guess.corrected(entry.at) - entry.at);
  return keptOf({ kind: "log.changed", data, host: entry.host, at: written, entry }, guess);
}
