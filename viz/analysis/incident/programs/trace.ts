/** Reads the notes of a tapped run together with its log. */

import type { Micros } from "../../../../core/kernel/index.js";
import { factSentence, siteOf, type TraceNote, textOf } from "../../../../core/view/index.js";
import { facts as factsOf, type LoggedFact, type Timeline } from "../../timeline/index.js";
import { disturbances } from "../disturbances.js";
import { joinClauses, shortened } from "./clause.js";
import { commandsBetween } from "./commands.js";
import { faultClauses, victimsOf } from "./faults.js";

const EVENTS = [
  "host.down",
  "host.rebooting",
  "program.started",
  "program.ended",
  "program.struck",
  "program.file-damaged",
];

/** A line of a story. */
export interface Row {
  readonly at: Micros;
  readonly text: string;
}

export const faultRows = (timeline: Timeline): (Row & { readonly host: string })[] =>
  disturbances(timeline)
    .map((one) => ({
      at: one.from,
      host: victimsOf(one)[0] ?? "",
      text: withoutUnits(joinClauses(faultClauses(timeline, one))),
    }))
    .filter(({ text }) => text !== "");

/** A run has few damaged files, and each may explain any failure. */
export const damageRows = (timeline: Timeline): Row[] =>
  [...factsOf(timeline, ["program.file-damaged"])].map((fact) => ({
    at: fact.at,
    text: plainSentence(timeline, fact),
  }));

export const commandRows = (timeline: Timeline, from: Micros, until: Micros): Row[] =>
  commandsBetween(timeline, from, until).map((fact) => ({
    at: fact.at,
    text: plainSentence(timeline, fact),
  }));

export const printedRow = ({ at, host, data }: LoggedFact): Row => ({
  at,
  text: `${host} printed: ${shortened(textOf(data, "text"), 140)}`,
});

/** A trace with the faults, starts and ends of its log. They get the ids after those of the tap. */
export function withEvents(timeline: Timeline, notes: readonly TraceNote[]): TraceNote[] {
  const events = [
    ...faultRows(timeline),
    ...[...factsOf(timeline, EVENTS)].map((fact) => ({
      at: fact.at,
      host: fact.host,
      text: plainSentence(timeline, fact),
    })),
  ];
  const added = events.map(
    (event, i): TraceNote => ({ id: notes.length + i, kind: "event", ...event }),
  );
  return [...added, ...notes].sort((a, b) => a.at - b.at);
}

/** The sentence of a fact, in which a host stands for its only unit. */
export function plainSentence({ names }: Timeline, fact: LoggedFact): string {
  if (fact.kind === "host.rebooting") return `${fact.host} began to reboot`;
  return withoutUnits(factSentence(fact, names));
}

/** The lines of a Procfile have this unit, which their user has never named. */
export const withoutUnits = (text: string): string =>
  text
    .replace(/server\.service\*? on |'s server\.service\*?/g, "")
    .replace(/\bits server\.service\*?/g, "it");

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
  if (kind === "power-loss")
    return `${host} lost power, and had not synced ${text}${shortSite(note)}`;
  return `${kind === "message" ? `${host} → ${peer}:` : `${host} called`} ${text}${shortSite(note)}`;
}

/** The messages that have led to a note, the earliest first. */
export function causesOf(notes: readonly TraceNote[], note: TraceNote, most: number): TraceNote[] {
  const cause = most === 0 ? undefined : notes.find(({ id }) => id === note.cause);
  return cause === undefined ? [] : [...causesOf(notes, cause, most - 1), cause];
}
