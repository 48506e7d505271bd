/** What changed in real logs, whatever program wrote them. A change is a quote and no cause. */
import { MINUTE, type Micros } from "../../../../core/kernel/index.js";
import { formatDuration, printable, UNNAMED_HOST } from "../../../../core/view/index.js";
import {
  cached,
  clockOf,
  facts,
  type LoggedFact,
  type Span,
  type Timeline,
} from "../../timeline/index.js";
import type { Problem, StoryLine } from "../problems/problem.js";
import { askedTime } from "./asked-time.js";
import { complaintsOf } from "./complaints.js";
import { quoteOf, sourceOf } from "./imported.js";
import { isRoutineNoise } from "./lives.js";
import { countRepeats } from "./repeats.js";

type Changed = LoggedFact<"log.changed">;

const isSilence = ({ fields }: Changed): boolean => fields.sign.endsWith("silent");

const writerOf = ({ host, fields: { program } }: Changed): string =>
  printable(
    [...new Set([program, host])].filter((name) => name && name !== UNNAMED_HOST).join(" on "),
  );

/** A stop follows the last line within this time. */
const STOP_MAX: Micros = 2 * MINUTE;

/** Rules tell of a writer that was stopped or has failed, and of a host that went down. */
function isAccountedFor(timeline: Timeline, silence: Changed): boolean {
  const { host, at, fields } = silence;
  const isLost = facts(timeline, ["node.lost"]).some(
    (fact) => fact.fields.node === host && Math.abs(fact.at - at) <= STOP_MAX,
  );
  if (isLost) return true;
  const kinds = [
    "host.down",
    "host.rebooting",
    "etcd.stopped",
    "node.ended",
    "systemd.unit",
  ] as const;
  return facts(timeline, kinds, 0, { host }).some((fact) => {
    if (Math.abs(fact.at - at) > STOP_MAX) return false;
    if (fact.kind !== "systemd.unit") return fields.program === "" || fact.kind !== "etcd.stopped";
    const { unit, active } = fact.fields;
    return (
      fields.program !== "" &&
      unit.includes(fields.program.replace(/d$/, "")) &&
      !active.startsWith("activ")
    );
  });
}

/** The weightiest first. Each is in order of time. */
const episodesOf = cached((timeline: Timeline): readonly (readonly Changed[])[] => {
  const all = [...facts(timeline, ["log.changed"])].filter(
    (fact) => !(isSilence(fact) ? isAccountedFor(timeline, fact) : isRoutineNoise(timeline, fact)),
  );
  return [...Map.groupBy(all, ({ fields }) => fields.episode)]
    .sort(([a], [b]) => a - b)
    .map(([, rows]) => rows);
});

const alarmingEpisode = (timeline: Timeline): readonly Changed[] | undefined =>
  episodesOf(timeline).find((rows) => rows.some(({ fields }) => fields.isAlarming));

/** What a program on a host wrote anew in the episode that `changeProblem` tells of, or when it was silent. */
interface WriterChange {
  readonly writer: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly text: string;
  readonly weight: "alarm" | "trouble" | "plain";
}

/** In order of time. */
export const writerChanges = (timeline: Timeline): WriterChange[] =>
  (alarmingEpisode(timeline) ?? []).map((fact) => {
    const { count, isAlarming, isTrouble, lasted } = fact.fields;
    const quote = `${count > 1 ? `${count} like: ` : ""}${printable(sourceOf(fact)?.text ?? "")}`;
    return {
      writer: writerOf(fact) || "the log",
      from: fact.at,
      to: Math.min(timeline.duration, fact.at + lasted),
      text: isSilence(fact) ? "silent" : quote,
      weight: isAlarming ? "alarm" : isTrouble ? "trouble" : "plain",
    };
  });

/** New trouble that lasts, a crash or a silence, of a program that has no rules. Null if there is none. */
export const changeProblem = cached((timeline: Timeline): Problem | null => {
  const rows = alarmingEpisode(timeline) ?? [];
  // A line that is only new, such as a statement, follows in the quotes.
  const first = rows.find(
    ({ fields }) => fields.isAlarming || (fields.isTrouble && fields.sign !== "again"),
  );
  if (first === undefined) return null;
  const { at, index, host, fields } = first;
  const time = clockOf(timeline.header)
    .format(at)
    .replace(/\.\d+$/, "");
  const quote = quoteOf(printable(sourceOf(first)?.text ?? ""));
  const where = writerOf(first) && `, first with ${writerOf(first)}`;
  const text = isSilence(first)
    ? `At ${time} ${writerOf(first)} fell silent, for ${fields.lasts ? "the last " : ""}${formatDuration(fields.lasted)}${fields.lasts ? " of the logs" : ""}`
    : `At ${time} the logs changed${where}: "${quote}"`;
  const span = {
    from: at,
    to: Math.min(timeline.duration, Math.max(...rows.map((row) => row.at + row.fields.lasted))),
  };
  return { kind: "error", names: host === "" ? [] : [host], ...span, index, spans: [span], text };
});

/** How long before a problem its first change may be. */
const BEFORE_MAX: Micros = MINUTE;

/** The changes of the episode at a time, or else of the weightiest one. The most telling comes first. */
export function changedLines(timeline: Timeline, during: Span | null): StoryLine[] {
  const isThen = ({ at }: Changed): boolean =>
    during === null || (at >= during.from - BEFORE_MAX && at <= (during.to ?? timeline.duration));
  const rows =
    [alarmingEpisode(timeline) ?? [], ...episodesOf(timeline)].find((each) => each.some(isThen)) ??
    [];
  return rows
    .toSorted((a, b) => a.fields.rank - b.fields.rank)
    .flatMap((fact) => storyLineOf(timeline, fact));
}

/** An alert is about this time before it. */
const BEFORE_ALERT: Micros = 5 * MINUTE;

/** The changes just before the time that was asked about, in order of time. */
export function recentChanges(timeline: Timeline): StoryLine[] {
  const end = askedTime(timeline) ?? timeline.duration;
  return episodesOf(timeline)
    .flat()
    .filter(({ at }) => at >= end - BEFORE_ALERT)
    .sort((a, b) => a.at - b.at)
    .flatMap((fact) => storyLineOf(timeline, fact));
}

function storyLineOf(timeline: Timeline, fact: Changed): StoryLine[] {
  const source = sourceOf(fact);
  if (source === null) return [];
  const { host, at, fields } = fact;
  const line = { ...source, host, count: fields.count, from: at, to: at + fields.lasted };
  if (isSilence(fact)) return [{ ...line, count: 1, silent: writerOf(fact) }];
  if (fields.count === 1) return [line];
  // Changes are counted by their template alone. Only a complaint of the same lines knows which of them say the same.
  const complaint = complaintsOf(timeline).find((one) => {
    const first = one.fact.fields.count === fields.count ? sourceOf(one.fact) : null;
    return first?.file === source.file && first.line === source.line;
  });
  const repeats = complaint ? countRepeats(complaint, [complaint]) : { similar: fields.count - 1 };
  return [{ ...line, ...repeats }];
}
