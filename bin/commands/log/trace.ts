import { originOf } from "../../../adapters/explain/rerun/index.js";
import type { LogRecord } from "../../../core/kernel/index.js";
import { fieldsOf, formatTime, printable, type TraceNote } from "../../../core/view/index.js";
import { evidenceFromThread, type Probe } from "../../../sim/runs/index.js";
import { lostValueOf, verdictIn, withEvents } from "../../../viz/analysis/incident/index.js";
import { facts } from "../../../viz/analysis/timeline/index.js";
import { loadCodeOf } from "../../input/log-code.js";
import { readTimeline } from "../../input/open-timeline.js";
import { conclude } from "../../terminal/exit.js";
import { accept, refuseIn } from "../../terminal/refuse.js";

export interface TraceFlags {
  readonly trace?: true;
  readonly follow?: string;
  readonly plugin?: readonly string[];
  readonly probe?: readonly Probe[];
}

/** What shows that programs act as they did. A tapped run adds stacks to other facts. */
export const COMPARED: readonly string[] = [
  "started",
  "ended",
  "printed",
  "said",
  "request",
  "confirmed",
  "audited",
].map((kind) => `program.${kind}`);

export const keyOf = (fact?: Pick<LogRecord, "at" | "host" | "kind" | "data">): string => {
  const { text, value, status, request } = fieldsOf(fact?.data);
  return JSON.stringify([fact?.at, fact?.host, fact?.kind, text, value, status, request]);
};

/** Executes the run of a log again, and returns the wanted notes as far as it stays the same. Imports have no hash, and a probe can change a value. */
export async function traceOfLog(
  path: string,
  { trace, follow, plugin, probe: probes = [] }: TraceFlags,
): Promise<TraceNote[]> {
  const { timeline } = readTimeline(path);
  await loadCodeOf(timeline.header, path, plugin);
  const verdict = verdictIn(timeline.header);
  const until = verdict?.at ?? timeline.duration;
  const followed = follow ?? lostValueOf(verdict ?? { detail: "" });
  const evidence = evidenceFromThread(accept(originOf(timeline, path)), () => {}, until, {
    followed,
    probes,
  });
  if (evidence === null)
    return refuseIn(
      path,
      "a run that has no programs, or one that never waits",
      "a run of programs",
      "Use --stimuli for the messages of simulated hosts.",
    );
  const logged = [...facts(timeline, COMPARED)].filter(({ at }) => at < until);
  const again = evidence.records.filter(({ kind, at }) => COMPARED.includes(kind) && at < until);
  const index = (logged.length > again.length ? logged : again).findIndex(
    (_, i) => keyOf(logged[i]) !== keyOf(again[i]),
  );
  const end = Math.min(logged[index]?.at ?? Infinity, again[index]?.at ?? Infinity);
  if (index >= 0) {
    console.error(
      `${path}: stopped at ${formatTime(end)}, because the run then differs from the log. Has a file changed${probes.length > 0 ? ", or does a probe change a value" : ""}?`,
    );
    conclude("failed");
  }
  for (const place of new Set(probes.map(({ file, line }) => `${file}:${line}`)))
    if (!evidence.trace.some(({ kind, frames }) => kind === "probe" && frames?.[0] === place))
      console.error(`warning: no program in the engine for Node reached ${printable(place)}`);
  const isWanted = ({ kind, value, holding }: TraceNote): boolean =>
    trace === true ||
    kind === "probe" ||
    kind === "event" ||
    (follow !== undefined && (value ?? holding) !== undefined);
  return withEvents(timeline, evidence.trace).filter((note) => note.at < end && isWanted(note));
}
