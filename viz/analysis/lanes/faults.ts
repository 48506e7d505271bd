import { type FaultSpan, facts, phraseOf, type Timeline } from "../timeline/index.js";

/** A fault, with a sentence in the past tense that says what it did. */
export interface ToldFault extends Pick<FaultSpan, "from" | "to" | "hosts"> {
  readonly text: string;
}

/** Returns the faults of a log in order of time. */
export function toldFaults(timeline: Timeline): ToldFault[] {
  const phrases = new Map(
    [...facts(timeline, ["fault.begin"])].map((fact) => [
      `${fact.fields.id} ${fact.at}`,
      phraseOf(timeline, fact),
    ]),
  );
  return timeline.chronicle.faults.map(({ id, from, hosts, text, to }) => ({
    from,
    to,
    hosts,
    text: phrases.get(`${id} ${from}`) ?? text,
  }));
}
