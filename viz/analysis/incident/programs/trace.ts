/** Reads the notes of a tapped run together with its log. */

import type { Micros } from "../../../../core/kernel/index.js";
import { factSentence, siteOf, type TraceNote, textOf } from "../../../../core/view/index.js";
import {
  facts as factsOf,
  type LoggedFact,
  type Timeline,
  withoutUnits,
} from "../../timeline/index.js";
import { disturbances } from "../disturbances.js";
import type { StoryStep } from "../problems/problem.js";
import { joinClauses, shortened } from "./clause.js";
import { commandsBetween } from "./commands.js";
import { faultClauses, victimsOf } from "./faults.js";
import { isKill } from "./last-words.js";

const EVENTS = [
  "host.down",
  "host.rebooting",
  "program.started",
  "program.ended",
  "program.struck",
  "program.file-damaged",
  "program.audited",
];

/** A plan with more faults was not shrunk, so a story shows only the likeliest of them. */
export const SHRUNK_FAULTS_MAX = 8;

/** A line of a story. */
export interface Row {
  readonly at: Micros;
  readonly text: string;
  readonly host?: string;
  /** Of its record in the log. A row from the trace has none. */
  readonly index?: number;
  /** Default: `step`. */
  readonly role?: StoryStep["role"];
}

export const factRow = (timeline: Timeline, fact: LoggedFact): Row => ({
  at: fact.at,
  host: fact.host,
  index: fact.index,
  text: plainSentence(timeline, fact),
});

export const asCause = (row: Row): Row => ({ ...row, role: "origin" });
export const asLoss = (row: Row): Row => ({ ...row, role: "loss" });

const ASIDE: ReadonlySet<TraceNote["kind"]> = new Set(["probe", "connection", "stall"]);

/** What the tap has seen, in its order, without failed connections and stalls, which carry nothing. A saved trace also has the events of the log, and may have probes. */
export const tappedNotes = ({ trace }: Timeline): TraceNote[] =>
  trace
    .filter(({ kind, holding }) => (kind === "event" ? holding !== undefined : !ASIDE.has(kind)))
    .sort((a, b) => a.id - b.id);

/** The facts of some kinds, with the stacks that the trace has for them. */
export function tappedFacts(timeline: Timeline, kinds: readonly string[]): LoggedFact[] {
  const tapped = new Map(
    timeline.trace.flatMap(({ record }) => (record ? [[record.seq, record.data] as const] : [])),
  );
  return [...factsOf(timeline, kinds)].map((fact) => {
    const data = tapped.get(fact.seq);
    return data === undefined ? fact : { ...fact, data };
  });
}

export const faultRows = (timeline: Timeline): (Row & { readonly host: string })[] =>
  disturbances(timeline)
    .map((one) => ({
      at: one.from,
      index: one.fact.index,
      host: victimsOf(one)[0] ?? "",
      text: withoutUnits(joinClauses(faultClauses(timeline, one))),
    }))
    .filter(({ text }) => text !== "");

/** A run has few damaged files, and each may explain any failure. */
export const damageRows = (timeline: Timeline): Row[] =>
  [...factsOf(timeline, ["program.file-damaged"])].map((fact) => asCause(factRow(timeline, fact)));

export const commandRows = (timeline: Timeline, from: Micros, until: Micros): Row[] =>
  commandsBetween(timeline, from, until).map((fact) => factRow(timeline, fact));

export const printedRow = ({ at, host, index, data }: LoggedFact): Row => ({
  at,
  host,
  index,
  text: `${host} printed: ${shortened(textOf(data, "text"), 140)}`,
});

const hasStacks = ({ data }: LoggedFact): boolean =>
  ["frames", "calls", "next", "outage"].some((field) => field in data);

/** A trace with the faults, starts and ends of its log. They get the ids after those of the tap. */
export function withEvents(timeline: Timeline, notes: readonly TraceNote[]): TraceNote[] {
  const faults = faultRows(timeline).map(({ at, host, text }) => ({ at, host, text }));
  const facts = [...factsOf(timeline, [...EVENTS, "program.file-lost"])];
  const strikes = facts.filter(({ kind }) => kind === "program.struck");
  const struck = new Set([...faults, ...strikes].map(({ at, host }) => `${at} ${host}`));
  // One power failure is a fault, the end of a host and the end of each of its processes.
  const isEcho = ({ kind, at, host, data }: LoggedFact): boolean =>
    data.reason === "host-down" ||
    ((kind === "host.down" || (kind === "program.ended" && isKill(data))) &&
      struck.has(`${at} ${host}`));
  const events = [
    ...faults,
    ...facts
      .filter((fact) => !isEcho(fact) && (fact.kind !== "program.file-lost" || hasStacks(fact)))
      .map((fact) => ({
        at: fact.at,
        host: fact.host,
        text: plainSentence(timeline, fact),
        ...(hasStacks(fact) && { record: { seq: fact.seq, data: fact.data } }),
      })),
  ];
  // An audit that found nothing has no sentence.
  const added = events
    .filter((event) => event.text !== "" || "record" in event)
    .map((event, i): TraceNote => ({ id: notes.length + i, kind: "event", ...event }));
  return [...added, ...notes].sort((a, b) => a.at - b.at);
}

/** The sentence of a fact, in which a host stands for its only unit. */
export function plainSentence({ names }: Timeline, fact: LoggedFact): string {
  if (fact.kind === "host.rebooting") return `${fact.host} began to reboot`;
  return withoutUnits(factSentence(fact, names));
}

/** ` at kv.mjs:22 < 103`: the innermost lines, without repeating a file. */
export function shortSite({ frames = [] }: Pick<TraceNote, "frames">, most = 3): string {
  const fileOf = (frame = ""): string => frame.replace(/\d+$/, "");
  const kept = frames.length > most ? [...frames.slice(0, most - 1), ...frames.slice(-1)] : frames;
  return siteOf({
    frames: kept.map((frame, i) =>
      fileOf(frame) === fileOf(kept[i - 1]) ? frame.slice(fileOf(frame).length) : frame,
    ),
  });
}

/** One line for a note, with at most so much of its text. */
export function noteText(note: TraceNote, most = 60): string {
  const { kind, host, peer } = note;
  const text = shortened(note.text, most);
  if (kind === "event") return text;
  if (kind === "printed") return `${host} printed: ${text}`;
  if (kind === "probe") return `${host}${shortSite(note)}: ${text}`;
  if (kind === "stall") return `${text}${shortSite(note)}`;
  if (kind === "power-loss")
    return `${host} lost power, and had not synced ${text}${shortSite(note)}`;
  return `${peer === undefined ? `${host} called` : `${host} → ${peer}:`} ${text}${shortSite(note)}`;
}

/** The messages that have led to a note, the earliest first. */
export function causesOf(notes: readonly TraceNote[], note: TraceNote, most: number): TraceNote[] {
  const cause = most === 0 ? undefined : notes.find(({ id }) => id === note.cause);
  return cause === undefined ? [] : [...causesOf(notes, cause, most - 1), cause];
}
