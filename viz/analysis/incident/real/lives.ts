/** When the nodes of a program without rules were away, and which of these times were routine. */
import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { cached, facts, type LoggedFact, type Timeline } from "../../timeline/index.js";

/** The time between two lives of a node, or after its last one. */
export interface Absence {
  readonly host: string;
  readonly ended: LoggedFact<"node.ended">;
  /** The first complaint of a peer, if the logs show one. */
  readonly missed: LoggedFact<"node.missed"> | undefined;
  readonly started: LoggedFact<"node.started"> | undefined;
  /** A node that vanished may have been quiet for long before, so its peers tell the time. Without them, this is the earliest one. */
  readonly from: Micros;
  /** Infinity if it is not back. */
  readonly to: Micros;
}

/** A restart takes at most this long. */
const RESTART_MAX: Micros = 5 * MINUTE;

/** Retries that were under way fail a little after a start-up. */
const AFTER_START: Micros = 2 * SECOND;

/** In order of time. */
export const absencesOf = cached((timeline: Timeline): readonly Absence[] => {
  const starts = [...facts(timeline, ["node.started"])];
  const complaints = [...facts(timeline, ["node.missed"])];
  return [...facts(timeline, ["node.ended"])]
    .map((ended): Absence => {
      const { host, at, fields } = ended;
      const started = starts.find(
        (one) => one.host === host && one.fields.program === fields.program && one.at > at,
      );
      const to = started?.at ?? Infinity;
      const missed = complaints.find(
        (one) => one.fields.node === host && one.at >= at && one.at < to,
      );
      const from = fields.how === "vanished" ? (missed?.at ?? at) : at;
      return { host, ended, missed, started, from, to };
    })
    .sort((a, b) => a.from - b.from);
});

/** Absences of one program that overlap each other. */
const episodesOf = cached((timeline: Timeline): readonly (readonly Absence[])[] => {
  const episodes: Absence[][] = [];
  for (const one of absencesOf(timeline)) {
    const overlaps = ({ ended, to }: Absence): boolean =>
      ended.fields.program === one.ended.fields.program && one.from < to;
    const open = episodes.findLast((episode) => episode.some(overlaps));
    if (open === undefined) episodes.push([one]);
    else open.push(one);
  }
  return episodes;
});

/** Short absences of one node at a time. Some programs write no farewell, so it is enough that each of their nodes has had one turn. */
export const restartsOf = cached((timeline: Timeline): readonly Absence[] => {
  const short = episodesOf(timeline)
    .filter(({ length }) => length === 1)
    .flat()
    .filter(({ from, to }) => to - from <= RESTART_MAX);
  const silent = short.filter(({ ended }) => ended.fields.how === "vanished");
  const hosts = new Set(silent.map(({ host }) => host)).size;
  const isRolling = hosts === silent.length && hosts === silent[0]?.started?.fields.nodes;
  return short.filter(
    (one) => one.ended.fields.how === "stopped" || (isRolling && silent.includes(one)),
  );
});

/** The episodes that are no routine restarts. */
export const outagesOf = (timeline: Timeline): (readonly Absence[])[] =>
  episodesOf(timeline).filter((episode) => !restartsOf(timeline).includes(episode[0] as Absence));

/** When the noise of a start is over. */
const settledAt = ({ at, fields }: LoggedFact<"node.started">): Micros =>
  at + fields.startUp + AFTER_START;

const routineTimes = cached((timeline: Timeline) =>
  [...facts(timeline, ["node.started"])].map((started) => {
    const restart = restartsOf(timeline).find((one) => one.started?.index === started.index);
    const from = (restart?.from ?? started.at) - SECOND;
    return { program: started.fields.program, from, to: settledAt(started) };
  }),
);

/** Whether some lines of a program began and ended while its nodes started, or were restarted in turn. */
export function isRoutineNoise(
  timeline: Timeline,
  { at, fields }: LoggedFact<"log.complaint" | "log.changed">,
): boolean {
  const times = routineTimes(timeline).filter(({ program }) => program === fields.program);
  const isRoutine = (moment: Micros): boolean =>
    times.some(({ from, to }) => from <= moment && moment <= to);
  return isRoutine(at) && isRoutine(at + fields.lasted);
}
