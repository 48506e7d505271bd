/** What users' programs and daemons do, for the lanes of their hosts. */
import { copyOf, groupBy, numberOf, printable, textOf } from "../../../core/view/index.js";
import {
  facts,
  programHistoryOf,
  requestsOf,
  subjectsOf,
  type Timeline,
} from "../timeline/index.js";
import { overlaid } from "./bars.js";
import { daemonBars } from "./daemon-bars.js";
import type { Bar } from "./lane.js";
import { requestBars, silences } from "./request-lanes.js";

/** The bars of each copy, by its name. A copy that is alone on its host has the name of that host. */
export type Processes = ReadonlyMap<string, readonly Bar[]>;

export function processesOf(timeline: Timeline): Processes {
  const subjects = subjectsOf(timeline);
  return new Map([
    ...(subjects.has("daemons") ? daemonBars(timeline) : []),
    ...(subjects.has("programs") ? programBars(timeline) : []),
  ]);
}

/** Whether the copy of this name needs no lane of its own. The lane of a member of etcd shows its role. */
export const isInHostLane = ({ latest }: Timeline, copy: string): boolean =>
  latest.hosts.some(({ etcd, name }) => etcd === null && printable(name) === copy);

function programBars(timeline: Timeline): (readonly [string, Bar[]])[] {
  const ends = new Map(
    [...facts(timeline, ["program.ended"])].map(({ at, data, host }) => [
      `${printable(copyOf(host, data))} ${at}`,
      textOf(data, "reason") === "exit"
        ? `exited with ${numberOf(data, "code")}`
        : textOf(data, "reason") === "killed"
          ? "killed"
          : "",
    ]),
  );
  const failures = failuresByServer(timeline);
  return programHistoryOf(timeline).copies.tracks.map((track) => {
    const name = track[0]?.name ?? "";
    const bars = track.flatMap(({ at, text }, i): Bar[] => {
      const to = track[i + 1]?.at ?? timeline.duration;
      if (text === "paused") return [[at, to, "warn", text]];
      if (text !== "running") {
        const end = ends.get(`${name} ${at}`) || text;
        return [[at, to, /^exited with [^0]/.test(end) ? "bad" : "stopped", end]];
      }
      // A server that runs is not well while its requests fail.
      const failing = (failures.get(name) ?? []).flatMap(([from, until]): Bar[] =>
        from >= at && from < to
          ? [[Math.max(from, at), Math.min(until, to), "warn", "fails requests"]]
          : [],
      );
      return overlaid([[at, to, "active", text]], failing);
    });
    return [name, bars];
  });
}

/** The times in which the requests to each server failed. */
function failuresByServer(timeline: Timeline): Map<string, Bar[]> {
  const all = requestsOf(timeline);
  // If the client has ended without any success, none of its servers is well.
  const end = silences(timeline, all).filter(([, , tone]) => tone === "failed");
  return new Map(
    [...groupBy(all, ({ server }) => server)].map(([server, requests]) => {
      const bars = requestBars(requests);
      // It is not well again until it has served a request.
      const failing = bars.flatMap(([from, , tone], i): Bar[] =>
        tone === "failed" ? [[from, bars[i + 1]?.[0] ?? timeline.duration, tone, ""]] : [],
      );
      return [
        printable(server),
        [...failing, ...(failing.at(-1)?.[1] === timeline.duration ? [] : end)],
      ];
    }),
  );
}
