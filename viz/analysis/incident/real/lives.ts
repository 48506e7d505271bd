/** When the nodes of a program without rules were away, and which of these times were routine. */
import { MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { cached, facts, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { reportedHarms } from "./reported-harm.js";

/** The time between two lives of a node or after its last one, or a time in which its peers had lost it. */
export interface Absence {
  /** "" if no log is known to be that of the name that the peers have lost. */
  readonly host: string;
  /** What its own log shows, or else what its peers say. */
  readonly ended: LoggedFact<"node.ended" | "node.lost">;
  /** The first complaint of a peer, if the logs show one. After `node.lost`, that of the second witness. */
  readonly missed: LoggedFact<"node.missed"> | undefined;
  readonly back: LoggedFact<"node.started" | "node.back"> | undefined;
  /** A node that vanished may have been quiet for long before, so its peers tell the time. Without them, this is the earliest one. */
  readonly from: Micros;
  /** Infinity if it is not back. Without `back`, the time of the last complaint. */
  readonly to: Micros;
}

/** A restart takes at most this long. */
const RESTART_MAX: Micros = 5 * MINUTE;

/** Retries that were under way fail a little after a start-up. */
const AFTER_START: Micros = 2 * SECOND;

/** Complaints have ended if the logs go on for so long without one. */
const QUIET_MIN: Micros = 2 * MINUTE;

/** When the peers stopped complaining of a node that may have run all the time. Infinity for any other. */
function lastComplaint({ duration }: Timeline, ended: Absence["ended"]): Micros {
  if (ended.kind !== "node.lost" || !/unreachable|unknown/.test(ended.fields.how)) return Infinity;
  const last = ended.at + ended.fields.lasted;
  return duration - last > QUIET_MIN ? last : Infinity;
}

/** In order of time. */
export const absencesOf = cached((timeline: Timeline): readonly Absence[] => {
  const returns = [...facts(timeline, ["node.started", "node.back"])];
  const complaints = [...facts(timeline, ["node.missed"])];
  return [...facts(timeline, ["node.ended", "node.lost"])]
    .map((ended): Absence => {
      const { at, fields } = ended;
      const host = ended.kind === "node.lost" ? ended.fields.node : ended.host;
      const name = ended.kind === "node.lost" ? host || ended.fields.name : host;
      const end = lastComplaint(timeline, ended);
      const back = returns.find(
        (one) =>
          (one.kind === "node.back" ? one.fields.node : one.host) === name &&
          one.fields.program === fields.program &&
          one.at > at &&
          one.at <= end + QUIET_MIN,
      );
      const to = back?.at ?? end;
      const missed = complaints.find(
        (one) => one.fields.node === name && one.at >= at && one.at < to,
      );
      const isUndated = ended.kind === "node.ended" && fields.how === "vanished";
      return { host, ended, missed, back, from: isUndated ? (missed?.at ?? at) : at, to };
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

/** Short absences of one node at a time, during which no request failed. Some programs write no farewell, so it is enough that each of their nodes has had one turn. */
export const restartsOf = cached((timeline: Timeline): readonly Absence[] => {
  const short = episodesOf(timeline)
    .filter(({ length }) => length === 1)
    .flat()
    .filter(({ from, to }) => to - from <= RESTART_MAX)
    .filter((one) =>
      reportedHarms(timeline, one, [one.host]).every(({ what }) => what !== "failed requests"),
    );
  const silent = short.filter(({ ended }) => ended.fields.how === "vanished");
  const hosts = new Set(silent.map(({ host }) => host)).size;
  const isRolling = hosts === silent.length && hosts === silent[0]?.back?.data.nodes;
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

const routineTimes = cached((timeline: Timeline) => [
  ...facts(timeline, ["node.started"]).map((started) => {
    return { program: started.fields.program, from: started.at - SECOND, to: settledAt(started) };
  }),
  ...restartsOf(timeline).map(({ ended, from, to }) => {
    return { program: ended.fields.program, from: from - SECOND, to: to + AFTER_START };
  }),
]);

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
