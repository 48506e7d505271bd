import type { Micros } from "../../core/kernel/index.js";
import { sourceOf } from "../analysis/incident/index.js";
import { factAt, phraseOf, type Timeline } from "../analysis/timeline/index.js";
import type { ReportContext, ReportNote } from "./data.js";

/** The user's notes with their records. One whose record is missing is still reported. */
export function notesOf(timeline: Timeline, { notes = [] }: ReportContext): ReportNote[] {
  return notes.map(({ seq, text }) => {
    const index = timeline.store.indexOfSeq(seq);
    if (index < 0) return { text, record: null };
    const fact = factAt(timeline, index);
    const source = sourceOf(fact);
    const place = source && { file: source.file, line: source.line };
    const phrase =
      timeline.store.type(index) === "end" ? "the log ended" : phraseOf(timeline, fact);
    // These phrases say less than their lines.
    const what =
      fact.kind.startsWith("log.") && source?.text ? `${fact.host}: ${source.text}` : phrase;
    return { text, record: { seq, at: fact.at, text: what, ...place } };
  });
}

/** Says what a note is about: the time, the event, and its line or number. */
export function noteSubject({ record }: ReportNote, time: (at: Micros) => string): string {
  if (record === null) return "about a record that was not found in these logs";
  const { at, text, file, line, seq } = record;
  return `${time(at)} ${text} (${file === undefined ? `record ${seq}` : `${file}:${line}`})`;
}
